/** Gives each incarnation its own HTTP clients, because connection pools and their timers would outlive a run. */
import http from 'node:http';
import { compileFunction } from 'node:vm';
import { perIncarnation, refuse } from '../incarnation.js';
import { realBinding, realRequire, replaceAccessor, replaceProperties, type Untyped } from '../real.js';
import { refuseMethods, restrictBuiltin } from '../refusals.js';
import { memoize } from '../sources.js';

/** Node.js's built-in copy of the library that implements `fetch`. */
const UNDICI = 'internal/deps/undici/undici';
const FETCH_CLASSES = ['FormData', 'Headers', 'MessageEvent', 'Request', 'Response'];
/** All copies of undici share these properties of the global object, and define them so that they cannot be deleted. */
const SHARED_KEYS = ['undici.globalDispatcher.1', 'undici.globalDispatcher.2', 'undici.globalOrigin.1'];

const compileBuiltin = memoize((id) => {
  const source = realBinding('natives')[id] ?? refuse('uses fetch, whose source this Node.js does not reveal,');
  return compileFunction(source, ['exports', 'require', 'module'], { filename: `node:${id}` });
});

function requireBuiltin(specifier: string): unknown {
  restrictBuiltin(specifier.replace(/^node:/, ''));
  return realRequire(specifier);
}

const undici = perIncarnation((): Untyped => {
  const module = { exports: {} };
  compileBuiltin(UNDICI)(module.exports, requireBuiltin, module);
  return module.exports;
});

const AGENT_OPTIONS = { ...(http.globalAgent as Untyped).options };

export function resetHttpAgents(): void {
  http.globalAgent = new http.Agent(AGENT_OPTIONS);
  // Merely listing the global properties loads Node.js's own copy of undici, whose pool every incarnation would adopt.
  for (const key of SHARED_KEYS) Reflect.set(globalThis, Symbol.for(key), undefined);
}

export function installHttp(): void {
  const { request, get } = http;
  restrictBuiltin('http');
  replaceProperties(http, { request, get });
  // Reading one of these would load the shared copy of undici, and an import reads them all.
  refuseMethods(http, 'CloseEvent MessageEvent', 'uses a WebSocket');
  replaceProperties(globalThis, { fetch: (...args: unknown[]) => undici().fetch(...args) });
  for (const name of FETCH_CLASSES) {
    const assigned = perIncarnation(() => ({ value: undefined as unknown }));
    const get = () => assigned().value ?? undici()[name];
    replaceAccessor(globalThis, name, get, (value) => (assigned().value = value));
  }
  for (const key of SHARED_KEYS) Object.defineProperty(globalThis, Symbol.for(key), { writable: true });
}
