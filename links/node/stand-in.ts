/** Makes a stand-in refuse whatever it does not implement, so that its gaps, in any version of the original, never fail a node. */
import { refuse } from './incarnation.js';
import type { Untyped } from './real.js';

/** Returns a prototype that refuses to read any property that it does not have. `kind` names the original, as in "a NATS message". */
export function createRefusingPrototype(kind: string, parent: object = Object.prototype): object {
  const refusing = new Proxy(Object.create(parent), {
    get: (target, key, receiver) =>
      typeof key === 'symbol' || key in target
        ? Reflect.get(target, key, receiver)
        : refuse(`uses "${key}" of ${kind}`),
  });
  // `await`, JSON.stringify() and inspect() look for these on every object.
  const absent = ['then', 'toJSON', 'href', 'inspect'].map((key) => [key, { value: undefined, writable: true }]);
  return Object.create(refusing, Object.fromEntries(absent));
}

/**
 * Makes a prototype refuse the public members of `original` that it lacks. Unlike `createRefusingPrototype`, this suits objects on
 * which libraries probe for members that Node.js does not have either, such as `module.hot`.
 */
export function refuseMissingMembers(prototype: object, original: object, kind: string): void {
  for (const key of Object.getOwnPropertyNames(original).filter(
    (name) => !name.startsWith('_') && !(name in prototype),
  ))
    Object.defineProperty(prototype, key, {
      get: () => refuse(`uses "${key}" of ${kind}`),
      set(value) {
        Object.defineProperty(this, key, { value, writable: true, enumerable: true, configurable: true });
      },
    });
}

/**
 * Returns the constructor of a kind of stand-in, whose argument has the members of one instance. They may be closures, but the
 * original's methods need their `this`, so a call without it is refused.
 */
export function defineStandIn(kind: string): (members: Record<PropertyKey, unknown>) => Untyped {
  const prototype = createRefusingPrototype(kind);
  const owner = Symbol(kind);
  return (members) => {
    const standIn = Object.create(prototype, { [owner]: { value: members } });
    for (const key of Reflect.ownKeys(members)) {
      const descriptor = Object.getOwnPropertyDescriptor(members, key)!;
      const method = descriptor.value;
      if (typeof method === 'function')
        descriptor.value = function (this: Untyped, ...args: unknown[]) {
          if (this?.[owner] !== members) refuse(`calls "${String(key)}" of ${kind} without its object`);
          return method(...args);
        };
      Object.defineProperty(standIn, key, descriptor);
    }
    return standIn;
  };
}

/** For each option that a stand-in supports, whether it supports a value. */
export type SupportedOptions = Record<string, (value: Untyped) => boolean>;

/** Refuses an option that is set, unless it is supported. `call` names the function that has received it. */
export function requireSupported(call: string, options: Untyped, supported: SupportedOptions): void {
  for (const name in options) {
    const value = options[name];
    if (value !== undefined && !(Object.hasOwn(supported, name) && supported[name](value)))
      refuse(`passes ${call}() the option "${name}"${Object.hasOwn(supported, name) ? ' with an unusual value' : ''}`);
  }
}
