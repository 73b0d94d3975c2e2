/** Precedes the commands of a checkout. On another version of Node, their tools would fail with a stack trace. */

import { readFileSync } from 'node:fs';

const { engines } = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8'));
const [major, minor] = process.versions.node.split('.').map(Number);

const isSupported = engines.node.split(' || ').some((range) => {
  const [leastMajor, leastMinor] = range.match(/\d+/g).map(Number);
  return major === leastMajor ? minor >= leastMinor : major > leastMajor && range.startsWith('>=');
});

if (!isSupported) {
  console.error(
    `raftchart needs Node ${engines.node}, and this is ${process.versions.node}. Install a newer one.`,
  );
  process.exit(1);
}
