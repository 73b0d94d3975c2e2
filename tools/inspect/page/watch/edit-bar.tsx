/** For --watch: shows the verdict on the latest edit of the spec, and opens its chart and counterexample. */

import './edit-bar.css';
import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import type { SpecBuild, SpecEdit } from '../../watch/edit-progress.ts';
import { rulesIn } from '../../why/rule-source.ts';
import { simulate } from '../sources/open-simulation.ts';
import { openTraceFiles } from '../sources/trace-files.ts';
import type { EditedSpec } from '../view-state.ts';
import { editedSpec, showError } from '../view-state.ts';

/** By `SpecEdit.status`. */
const summaries: Readonly<Record<string, string>> = {
  generating: 'Compiling your edit…',
  verifying: 'Showing the edited chart. Searching for a violation…',
  searched: 'A short search found no violation. npm run verify is running…',
  failed: '✕ The check failed.',
  invalid: '✕ The spec does not compile.',
  unsafe: '✕ verify found a safety violation.',
  stuck: '✕ verify found a liveness violation.',
  'not checked': '! Not checked: no run reached some code of the spec.',
  uncertain: '! Not shown to be safe: the edit leaves the proof, or breaks a lemma or a safety test.',
  different: '! No violation found, but tests or scenarios behave differently.',
  untidy: '! No violation found, but a check of types, style or unused code fails.',
  'no difference': '✓ No difference found.',
  unchanged: '✓ No violation found.',
};

const latest = signal<SpecEdit | null>(null);
const isDisconnected = signal(false);

export function EditBar({ route }: { readonly route: string }) {
  useEffect(() => followEdits(route), []);
  const { status, output = '', paths = '' } = latest.value ?? {};
  return (
    <section class="edit-bar" aria-label="Edit of the spec">
      <p role="status">
        {summary()} {paths.split('\n')[0]}
      </p>
      {output !== '' && (
        <details open={status === 'invalid' || status === 'failed'}>
          <summary>Details</summary>
          {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it. */}
          <pre tabIndex={0}>{`${output.trim()}\n\n${paths}`.trim()}</pre>
        </details>
      )}
    </section>
  );
}

function summary(): string {
  if (isDisconnected.value) return 'The inspector has stopped. Restart it: npm run inspect -- --watch';
  if (latest.value === null) return 'Save a file in spec/ to see the edited chart and verify it.';
  return summaries[latest.value.status] ?? latest.value.status;
}

function followEdits(route: string): void {
  const events = new EventSource(route);
  // Messages are handled one at a time, so that a slow import cannot replace the result of a later edit.
  let handled = Promise.resolve();
  events.onmessage = ({ data }) => {
    handled = handled.then(() => show(JSON.parse(String(data)))).catch(showError);
  };
  // The browser reconnects by itself.
  events.onerror = () => (isDisconnected.value = true);
  events.onopen = () => (isDisconnected.value = false);
}

async function show(edit: SpecEdit): Promise<void> {
  const previous = latest.value?.id === edit.id ? latest.value : null;
  latest.value = edit;
  // Each message repeats what is known so far.
  if (edit.build !== undefined && previous?.build === undefined) {
    editedSpec.value = await load(edit.build);
    // Opens a cluster that waits for commands. A self-running one would freeze the page if the edit put an
    // endless loop into a rule.
    simulate(['cluster n1 n2 n3']);
  }
  if (edit.counterexample && edit.counterexample !== previous?.counterexample)
    await openTraceFiles([new File([edit.counterexample], 'Counterexample')]);
}

async function load({ code, diagrams, rules }: SpecBuild): Promise<EditedSpec> {
  const url = URL.createObjectURL(new Blob([code], { type: 'text/javascript' }));
  try {
    const { Playground, Explainer }: EditedSpec = await import(/* @vite-ignore */ url);
    return { Playground, Explainer, diagrams, rules: rulesIn(rules) };
  } finally {
    URL.revokeObjectURL(url);
  }
}
