/** Records the output of a step as data: its effects, timer operations and the branches that it took. */

/** One call on the effects object. This includes `took`, `startTimer` and `cancelTimer`. */
export interface EffectCall {
  readonly type: string;
  /** The arguments of the call. */
  readonly given: readonly unknown[];
}

/** Creates an effects object for any machine, which passes every method call to `record`. */
export function recordEffectCalls<Effects extends object>(record: (effect: EffectCall) => void): Effects {
  const methods = new Map<string | symbol, (...given: unknown[]) => void>();
  const find = (connected: object, name: string | symbol) => {
    // Generated code stores the child charts of a server in a property of the effects.
    if (name in connected) return connected[name as keyof object];
    const known = methods.get(name);
    if (known !== undefined) return known;
    const method = (...given: unknown[]) => record({ type: String(name), given });
    methods.set(name, method);
    return method;
  };
  return new Proxy({}, { get: find }) as Effects;
}

/**
 * The numbers of the branches that the server took, in order. With `child`, those taken by the child charts
 * of that name instead.
 */
export function branchesTaken(trace: readonly EffectCall[], child?: string): readonly number[] {
  const isCounted = ({ type, given }: EffectCall) =>
    type === 'took' && (child === undefined ? given.length === 1 : given[0] === child);
  return trace.filter(isCounted).map(({ given }) => given.at(-1) as number);
}
