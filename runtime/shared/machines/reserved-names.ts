/** Property names that the language, serializers and test frameworks look up on any object. */

const PROBED = new Set(['then', 'toJSON', 'asymmetricMatch', 'hasAttribute', 'nodeType', 'tagName']);
/** Markers such as `$$typeof`, `@@__IMMUTABLE_MAP__@@` and `__esModule`. */
const MARKER = /^(\$\$|@@|__)/;

/** A command with such a name would be sent by `await`, `JSON.stringify` or a failing assertion. */
export function isReservedName(name: string): boolean {
  return name in Object.prototype || PROBED.has(name) || MARKER.test(name);
}
