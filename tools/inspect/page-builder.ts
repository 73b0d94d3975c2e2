/** Builds the inspector as static files. Simulations, tours and traces work on any web server. */

import { join } from 'node:path';
import { build, type Plugin } from 'vite';
import { repository } from '../build/repository.ts';

/** Modules that only tours and explanations need, which are loaded lazily. */
const LOADED_LATER =
  'played-tour|situation|(live-)?suggestion|store/(operation|byte-reader)|' +
  '(event|state)-fields|node/|tour|guide|task|script-lines|machines|messages/|.*branches|rules/well-formed|state.ts|.*svg|.*raw';

/** The modules of timeline/ that the first render does not need. */
const LATER_IN_TIMELINE = 'time-scale|moment|last-step';

/** The modules of page/ that the first render needs. */
const FIRST_PAGE_MODULES =
  'app|button|top-bar|sources/(open|simulation)|view-state|controls/(perform|cut-off|marked)|playback|' +
  'now/(?!client|message)|(theme|base).css';

/** Two large bundles instead of many small ones, which compress badly. */
const groups = [
  {
    name: 'simulation',
    test: new RegExp(
      `/(generated|runtime|spec|tools/verification/scenario|tools/inspect/playground)/(?!${LOADED_LATER})`,
    ),
  },
  {
    name: 'page',
    test: new RegExp(`preact|inspect/(timeline/(?!${LATER_IN_TIMELINE})|page/(${FIRST_PAGE_MODULES}))`),
  },
];

/** An element of a guarantee's list of lemmas, as the formatter indents it. */
const LEMMA = /^ {4}\{\n(?: {6}.*\n)+ {4}\},\n/gm;
/** The explanation of a guarantee, a lemma or an invariant. The inspector shows only their names. */
const MEANING = /^ +meaning:[\s\S]*?['"`],\n/gm;

/**
 * The playground runs only a lemma's `check`. Leaving out the rest of the proof, which only `verify` needs,
 * keeps the first download small.
 */
const onlyStateChecks: Plugin = {
  name: 'only-state-checks',
  enforce: 'pre',
  transform: {
    filter: { id: /\/spec\/(lemmas\/[\w-]+|properties\/invariants)\.ts$/ },
    handler: (code) =>
      code.replace(LEMMA, (lemma) => (/^ {6}check:/m.test(lemma) ? lemma : '')).replace(MEANING, ''),
  },
};

/** The page passes only its own options to the library, so it needs no checks for those of users. */
const noOptionChecks: Plugin = {
  name: 'no-option-checks',
  enforce: 'pre',
  transform: {
    filter: { id: /\/runtime\/base\/option-checks\.ts$/ },
    handler: (code) =>
      `${code.replace('export function validateOptions', 'function checkOptions')}export function validateOptions() {}`,
  },
};

/** Vite would only warn, and bundle whatever imports such a module, which may be the whole generator. */
const noNodeModules: Plugin = {
  name: 'no-node-modules',
  enforce: 'pre',
  resolveId: {
    filter: { id: /^node:/ },
    handler(name, importer) {
      this.error(`${importer} imports ${name}, so the inspector cannot use it in a browser.`);
    },
  },
};

/**
 * Empties the folder first. Sets NODE_ENV, because under vitest vite would bundle the larger development
 * builds of packages.
 */
export async function buildPage(outDir: string): Promise<void> {
  process.env.NODE_ENV = 'production';
  await build({
    configFile: false,
    root: join(repository, 'tools/inspect/page'),
    // Relative URLs work in any folder of a web server.
    base: './',
    logLevel: 'warn',
    mode: 'production',
    plugins: [onlyStateChecks, noOptionChecks, noNodeModules],
    // The trace worker imports the reader for each format on demand.
    worker: { format: 'es' },
    oxc: { jsx: { runtime: 'automatic', importSource: 'preact' } },
    build: {
      outDir,
      emptyOutDir: true,
      target: 'es2022',
      modulePreload: false,
      // The layout engine for other programs is large, and only loaded for them.
      chunkSizeWarningLimit: 1600,
      rolldownOptions: { output: { codeSplitting: { groups } } },
    },
  });
}
