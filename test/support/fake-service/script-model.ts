import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createPilotScenario } from '../../../src/features/search/generate/setups.js';
import type { OperationScript } from '../../../src/features/search/scripts/lone-scripts.js';
import type { TracedRequest } from '../../../src/features/services/observe/request-effects.js';
import type { ScriptInputs } from '../../../src/features/services/observe/script-inputs.js';
import type { ServiceModel } from '../../../src/features/services/observe/service-model.js';
import type { TrafficExchange } from '../../../src/history/exchange.js';
import { parseDuration } from '../../../src/hosts/node-api/duration.js';
import { openSystemFile } from '../../../src/run/open-system.js';

/** A service model whose traces come from a function, for testing the code that decides which scenarios a suite gets. */

const WAITS = { between: '2s', last: '2s' };
const inputsByText = new Map<string, ScriptInputs>();

/** `operations` is the text of that section of a system file. */
export function createScriptInputs(operations: string, groups = '{db: {use: redis}}'): ScriptInputs {
  const text = `{name: shop, members: {command: shop, ports: [http], groups: ${groups}}, operations: {${operations}}}`;
  return inputsByText.getOrInsertComputed(text, () => parseScriptInputs(text));
}

function parseScriptInputs(text: string): ScriptInputs {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'script-model-')));
  try {
    const file = join(folder, 'system.yaml');
    writeFileSync(file, text);
    const setup = { nodes: 1 };
    return { pilot: createPilotScenario(openSystemFile(file), setup), setup, hasLeader: false, waits: WAITS };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** `label` is a verb and a table, such as `SELECT carts`. */
export function createStatement(label: string, fields: Partial<TrafficExchange> = {}): TrafficExchange {
  const [verb, table] = label.split(' ');
  const role = verb === 'SELECT' ? 'read' : 'write';
  return {
    protocol: 'postgresql',
    connection: 1,
    from: 'n1',
    to: 'db1',
    start: 0,
    outcome: 'ok',
    request: label,
    label,
    role,
    resources: [table],
    ...fields,
  };
}

export type StubbedReply = Partial<TracedRequest> & { accesses?: TrafficExchange[] };

/** `waitedMs` is the sum of the script's waits so far. */
export type StubbedService = (name: string, args: Record<string, unknown>, waitedMs: number) => StubbedReply;

/** Each script gets a new service from `start`. The model's own steps are those of the second request of each operation. */
export function createStubbedModel(
  inputs: ScriptInputs,
  start: () => StubbedService,
  isRealTime = false,
): ServiceModel {
  async function trace({ entries, preparingCount = 0, subjects }: OperationScript) {
    const serve = start();
    let waitedMs = 0;
    const sent = entries.flatMap((step, time) => {
      if ('wait' in step) waitedMs += parseDuration(step.wait)! / 1e6;
      if (!('do' in step)) return [];
      const [operation, args] = typeof step.do === 'string' ? [step.do, {}] : Object.entries(step.do!)[0];
      const reply = { effect: 'done', result: {}, accesses: [], ...serve(operation, args, waitedMs) };
      return time >= preparingCount && subjects.includes(operation) ? { ...reply, operation, time } : [];
    });
    const windows = sent.map(({ operation, time }) => ({ operation, from: time, to: time + 1 }));
    return { requests: sent, steps: sent, trace: { windows } };
  }
  const found = Object.keys(inputs.pilot.definition.operations).flatMap((operation) => {
    const serve = start();
    serve(operation, {}, 0);
    return (serve(operation, {}, 0).accesses ?? []).map((exchange) => ({ operation, exchange, accesses: [exchange] }));
  });
  return { waits: WAITS, idle: { isRealTime }, found, trace } as unknown as ServiceModel;
}
