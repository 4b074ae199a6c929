// Prints a JSON object with a fingerprint of every global, of every function that a built-in module exports, and of the functions
// in the namespaces below.
import { builtinModules } from 'node:module';

const NAMESPACES =
  'AbortSignal Atomics Blob.prototype console crypto crypto.subtle Date Intl Math navigator navigator.locks performance Temporal Temporal.Now URL WebAssembly';
const api = {};

function list(owner, object, isListed = (value) => typeof value === 'function') {
  for (
    let level = object;
    level && level !== Object.prototype && level !== Function.prototype;
    level = Object.getPrototypeOf(level)
  )
    for (const name of Object.getOwnPropertyNames(level)) {
      if (/^_|^(constructor|prototype|caller|arguments)$/.test(name)) continue;
      // The getters of a prototype need an instance.
      const value = owner.endsWith('.prototype') ? Object.getOwnPropertyDescriptor(level, name).value : object[name];
      const text = typeof value === 'function' ? Function.prototype.toString.call(value) : typeof value;
      if (isListed(value)) api[`${owner} ${name}`] = `${text.length} ${text.slice(0, 30)}`;
    }
}

export function printApi(skipped) {
  list('globalThis', globalThis, () => true);
  for (const path of NAMESPACES.split(' '))
    list(
      `globalThis.${path}`,
      path.split('.').reduce((object, key) => object?.[key], globalThis),
    );
  for (const id of builtinModules.map((name) => name.replace('node:', '')))
    if (!id.startsWith('_') && !skipped.includes(id)) list(id, process.getBuiltinModule(`node:${id}`));
  console.log(JSON.stringify(api));
}
