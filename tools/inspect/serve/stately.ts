/** A page that embeds Stately's hosted inspector, and the filter for the messages that it receives. */

import type { Inspection } from '../protocol/inspection.ts';
import type { PageSocket } from './page-connection.ts';

const STATELY_ORIGIN = 'https://stately.ai';

/** The startup notice about which data leaves this machine. */
export function statelyNotice(url: string, hasValues: boolean): string {
  const sent = hasValues
    ? 'It gets all states and events, with all keys and values.'
    : 'It gets the states and the names of events, without keys and values.';
  return `Stately's inspector is at ${url}/stately. While that page is open, it sends data to stately.ai. ${sent}`;
}

export const STATELY_PAGE = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<title>raftchart in Stately's inspector</title>
<style>
html, body, iframe { width: 100%; height: 100%; margin: 0; border: 0; }
body { display: flex; flex-direction: column; font-family: system-ui, sans-serif; }
p { margin: 0; padding: 1em; }
</style>
</head>
<body>
<p id="notice" role="status"><span id="cause">Connecting to stately.ai…</span>
<a href="./">raftchart's own inspector</a> works without the internet.</p>
<iframe id="inspector" title="Stately's inspector" src="${STATELY_ORIGIN}/inspect"></iframe>
<script>
const [notice, cause, inspector] = ['notice', 'cause', 'inspector'].map((id) => document.getElementById(id));
const say = (text) => {
  cause.textContent = text;
  notice.hidden = false;
};
// A page cannot see why a frame of another site has failed to load, only that it stays silent.
inspector.onload = () =>
  socket ?? say('No answer from stately.ai yet. If this stays, check your internet connection, and reload.');
// Stately's inspector cannot be told to forget its actors, so the page starts anew.
const reloadWhenBack = () =>
  fetch('stately', { method: 'HEAD' }).then(() => location.reload(), () => setTimeout(reloadWhenBack, 1000));
let socket = null;
addEventListener('message', ({ source, origin, data }) => {
  if (source !== inspector.contentWindow || origin !== '${STATELY_ORIGIN}') return;
  if (data?.type !== '@statelyai.connected') return;
  socket?.close();
  socket = new WebSocket(new URL('inspect?watch=essentials', location.href.replace('http', 'ws')));
  say('No server or program has sent a state yet. Start a cluster with npm start.');
  socket.onmessage = ({ data }) => {
    const { raft, ...message } = JSON.parse(data);
    if (!message.type.startsWith('@xstate.')) return;
    notice.hidden = true;
    inspector.contentWindow.postMessage(message, '${STATELY_ORIGIN}');
  };
  socket.onclose = ({ target }) => {
    if (target !== socket) return;
    say('The connection to ' + location.host + ' is lost, so these states are out of date. ' +
      'If npm run inspect has exited, restart it.');
    setTimeout(reloadWhenBack, 1000);
  };
});
</script>
</body>
</html>
`;

type Fields = Readonly<Record<string, unknown>>;

/**
 * The socket of Stately's page. Unless `hasValues`, keys and values are stripped from all messages. A page
 * that is too slow is disconnected, because it would keep showing the actors whose end it has missed.
 */
export function statelySocket(socket: PageSocket & { terminate(): void }, hasValues: boolean): PageSocket {
  return {
    get bufferedAmount() {
      return socket.bufferedAmount;
    },
    send: (text) => {
      if (hasValues) return socket.send(text);
      const message = structureOf(JSON.parse(text) as Inspection);
      if (message !== null) socket.send(JSON.stringify(message));
    },
    onDropped: () => socket.terminate(),
  };
}

/** Null if the message is not sent to Stately. */
function structureOf(message: Inspection): object | null {
  if (message.type === '@raftchart.note') return null;
  const { type, sessionId, rootId, id, createdAt, _version } = message;
  const base = { type, sessionId, rootId, id, createdAt, _version };
  if (message.type === '@xstate.event')
    return { ...base, sourceId: message.sourceId, event: typeOf(message.event) };
  const snapshot = snapshotOf(message.snapshot as unknown as Fields | undefined);
  if (message.type === '@xstate.snapshot') return { ...base, event: typeOf(message.event), snapshot };
  const { name, parentId, definition } = message;
  return { ...base, name, parentId, definition: chartIn(definition), snapshot };
}

const typeOf = (event: unknown) => ({ type: String((event as Fields | undefined)?.type) });

const snapshotOf = ({ status, value }: Fields = {}) => ({ status, value, context: {}, children: {} });

/** Fields of a machine config that may contain application data. */
const dataFields = new Set(['context', 'input', 'output', 'params', 'meta', 'data']);

function chartIn(definition: string | undefined): string | undefined {
  if (definition === undefined) return undefined;
  try {
    return JSON.stringify(withoutData(JSON.parse(definition)));
  } catch {
    return undefined;
  }
}

/** Keys that name states or events are kept: a state may be called 'output'. */
function withoutData(value: unknown, isNames = false): unknown {
  if (Array.isArray(value)) return value.map((each) => withoutData(each));
  if (typeof value !== 'object' || value === null) return value;
  const kept = Object.entries(value).filter(([name]) => isNames || !dataFields.has(name));
  return Object.fromEntries(
    kept.map(([name, each]) => [
      name,
      withoutData(each, !isNames && ['states', 'on', 'after'].includes(name)),
    ]),
  );
}
