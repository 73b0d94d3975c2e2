/** Finds methods and getters by reflection, so that a new one cannot be forgotten. */

/** Discards the values. A getter must change nothing, and the rest of the run notices if it does. */
export function readGetters(object: object, prototype: object = Object.getPrototypeOf(object)): void {
  if (prototype === Object.prototype) return;
  for (const { get } of Object.values(Object.getOwnPropertyDescriptors(prototype))) get?.call(object);
  readGetters(object, Object.getPrototypeOf(prototype));
}

/** Notes in `isCalled`, for each method and getter of the class, whether it has been called. */
export function trackCalls(owner: { name: string; prototype: object }, isCalled: Map<string, boolean>): void {
  for (const [name, member] of Object.entries(Object.getOwnPropertyDescriptors(owner.prototype))) {
    const label = `${owner.name}.${name}`;
    if (name === 'constructor' || isCalled.get(label)) continue;
    isCalled.set(label, false);
    const field = member.get ? 'get' : 'value';
    function firstCall(this: unknown, ...parameters: unknown[]) {
      isCalled.set(label, true);
      Object.defineProperty(owner.prototype, name, member);
      return member[field].apply(this, parameters);
    }
    Object.defineProperty(owner.prototype, name, { ...member, [field]: firstCall });
  }
}
