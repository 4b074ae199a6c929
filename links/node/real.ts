import fs from 'node:fs';
import { createRequire } from 'node:module';

/** The link replaces Node.js's functions in place. These are the originals, for its own use. */
export const realFs: typeof fs = { ...fs };
export const realSetImmediate = setImmediate;
export const realExit = process.exit.bind(process);
export const realRequire = createRequire(import.meta.url);

// biome-ignore lint/suspicious/noExplicitAny: replacements accept every overload of the function that they replace.
export type Untyped = any;

/** Returns one of the native modules on which Node.js's own are built. */
export const realBinding = (name: string): Untyped => (process as Untyped).binding(name);

/** Whose code is running. Only a hosted link shares its process with the simulator. */
export const realm = {
  isHosted: false,
  isInProgram: true,
  /** A replacement of the link to which a hosted program has assigned. */
  assignedKey: undefined as string | undefined,
};

/** Replaces properties of `target` for programs, including accessors and read-only ones. */
export function replaceProperties(target: object, values: Record<PropertyKey, unknown>): void {
  for (const key of Reflect.ownKeys(values)) {
    const value = values[key];
    const { enumerable = true } = Object.getOwnPropertyDescriptor(target, key) ?? {};
    if (realm.isHosted) replaceAccessor(target, key, () => value);
    else Object.defineProperty(target, key, { value, enumerable, writable: true, configurable: true });
  }
}

/** Replaces a property with an accessor for programs. The simulator's own code still sees the original. */
export function replaceAccessor(
  target: object,
  key: PropertyKey,
  get: (this: Untyped) => unknown,
  set: (value: unknown) => void = () => void (realm.assignedKey = String(key)),
): void {
  const original = Object.getOwnPropertyDescriptor(target, key) ?? { value: Reflect.get(target, key) };
  Object.defineProperty(target, key, {
    enumerable: original.enumerable ?? true,
    configurable: true,
    get() {
      if (realm.isInProgram) return get.call(this);
      return original.get === undefined ? original.value : original.get.call(this);
    },
    set(value) {
      if (this !== target)
        Object.defineProperty(this, key, { value, writable: true, enumerable: true, configurable: true });
      else if (realm.isInProgram) set(value);
      else if (original.set === undefined) original.value = value;
      else original.set.call(this, value);
    },
  });
}

/** Creates an error with one of Node.js's codes. */
export function nodeError(code: string, message: string, type: ErrorConstructor = Error): Error {
  return Object.assign(new type(message), { code });
}

export function requireFunction(callback: unknown): void {
  if (typeof callback !== 'function')
    throw nodeError('ERR_INVALID_ARG_TYPE', 'The "callback" argument must be of type function.', TypeError);
}
