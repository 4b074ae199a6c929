import { integerIn, keyedRandom, randomSequence } from '../../../src/hosts/node-api/random.js';
import type { ObjectRequest, PlainObject } from './plain-objects.js';

/** One line of a Jepsen log. */
export interface ObjectLogLine extends ObjectRequest {
  process: number;
  type: 'invoke' | 'ok' | 'fail' | 'info';
}

/** An operation of an extra client. It is invoked and completes at once. */
export interface ScriptedOperation extends ObjectRequest {
  /** The fraction of the log that comes before it. */
  at: number;
  timesOut?: boolean;
  /** Replaces the true result. */
  corrupt?(result: unknown): unknown;
}

export interface ObjectLogPlan {
  object: PlainObject;
  clients: number;
  operations: number;
  /** The fraction of operations that time out. Half of those take effect. */
  infoRate: number;
  /** Sorted by `at`. */
  script?: readonly ScriptedOperation[];
}

/** Generates a log of concurrent clients. It is linearizable by construction, unless the script corrupts a result. */
export function* generateObjectLog(plan: ObjectLogPlan, seed: number): Generator<ObjectLogLine> {
  const { object, clients, operations, infoRate } = plan;
  const random = randomSequence(keyedRandom(seed, 'object', 'linearizability'));
  const below = (n: number) => integerIn(random(), 0, n - 1);
  const script = [...(plan.script ?? [])];
  /** Each client's open operation. It has a completion once it has taken effect. */
  const pending: ({ invoke: ObjectLogLine; completion?: ObjectLogLine } | undefined)[] = [];
  const processes = Array.from({ length: clients }, (_, client) => client);
  let state = object.initial;
  let begun = 0;
  let ended = 0;
  let nextProcess = clients;

  function execute(invoke: ObjectLogLine, timesOut: boolean): ObjectLogLine {
    const response = object.apply(state, invoke);
    state = response.state;
    return timesOut ? { ...invoke, type: 'info' } : { ...invoke, type: response.type, value: response.value };
  }

  while (ended < operations) {
    while (script.length > 0 && ended >= script[0].at * operations) {
      const { at: _, timesOut = false, corrupt, ...request } = script.shift()!;
      const invoke: ObjectLogLine = { process: nextProcess++, type: 'invoke', ...request };
      const completion = execute(invoke, timesOut);
      yield invoke;
      yield corrupt === undefined ? completion : { ...completion, value: corrupt(completion.value) };
    }
    const client = below(clients);
    const open = pending[client];
    if (open === undefined) {
      if (begun === operations) continue;
      const invoke: ObjectLogLine = { process: processes[client], type: 'invoke', ...object.request(below, ++begun) };
      pending[client] = { invoke };
      yield invoke;
    } else if (open.completion === undefined) {
      const timesOut = random() < infoRate;
      const isLost = timesOut && below(2) === 0;
      open.completion = isLost ? { ...open.invoke, type: 'info' } : execute(open.invoke, timesOut);
    } else {
      yield open.completion;
      if (open.completion.type === 'info') processes[client] = nextProcess++;
      pending[client] = undefined;
      ended++;
    }
  }
}
