/**
 * Renders the coverage report as a self-contained HTML file: all transitions with a path to each, and the
 * chart diagrams, which link to that list.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../../build/repository.ts';
import { type CoverageRow, counted, isMissed, summaryOf } from '../report.ts';
import { html, Markup } from './markup.ts';

export interface PageRow extends CoverageRow {
  /** The steps of a shortest path; empty if there is none. */
  readonly steps: readonly { readonly event: string; readonly state: string }[];
  /** Opens this path in the inspector; null if there is none. */
  readonly link: string | null;
}

export interface ChartOfPage {
  readonly name: string;
  readonly rows: readonly PageRow[];
  /** The generated diagram, as SVG. */
  readonly picture: string;
}

/** Transitions with fewer edges are highlighted as weakly tested. */
const MANY_EDGES = 100;

/** The diagrams are wider than their container, so scroll to their centre. */
const showMiddle = new Markup(
  "const pictures = document.querySelector('.pictures');" +
    'pictures.scrollLeft = (pictures.scrollWidth - pictures.clientWidth) / 2;',
);

export function coveragePage(charts: readonly ChartOfPage[]): string {
  const style = new Markup(readFileSync(join(repository, 'tools/paths/page/coverage-page.css'), 'utf8'));
  const page = html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Path tests</title>
<style>${style}</style>
</head>
<body>
<header>
<h1>Path tests</h1>
<p>${summaryOf(charts.flatMap(({ rows }) => rows))} Select one to see a shortest path to it.
The inspector plays the paths while <code>npm run inspect</code> runs.</p>
<p class="legend">Edges that take it:
<span class="often">${MANY_EDGES} or more</span><span class="rare">fewer</span><span class="never">none</span>
</p>
</header>
<main>
<div class="list">${charts.map(listOf)}</div>
<div class="pictures">${charts.map(pictureOf)}</div>
</main>
<script>${showMiddle}</script>
</body>
</html>
`;
  return page.html;
}

function listOf({ name, rows }: ChartOfPage): Markup {
  const states = [...new Set(rows.map(({ transition }) => transition.state))];
  const sections = states.map((state) => {
    const own = rows.filter(({ transition }) => transition.state === state);
    return html`<h3>${state === '' ? 'in every state' : state}</h3>${own.map(entryOf)}`;
  });
  return html`<h2>${name}</h2>${sections}`;
}

function entryOf(row: PageRow): Markup {
  const { on, guard, target, why, citation, name } = row.transition;
  const effect = [guard === null ? '' : `if ${guard}`, target === null ? '' : `→ ${target}`].join(' ').trim();
  const source = citation === '' ? '' : ` (${citation})`;
  const count = row.edgeCount === 0 ? 'never' : counted(row.edgeCount);
  return html`<details class="${levelOf(row)}">
<summary><span>${on} <code class="soft">${effect}</code></span><span class="soft">${count}</span></summary>
<div class="path" id="${anchorOf(row)}">
<p>${why}${source}</p>
${row.steps.length === 0 ? reasonOf(row) : html`<ol start="0">${row.steps.map(stepOf)}</ol>`}
${row.link === null ? null : html`<a class="play" href="${row.link}">Play in the inspector</a>`}
<code>npm run paths -- --to '${name}'</code>
</div>
</details>
`;
}

const stepOf = ({ event, state }: PageRow['steps'][number]) => html`<li>${event}<span>${state}</span></li>`;

function reasonOf(row: PageRow): Markup {
  return html`<p>${isMissed(row) ? 'No events lead to it.' : `It is impossible: ${row.reason}.`}</p>`;
}

function levelOf({ edgeCount }: CoverageRow): string {
  if (edgeCount === 0) return 'never';
  return edgeCount < MANY_EDGES ? 'rare' : 'often';
}

const anchorOf = ({ transition }: CoverageRow) => `transition-${transition.key.replace('/', '-')}`;

/** Each SVG group lists its branch numbers. Links the group to the branch with the fewest edges. */
function pictureOf({ rows, picture }: ChartOfPage): Markup {
  const byNumber = new Map(rows.map((row) => [String(row.transition.number), row]));
  const linked = picture.replace(/<g data-branch="([^"]*)">.*?<\/g>/gs, (group, numbers: string) => {
    const own = numbers.split(' ').flatMap((number) => byNumber.get(number) ?? []);
    if (own.length === 0) return group;
    const row = own.reduce((one, other) => (other.edgeCount < one.edgeCount ? other : one));
    return html`<a href="#${anchorOf(row)}" class="${levelOf(row)}">${new Markup(group)}</a>`.html;
  });
  return new Markup(linked);
}
