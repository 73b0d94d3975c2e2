/** The SVG diagram of any chart, with the active states and the last transitions highlighted. */

import './chart.css';
import { useEffect, useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { activePaths, type StateValue } from '../../timeline/moment.ts';

interface ChartViewProps {
  /** Null while the diagram is loading. */
  readonly svg: string | null;
  readonly name: string;
  readonly state: StateValue;
  /** The numbers of the branches that the last step took. */
  readonly taken: readonly number[];
  /** True if the step that took these branches is the one selected on the timeline. */
  readonly isSelected: boolean;
  readonly chosen?: number;
  /** Called with the branches of the arrow or label that was clicked. */
  readonly onChoose?: (branches: readonly number[]) => void;
}

export function ChartView({ svg, name, state, taken, isSelected, chosen = -1, onChoose }: ChartViewProps) {
  const view = useRef<HTMLDivElement>(null);
  const html = useMemo(() => embedded(svg ?? 'Drawing the chart…'), [svg]);
  const active = activePaths(state);
  const inner = active.filter((path) => !active.some((other) => other.startsWith(`${path}.`)));
  useLayoutEffect(() => {
    for (const part of view.current?.querySelectorAll<SVGElement>('[data-state], [data-branch]') ?? []) {
      const isTaken = branchesOf(part).some((branch) => taken.includes(branch));
      part.toggleAttribute('data-active', active.includes(part.dataset.state ?? ''));
      part.toggleAttribute('data-inner', inner.includes(part.dataset.state ?? ''));
      part.toggleAttribute('data-taken', isTaken);
      part.toggleAttribute('data-chosen', branchesOf(part).includes(chosen));
    }
  });
  useEffect(() => reveal(view.current, '[data-inner]', isSelected), [svg, active.join(), isSelected]);
  useEffect(() => reveal(view.current, '[data-chosen]:has(text)', true), [chosen]);
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: a list beside the picture has the same branches.
    <div
      ref={view}
      class={isSelected ? 'chart-picture is-selected' : 'chart-picture'}
      role="img"
      aria-label={`The chart of ${name} is in ${inner.join(' and ') || 'its only state'}.`}
      onClick={({ target }) => onChoose?.(branchesOf((target as Element).closest('[data-branch]')))}
      dangerouslySetInnerHTML={{ __html: html }}
    />
  );
}

/** A label in the diagram may stand for several branches. */
const branchesOf = (part: Element | null) => part?.getAttribute('data-branch')?.split(' ').map(Number) ?? [];

/**
 * Scrolls an element of the diagram into view. The page keeps its scroll position, and so does the chart's
 * container unless `isSelected`.
 */
function reveal(view: HTMLElement | null, part: string, isSelected: boolean): void {
  const around = [document.documentElement, ...(isSelected ? [] : [view?.parentElement])];
  const offsets = around.map((area) => area?.scrollTop ?? 0);
  view?.querySelector(part)?.scrollIntoView({ block: 'nearest', inline: 'nearest', behavior: 'instant' });
  for (const [index, area] of around.entries()) area?.scrollTo({ top: offsets[index] ?? 0 });
}

/**
 * Prefixes the diagram's classes, so that its styles and the page's do not interfere, and strips its colours
 * in favour of the page's theme.
 */
function embedded(svg: string): string {
  const ownRules = (rules: string) =>
    rules.replace(/@media[\s\S]*$|(?:fill|stroke):#\w+;?/g, '').replace(/\.(?=[a-z])/g, '.pic-');
  return svg
    .replace(/<style>([^<]*)</, (_, rules: string) => `<style>.chart-picture{${ownRules(rules)}}<`)
    .replace(/ class="([^"]*)"/g, (_, names: string) => ` class="${names.replace(/\S+/g, 'pic-$&')}"`)
    .replace(/ role="img" aria-label="[^"]*"|<title>[^<]*<\/title>|<rect class="pic-page"[^>]*>/g, '');
}
