/** The entry point of the bundle that --watch builds after each edit: the code that depends on the spec. */

export { Playground } from '../playground/playground.ts';
export { Explainer } from '../why/explainer.ts';
