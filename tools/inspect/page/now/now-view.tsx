/** The cluster and its logs in one drawing. */

import './now-view.css';
import { useRef } from 'preact/hooks';
import { pixels } from '../lanes/pixels.ts';
import { lazyComponent } from '../lazy-component.tsx';
import { useMeasuring } from '../use-size.ts';
import { cluster } from './cluster-now.ts';
import { Links } from './links.tsx';
import { Logs } from './logs.tsx';
import { Servers } from './servers.tsx';
import { HEADER, stage, stageSize } from './stage.ts';

/** Loaded after the cluster is shown. */
const Client = lazyComponent(async () => (await import('./client.tsx')).Client);
const Messages = lazyComponent(async () => (await import('./messages.tsx')).Messages);
/** The action bar, which both views show. */
export const ActionBar = lazyComponent(async () => (await import('../controls/actions.tsx')).Actions);

/** Nothing is drawn below this width, which occurs only briefly while the page is being laid out. */
const MIN_WIDTH = 200;

/** The tab order is servers, then their actions, then the rest of the drawing. */
export function NowView() {
  const drawing = useRef<HTMLElement>(null);
  useMeasuring(drawing, stageSize);
  const { isSlim, zoom, width, minHeight, pitch, radius, logLeft } = stage.value;
  const isEmpty = cluster.value.servers.length === 0;
  const isDrawn = width >= MIN_WIDTH && !isEmpty;
  const sizes = pixels({ '--header': HEADER, '--pitch': pitch, '--radius': radius, '--log-left': logLeft });
  return (
    <main class={isSlim ? 'now-view is-slim' : 'now-view'} style={{ ...sizes, '--zoom': zoom }}>
      <section class="cluster-servers" aria-label="Servers">
        {isDrawn ? <Servers /> : null}
      </section>
      <ActionBar />
      <section
        ref={drawing}
        class="cluster-drawing"
        aria-label="Cluster"
        style={{ minHeight: `${minHeight}px` }}
      >
        {isEmpty ? <p class="quiet">No server is connected yet.</p> : null}
        {isDrawn ? (
          <>
            <Change />
            <Logs />
            <Client />
            <Links />
            {/* The wrapper keeps the messages' menus from being positioned as a layer. */}
            <div>
              <Messages />
            </div>
          </>
        ) : null}
      </section>
      <Legend />
    </main>
  );
}

/** During a membership change, decisions need both the old and the new majority. @paper §6 */
function Change() {
  const { servers, leader } = cluster.value;
  const changing = leader ?? servers.find(({ view }) => (view?.configuration?.oldVoters.length ?? 0) > 0);
  const { voters = [], oldVoters = [] } = changing?.view?.configuration ?? {};
  if (oldVoters.length === 0 || stage.value.isSlim) return null;
  return (
    <p class="joint quiet">
      joint configuration: decisions need a majority of {oldVoters.join(' ')} and one of {voters.join(' ')}
    </p>
  );
}

/** The legend for symbols that have no label in the drawing. */
const signs = [
  ['committed: never replaced', 'M2 3h10v8H2z', 'currentColor'],
  ['time to election', 'M7 1.5a5.5 5.5 0 1 1 -5.5 5.5', 'none'],
  ['match: replicated to here', 'M7 4l-3.4 6h6.8z', 'currentColor'],
  ['next: sent next', 'M7 4l-3.4 6h6.8z', 'none'],
];

const Legend = () => (
  <ul class="signs quiet" aria-label="Legend">
    {signs.map(([text, shape, fill]) => (
      <li key={text}>
        <svg width="14" height="14" aria-hidden="true">
          <path d={shape} fill={fill} stroke="currentColor" stroke-width="1.5" stroke-linejoin="round" />
        </svg>
        {text}
      </li>
    ))}
  </ul>
);
