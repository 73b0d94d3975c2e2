/** The bar at the top: selects what is shown, and how. On a phone, a menu holds most of it. */

import './top-bar.css';
import { useEffect, useState } from 'preact/hooks';
import { Button, setting } from './button.tsx';
import { lazyComponent } from './lazy-component.tsx';
import { openFiles, routeOf, showLive } from './sources/open.ts';
import { openRunningCluster } from './sources/open-simulation.ts';
import * as state from './view-state.ts';

const TourMenu = lazyComponent(async () => (await import('./tours/tour-menu.tsx')).TourMenu);

export function TopBar() {
  const source = state.source.value;
  const [isMenuOpen, setMenuOpen] = useState(false);
  const toggleMenu = () => setMenuOpen(!isMenuOpen);
  useEffect(() => setMenuOpen(false), [source]);
  return (
    <header class="top-bar row">
      <Button class="skip" onClick={focusServers}>
        Skip to the {state.isOtherProgram.value ? 'actors' : 'servers'}
      </Button>
      <h1>raftchart</h1>
      <SourceButtons />
      <p class="title">{source?.title}</p>
      {state.loading.value !== null && (
        <progress value={state.loading.value} aria-label="Loading the trace" />
      )}
      <ViewSwitch />
      <div class="run-actions">
        {source !== null && source.kind !== 'live' && (
          <CopyButton title="Copy a link to this moment" action="share" text="Share" />
        )}
        {source?.playground != null && (
          <CopyButton
            class="copy-scenario"
            title="Copy the commands as a script for test/spec/scenarios"
            action="copyScenario"
            text="Copy as scenario"
          />
        )}
        <Button title="Legend and shortcuts (?)" onClick={setting(state.isHelpOpen, true)}>
          Help
        </Button>
      </div>
      <Button class="plain menu-button" aria-label="Menu" aria-expanded={isMenuOpen} onClick={toggleMenu}>
        ☰
      </Button>
    </header>
  );
}

interface CopyProps {
  readonly action: 'share' | 'copyScenario';
  readonly text: string;
  readonly title: string;
  readonly class?: string;
}

/** Says what it has done, until it loses the focus. */
function CopyButton({ action, text, ...rest }: CopyProps) {
  const [result, setResult] = useState<string | null>(null);
  const copy = async () => (await import('./sources/share.ts'))[action]().then(setResult, state.showError);
  return (
    <Button {...rest} aria-live="polite" onClick={copy} onBlur={() => setResult(null)}>
      {result ?? text}
    </Button>
  );
}

/**
 * Focuses the first of these that exists: a server in the drawing, a server beside its lane, an actor, or an
 * action.
 */
function focusServers(): void {
  const first = '.server[tabindex="0"], .server-state button, .program-actors button, .actions button';
  document.querySelector<HTMLElement | SVGElement>(first)?.focus();
}

function SourceButtons() {
  const { kind, tour } = state.source.value ?? {};
  const shown = tour === undefined ? kind : 'tour';
  const live = routeOf('watch');
  // The list of tours is loaded when the user opens it.
  const [hasTours, setHasTours] = useState(false);
  return (
    <nav aria-label="What is shown">
      <Button
        data-tours
        aria-current={shown === 'tour'}
        popovertarget="tours"
        onClick={() => setHasTours(true)}
      >
        Tours
      </Button>
      <div id="tours" class="tour-menu" popover="auto">
        {hasTours && <TourMenu />}
      </div>
      {live !== undefined && (
        <Button aria-current={shown === 'live'} onClick={() => showLive(live)}>
          Live
        </Button>
      )}
      <Button aria-current={shown === 'simulation'} onClick={openRunningCluster}>
        Simulation
      </Button>
      <Button aria-current={shown === 'trace'} onClick={() => document.getElementById('files')?.click()}>
        Open traces…
      </Button>
      <input
        id="files"
        type="file"
        hidden
        multiple
        accept=".ndjson,.jsonl,.txt,.gz"
        onChange={({ currentTarget }) => {
          void openFiles([...(currentTarget.files ?? [])]);
          // Otherwise choosing the same files again would not be a change.
          currentTarget.value = '';
        }}
      />
    </nav>
  );
}

const views = [
  { name: 'health', text: 'Health', title: 'The status of the live cluster (3)' },
  { name: 'now', text: 'Now', title: 'The state at one moment (1)' },
  { name: 'time', text: 'Time', title: 'The whole run, with time to the right (2)' },
] as const;

function ViewSwitch() {
  const [sign, shown] = [state.healthSign.value, state.view.value];
  const offered = views.filter(({ name }) => name !== 'health' || sign !== '');
  return (
    <fieldset class="view-switch" aria-label="View">
      {offered.map(({ name, text, title }) => (
        <Button key={name} aria-pressed={name === shown} title={title} onClick={setting(state.view, name)}>
          {name === 'health' && name !== shown ? `${text} ${sign}` : text}
        </Button>
      ))}
    </fieldset>
  );
}
