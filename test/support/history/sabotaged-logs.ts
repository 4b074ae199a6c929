import { keyedRandom, randomSequence } from '../../../src/hosts/node-api/random.js';
import { type LogRequest, type LogWorkload, type PickOne, REJECTED } from './log-workloads.js';

type Server = (request: LogRequest) => unknown;

/** Returns a server for one object of a workload. */
export type LogSaboteur = (workload: LogWorkload) => Server;

export const correctServer: LogSaboteur = ({ init, execute }) => {
  const state = init();
  return (request) => execute(state, request);
};

/** How many requests lie between two losses of state, or between a write and its repetition. */
const PERIOD = 7;
/** How many requests an old reply has missed. */
const LAG = 4;

/** Faults of a server that know nothing about its workload. */
export const LOG_SABOTEURS: Readonly<Record<string, LogSaboteur>> = {
  'loses all state': ({ init, execute }) => {
    let state = init();
    let count = 0;
    return (request) => {
      if (++count % PERIOD === 0) state = init();
      return execute(state, request);
    };
  },
  'answers only with errors': () => () => REJECTED,
  'acknowledges without effect':
    ({ init, execute }) =>
    (request) =>
      execute(init(), request),
  'truncates replies': (workload) => {
    const server = correctServer(workload);
    return (request) => truncate(server(request));
  },
  'serves old replies': ({ init, execute }) => {
    const state = init();
    const past = Array.from({ length: LAG }, init);
    return (request) => {
      past.push(structuredClone(state));
      execute(state, request);
      return execute(past.shift(), request);
    };
  },
  'repeats a write late': ({ init, execute }) => {
    const state = init();
    const requests: LogRequest[] = [];
    return (request) => {
      if (requests.push(request) > PERIOD) execute(state, requests.shift()!);
      return execute(state, request);
    };
  },
};

/** Removes the last element, character or digit. A map loses its last entry. */
function truncate(output: unknown): unknown {
  if (typeof output === 'number') return Math.floor(output / 10);
  if (typeof output === 'string' || Array.isArray(output)) return output.slice(0, -1);
  if (typeof output !== 'object' || output === null) return output;
  return Object.fromEntries(Object.entries(output).slice(0, -1));
}

/** How a log names the object of each operation: not at all, in a [key value] pair, or in `:key`. */
export type KeyStyle = 'no keys' | 'pairs' | ':key';

const SECOND = 1e9;

/** Runs a workload on one object per saboteur, and returns the operation maps. */
export function generateJepsenLog(
  workload: LogWorkload,
  saboteurs: readonly LogSaboteur[],
  keys: KeyStyle,
  seed: number,
): object[] {
  const random = randomSequence(keyedRandom(seed, 'log', 'clients'));
  const pick: PickOne = (choices) => choices[Math.floor(random() * choices.length)]!;
  const objects = saboteurs.map((create, key) => ({
    key,
    server: create(workload),
    client: workload.client(pick),
    output: undefined as unknown,
  }));
  const operations: object[] = [];
  for (let count = 0, time = 0; objects.length > 0; count++) {
    const object = pick(objects);
    const { done, value: request } = object.client.next(object.output);
    if (done) {
      objects.splice(objects.indexOf(object), 1);
      continue;
    }
    const { key, server } = object;
    const output = (object.output = server(request));
    time += request.followsPause ? 10 * SECOND : SECOND / 1000;
    const record = (type: string, value: unknown) =>
      operations.push({
        process: count % 3,
        type,
        f: request.f,
        value: keys === 'pairs' ? [key, value] : value,
        time,
        ...(keys === ':key' && { key }),
        ...request.fields,
      });
    record('invoke', request.value);
    if (output === REJECTED) record('fail', request.value);
    else record('ok', workload.complete?.(request, output) ?? (output === undefined ? request.value : output));
  }
  return operations;
}
