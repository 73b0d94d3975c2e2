/** A plugin of Stryker. `effects.took` only tells traces which branch was taken; test/spec/model checks it. */

function shouldIgnore(path) {
  const isTook = path.isCallExpression() && path.node.callee.property?.name === 'took';
  return isTook ? 'The number of a branch decides nothing.' : undefined;
}

export const strykerPlugins = [{ kind: 'Ignore', name: 'branch-numbers', value: { shouldIgnore } }];
