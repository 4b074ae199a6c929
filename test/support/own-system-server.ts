import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { violatedRules } from '../../checkers/verdict/expected-verdict.js';
import { openScenario } from '../../src/run/open-scenario.js';
import { runInSimulation } from '../../src/run/simulate-in-memory.js';

/** Simulates one server. `operations` start on line 2, one per line. `handle` maps a request and a Map to the reply's fields. */
export function simulateWithServer(
  operations: string[],
  rest: string,
  handle: string,
  faults: object[] = [],
  steps?: object[],
) {
  const own = mkdtempSync(join(tmpdir(), 'own-system-'));
  writeFileSync(
    join(own, 'system.cjs'),
    `module.exports = {name: 'mine', operations: {\n${operations.join(',\n')}},\n${rest},
      program(node) {
        const data = new Map();
        const serve = (request) => node.reply(request, {type: request.body.type + '_ok', ...(${handle})(request.body, data)});
        return Object.fromEntries(Object.keys(module.exports.operations).map((type) => [type, serve]));
      }};`,
  );
  const scenario = {
    scenario: 'test',
    system: './system.cjs',
    nodes: { count: 1 },
    ...(steps ? { steps } : { workload: { clients: 3, operations: 80 } }),
    faults,
  };
  writeFileSync(join(own, 'scenario.yaml'), JSON.stringify(scenario));
  const { verdict, checks } = runAndRemove(own);
  return {
    verdict: verdict.verdict,
    because: verdict.because,
    rules: violatedRules(checks),
    why: checks.flatMap((check) => (check.verdict === 'unknown' ? [check.why] : [])).join('\n'),
    remarks: verdict.remarks,
    warnings: checks.flatMap(({ coverage }) => coverage.warnings).filter((text) => text.startsWith('system.cjs')),
  };
}

function runAndRemove(folder: string) {
  try {
    return runInSimulation(openScenario(join(folder, 'scenario.yaml')));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

export const INT = '{int: [0, 3]}';
export const REGISTER = "checks: [{linearizability: {model: 'register'}}]";
export const keyed = (args: string, more = '') => [
  `read: {args: {${args}}, ${more}}`,
  `write: {args: {${args}, value: ${INT}}, ${more}}`,
];
export const store = (key: string, isKept = 'true') =>
  `(b, data) => b.type === 'read' ? {value: data.get(${key}) ?? null} : (${isKept} && data.set(${key}, b.value), {})`;
export const WITH_CAS = ['read: {}', `write: {args: {value: ${INT}}}`, `cas: {args: {from: ${INT}, to: ${INT}}}`];
export const casStore = (reply: string, key = '0', isSwapped = 'b.from === old') => `(b, data) => {
  const old = data.get(${key}) ?? null, done = b.type === 'write' || ${isSwapped};
  if (b.type === 'read') return {value: old};
  if (done) data.set(${key}, b.value ?? b.to);
  return b.type === 'cas' ? ${reply} : {};
}`;
export const COUNTER = ['add: {args: {delta: {int: [1, 3]}}}', 'read: {}'];
export const COUNTER_CHECK = "finalRead: 'read', checks: ['counter']";
export const counterWith = (other: string, isKept = 'true') =>
  `(b, data) => b.type === 'read' ? {value: data.get(0) ?? 0} : b.type === 'add' ? (${isKept} && data.set(0, (data.get(0) ?? 0) + b.delta), {}) : ${other}`;
