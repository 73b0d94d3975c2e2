/** Links to steps, to the rules of the specification, and to the sections of the paper that they follow. */

import { signal } from '@preact/signals';
import type { RenderableProps } from 'preact';
import { Button, setting } from '../button.tsx';
import { Dialog } from '../dialog.tsx';
import { selectStep } from '../view-state.ts';
import { ruleSource } from './explanations.ts';

export const StepLink = ({ moment, children }: RenderableProps<{ moment: number }>) => (
  <Button class="text-button" onClick={() => selectStep(moment)}>
    {children}
  </Button>
);

/** The name of the rule whose source is shown; null: none. */
const shownRule = signal<string | null>(null);

export function RuleLink({ rule, children }: RenderableProps<{ rule: string }>) {
  const title = ruleSource(rule)?.summary || `Show the rule ${rule}`;
  return (
    <Button class="text-button" title={title} onClick={setting(shownRule, rule)}>
      {children}
    </Button>
  );
}

/** The source of one rule of the specification. */
export function RuleDialog() {
  if (shownRule.value === null) return null;
  const {
    file,
    citation = '',
    text = 'The source of this rule is not available.',
  } = ruleSource(shownRule.value) ?? {};
  return (
    <Dialog title={shownRule.value} onClose={setting(shownRule, null)}>
      <Citations list={citationsIn(citation)}>{file}</Citations>
      <pre>{text}</pre>
    </Dialog>
  );
}

/** Splits '§5.4.1, thesis §6.4, §9.6'. What follows the word 'thesis' is in the thesis. */
export function citationsIn(text: string): readonly string[] {
  const [paper = [], ...thesis] = text.split('thesis ').map((list) => list.split(', ').filter(Boolean));
  return [...paper, ...thesis.flat().map((section) => `thesis ${section}`)];
}

/** A line of references. */
export const Citations = ({ list, children }: RenderableProps<{ list: readonly string[] }>) => (
  <p class="why-sources">
    {children}
    {list.map((each) => (
      <Citation key={each} citation={each} />
    ))}
  </p>
);

const PAPER = 'https://raft.github.io/raft.pdf';
const THESIS = 'https://github.com/ongardie/dissertation/blob/master/stanford.pdf';

/** The pages of the extended paper on which these sections begin. The PDF has no section anchors. */
const pages: Readonly<Record<string, number>> = {
  'Figure 2': 4,
  '§5.2': 6,
  '§5.3': 6,
  '§5.4': 8,
  '§5.4.1': 8,
  '§5.4.2': 8,
  '§5.5': 10,
  '§6': 10,
  '§8': 13,
};

/** '§5.4.1' or 'Figure 13' of the extended paper, or 'thesis §9.6'. */
function Citation({ citation }: { readonly citation: string }) {
  const [text, title, address] = citation.startsWith('thesis')
    ? [citation, "Diego Ongaro's dissertation", THESIS]
    : [`paper ${citation}`, 'The extended Raft paper', `${PAPER}#page=${pages[citation] ?? 1}`];
  return (
    <a href={address} title={title} target="_blank" rel="noreferrer">
      {text}
    </a>
  );
}
