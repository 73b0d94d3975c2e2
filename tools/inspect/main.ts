/** `npm run inspect`: serves the inspector for Raft servers and other XState programs on localhost. */

import { repository } from '../build/repository.ts';
import { reportFailure } from '../lib/script-command.ts';
import { checkHosts } from './health/hosts/host-poller.ts';
import { checkTraceFiles } from './serve/check-trace-file.ts';
import { inspectCommand, readCommandLine } from './serve/command-line.ts';
import { InspectorServer } from './serve/inspector-server.ts';
import { builtPage } from './serve/page-files.ts';
import { statelyNotice } from './serve/stately.ts';
import type { SpecEdit } from './watch/edit-progress.ts';

const command = inspectCommand();

async function main(words: readonly string[]): Promise<void> {
  const settings = readCommandLine(words, command);
  const { client } = settings;
  await checkTraceFiles(settings.traces);
  if (settings.hosts.length > 0)
    for (const note of await checkHosts(settings.hosts, client)) console.error(note);
  if (builtPage() === null) console.error('The inspector is not built yet. Build it: npm run build');
  const servers = settings.endpoints.map((endpoint) => ({ endpoint, client }));
  const spec = settings.watch ? await watchOwnSpec() : null;
  const controls = settings.allowFaults ? { controls: { processes: null } } : {};
  const options = { ...settings, servers, isAlwaysOn: true, ...controls, ...(spec === null ? {} : { spec }) };
  const server = await InspectorServer.start(options).catch((cause: NodeJS.ErrnoException) => {
    void spec?.close();
    if (cause.code !== 'EADDRINUSE') throw cause;
    throw new Error(`Port ${settings.port} is in use. Choose another one with --port.`, { cause });
  });
  const shown = settings.traces.length === 0 ? 'is' : `shows ${settings.traces.join(', ')}`;
  // With --watch and nothing else to show, the inspector starts with a simulation.
  const opened =
    spec !== null && settings.endpoints.length + settings.hosts.length + settings.traces.length === 0
      ? '/#simulation'
      : '';
  console.log(`The inspector ${shown} at ${server.url}${opened}`);
  if (settings.stately) console.log(statelyNotice(server.url, settings.statelyValues));
  const task = spec?.hasEarlierEdit ? 'Checking the edit in spec/' : 'Save a file in spec/';
  if (spec !== null) console.log(`${task}. The results appear here, and in the inspector.`);
  const [kind, addresses] =
    settings.hosts.length > 0 ? ['Hosts', settings.hosts] : ['Servers', settings.endpoints];
  console.log(`${kind}: ${addresses.join(', ') || 'none'}. Press Ctrl-C to stop.`);
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.once(signal, () => {
      void Promise.all([spec?.close(), server.close()]).then(() => process.exit(0));
    });
}

/** Loaded only for --watch: the generator is not part of the published package. */
async function watchOwnSpec() {
  const { SpecWatch } = await import('./watch/spec-watch.ts');
  const watch = new SpecWatch(repository);
  let last: SpecEdit | undefined;
  watch.listen((edit) => {
    const isSaved = last === undefined ? !watch.hasEarlierEdit : edit.id !== last.id;
    if (isSaved) console.log(`\n─── spec/ was saved at ${new Date().toLocaleTimeString()} ───`);
    for (const part of ['paths', 'output'] as const)
      if (edit[part] && edit[part] !== last?.[part]) console.log(`\n${edit[part].trim()}`);
    last = edit;
  });
  return watch;
}

await main(process.argv.slice(2)).catch((cause: unknown) => reportFailure(command, cause));
