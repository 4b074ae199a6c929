/**
 * Incarnations have their own modules, but share the global object and the built-in modules. A separate `vm` context
 * would break `instanceof` for everything that Node.js creates. So the link records the shared objects' properties, and
 * undoes changes between incarnations. A hosted link, whose incarnations overlap, can only detect them.
 */
import { realRequire, type Untyped } from './real.js';

interface Snapshot {
  keys: PropertyKey[];
  descriptors: PropertyDescriptor[];
}

const snapshots = new Map<object, Snapshot>();
/** Settings whose setter stores the value elsewhere, so that no descriptor changes. */
const settings: { name: string; get(): unknown; set(value: unknown): void; value: unknown }[] = [];

/** Records the properties of `target`, unless they are recorded already. */
export function protectObject(target: unknown): void {
  if (Object(target) !== target || snapshots.has(target as object)) return;
  const keys = Reflect.ownKeys(target as object);
  const descriptors = keys.map((key) => Object.getOwnPropertyDescriptor(target, key)!);
  snapshots.set(target as object, { keys, descriptors });
}

/**
 * Records a module or the global object, together with the classes and namespaces in it, which programs and polyfills
 * extend. Getters are not called, because they would load further modules.
 */
export function protectNamespace(namespace: object): void {
  if (snapshots.has(namespace)) return;
  const members = Object.entries(Object.getOwnPropertyDescriptors(namespace))
    .filter(([name]) => /^[A-Z]/.test(name))
    .map(([, { value }]) => value);
  for (const target of [namespace, ...members] as Untyped[]) {
    protectObject(target);
    protectObject(target?.prototype);
  }
}

/** A program reaches the classes of these modules without importing them, as through `process.stdin` or `fs.promises`. */
const IMPLICIT_MODULES = ['buffer', 'events', 'fs/promises', 'stream', 'url'];

export function protectGlobals(): void {
  for (const name of IMPLICIT_MODULES) protectNamespace(realRequire(`node:${name}`));
  // This comes first, since a namespace that was recorded as a member of another is skipped.
  protectNamespace((globalThis as Untyped).Temporal ?? {});
  protectNamespace(globalThis);
  // In a hosted link, `Date` has a getter.
  for (const target of [process, performance, Date, Date.prototype]) protectObject(target);
  protectSettings();
}

function protectSettings(): void {
  const [{ inspect }, events, buffer, stream] = ['util', 'events', 'buffer', 'stream'].map((name) =>
    realRequire(`node:${name}`),
  );
  for (const target of [inspect.defaultOptions, inspect.styles]) protectObject(target);
  const protect = (name: string, get: () => unknown, set: (value: unknown) => void) =>
    settings.push({ name, get, set, value: get() });
  for (const [key, target] of Object.entries({
    defaultMaxListeners: events,
    captureRejections: events,
    INSPECT_MAX_BYTES: buffer,
  }))
    protect(
      key,
      () => target[key],
      (value) => Reflect.set(target, key, value),
    );
  const { getDefaultHighWaterMark: getMark, setDefaultHighWaterMark: setMark } = stream;
  for (const isOfObjects of [false, true])
    protect(
      'highWaterMark',
      () => getMark(isOfObjects),
      (value) => setMark(isOfObjects, value),
    );
}

/** Undoes all changes. Returns false if one is permanent; the process must then not be used again. */
export function restoreSharedState(): boolean {
  for (const { get, set, value } of settings) if (get() !== value) set(value);
  for (const [target, { keys, descriptors }] of snapshots) {
    for (let index = 0; index < keys.length; index++) {
      const now = Object.getOwnPropertyDescriptor(target, keys[index]);
      const before = descriptors[index];
      const isSame = now !== undefined && Object.is(now.value, before.value) && now.get === before.get;
      if (!isSame && !Reflect.defineProperty(target, keys[index], before)) return false;
    }
    const currentKeys = Reflect.ownKeys(target);
    if (currentKeys.length === keys.length) continue;
    if (!currentKeys.every((key) => keys.includes(key) || Reflect.deleteProperty(target, key))) return false;
  }
  return true;
}

/** Returns the name of a property that has been added, removed or changed, if there is one. */
export function findSharedChange(): string | undefined {
  for (const [target, { keys, descriptors }] of snapshots) {
    for (let index = 0; index < keys.length; index++) {
      const now = Object.getOwnPropertyDescriptor(target, keys[index]);
      const before = descriptors[index];
      if (now !== undefined && Object.is(now.value, before.value) && now.get === before.get) continue;
      // Node.js computes many properties on first use, and then replaces their getters. An assignment has the same effect.
      const isLoaded = now !== undefined && before.get !== undefined && Object.is(before.get.call(target), now.value);
      if (!isLoaded) return String(keys[index]);
      descriptors[index] = Object.getOwnPropertyDescriptor(target, keys[index])!;
    }
    const currentKeys = Reflect.ownKeys(target);
    if (currentKeys.length !== keys.length) return String(currentKeys.find((key) => !keys.includes(key)));
  }
  return settings.find(({ get, value }) => get() !== value)?.name;
}
