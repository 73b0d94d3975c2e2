/** Stryker's configuration of vitest: the project `protocol` alone, because Stryker cannot select one. */

import configuration from '../../../vitest.config.ts';

const { projects, isolate, tags, testTimeout } = configuration({ mode: 'test' }).test;
const { include, runner } = projects.find(({ test }) => test.name === 'protocol').test;
/** It tests documents, which the sandbox does not have. */
const exclude = ['test/spec/paper/spec-readme.test.ts'];

// biome-ignore lint/style/noDefaultExport: vitest reads the default export.
export default { test: { include, exclude, runner, isolate, tags, testTimeout } };
