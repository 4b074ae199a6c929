import { findIncompleteReply, unreadablePublicationsOf } from '../../../checkers/more/protocol/checker.js';
import { violatedRules } from '../../../checkers/verdict/expected-verdict.js';
import { buildRunReport } from '../../../src/app/run/run-report.js';
import { SYSTEMS } from '../../../src/banks/registry.js';
import type { Body } from '../../../src/hosts/node-api/message.js';
import type { NodeContext, NodeProgram } from '../../../src/hosts/node-api/program.js';
import { runToJson } from '../../../src/report/json.js';
import { PLAIN_LAYOUT } from '../../../src/report/terminal/layout.js';
import { renderTerminalReport } from '../../../src/report/terminal/terminal-report.js';
import { SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import type { RunResult } from '../../../src/run/result.js';
import { runInSimulation } from '../../../src/run/simulate-in-memory.js';
import { parseScenario } from '../../../src/scenario/parse.js';

const CLUSTER_WORKLOAD = 'workload: {clients: 2, operations: 4, amount: [1, 9]}';

/** For each system: a small scenario in which nodes publish most types of message and event. */
export const MALFORMED_SCENARIOS: Readonly<Record<string, string>> = {
  'mutex-ledger': 'nodes: {count: 2}\nworkload: {clients: 2, operations: 4, amount: [1, 9]}',
  'snapshot-bank': `nodes: {count: 2}
steps:
  - together:
      - {client: c1, at: n1, do: {snapshot: {snapshot: s}}}
      - {client: c2, at: n2, do: {send: {to: n1, amount: 3}}}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 9999}}}
  - {until: settled}
  - {client: c1, at: n1, do: {collect: {snapshot: s}}}
  - {client: c1, at: n2, do: {collect: {snapshot: s}}}
  - {client: c1, at: n2, do: {balance: {}}}`,
  'branch-bank': 'nodes: {count: 2}\nworkload: {clients: 2, operations: 4, amount: [1, 2]}',
  'paxos-bank': `nodes: {count: 6}\nconfig: {items: 4, clusters: 2}\n${CLUSTER_WORKLOAD}`,
  'shard-bank': `nodes: {count: 4}\nconfig: {items: 4, clusters: 2}\n${CLUSTER_WORKLOAD}`,
};

/** The ways to damage a value. Each returns undefined to remove it. */
const EDITS: Readonly<Record<string, (value: unknown) => unknown>> = {
  removed: () => undefined,
  null: () => null,
  'of another type': (value) => (typeof value === 'string' ? 7 : JSON.stringify(value)),
  'an empty object': () => ({}),
};

/** Damage to one field, at any depth, of every message or local event with one name. */
export interface Malformation {
  subject: string;
  path: readonly string[];
  edit: string;
}

export function formatMalformation({ subject, path, edit }: Malformation): string {
  return `${[subject, ...path].join('.')} is ${edit}`;
}

/** Lists every malformation of what the reference implementation publishes with this seed. */
export function listMalformations(system: string, seed: number): Malformation[] {
  const found = new Map<string, Malformation>();
  simulateEdited(system, seed, (subject, fields) => {
    for (const path of pathsOf(fields))
      for (const edit of ['type', 'in_reply_to'].includes(path[0]) ? [] : Object.keys(EDITS))
        found.set(formatMalformation({ subject, path, edit }), { subject, path, edit });
    return fields;
  });
  return [...found.values()];
}

/**
 * Runs a correct bank that publishes with a malformation, and renders its reports. Returns what went wrong: an internal
 * error or, if the damage is recognized as unreadable, a violation of any rule other than those of `protocol`.
 */
export function findMalformationProblems(system: string, seed: number, malformation: Malformation): string[] {
  const { subject, path, edit } = malformation;
  try {
    const result = simulateEdited(system, seed, (name, fields) =>
      name === subject ? (editAt(fields, path, EDITS[edit]) as Fields) : fields,
    );
    const report = buildRunReport(result, 'the simulator', [], ['touchstone']);
    for (const isVerbose of [false, true]) renderTerminalReport(report, result.log, { ...PLAIN_LAYOUT, isVerbose });
    runToJson(report);
    if (result.broken !== undefined) return [result.broken];
    if (unreadablePublicationsOf(result.log!).length === 0 && !findIncompleteReply(result.log!)) return [];
    return violatedRules(result.checks).filter((rule) => !rule.startsWith('protocol/'));
  } catch (error) {
    return [
      String((error as Error).stack)
        .split('\n', 3)
        .join(''),
    ];
  }
}

type Fields = Record<string, unknown>;
type Rewrite = (subject: string, fields: Fields) => Fields;

function pathsOf(value: unknown): string[][] {
  if (typeof value !== 'object' || value === null) return [];
  const entries = Object.entries(value).filter(([, inner]) => inner !== undefined);
  return entries
    .slice(0, Array.isArray(value) ? 2 : undefined)
    .flatMap(([key, inner]) => [[key], ...pathsOf(inner).map((path) => [key, ...path])]);
}

function editAt(value: unknown, [key, ...rest]: readonly string[], edit: (value: unknown) => unknown): unknown {
  if (key === undefined) return edit(value);
  if (typeof value !== 'object' || value === null || (value as Fields)[key] === undefined) return value;
  const edited = Object.entries({ ...value, [key]: editAt((value as Fields)[key], rest, edit) });
  const kept = edited.filter(([, inner]) => inner !== undefined);
  return Array.isArray(value) ? kept.map(([, inner]) => inner) : Object.fromEntries(kept);
}

function simulateEdited(name: string, seed: number, rewrite: Rewrite): RunResult {
  const text = `scenario: malformed\nsystem: ${name}\nseed: ${seed}\n${MALFORMED_SCENARIOS[name]}`;
  const scenario = parseScenario(text, 'malformed.yaml', SCENARIO_CONTEXT);
  const system = SYSTEMS[name];
  const { program } = system;
  system.program = withRewrite(program!, rewrite);
  try {
    return runInSimulation(scenario);
  } finally {
    system.program = program;
  }
}

/** The harness and the clients see what `rewrite` returns. Nodes get the original, so the bank itself stays correct. */
function withRewrite(program: NodeProgram<Fields>, rewrite: Rewrite): NodeProgram<Fields> {
  const originals = new Map<string, string>();
  return (node, config) => {
    const send: NodeContext['send'] = (dest, body) => {
      const msgId = node.send(dest, rewrite(body.type, body) as Body);
      originals.set(`${node.id} ${msgId}`, JSON.stringify({ ...body, msg_id: msgId }));
      return msgId;
    };
    const handlers = program(
      {
        ...node,
        send,
        reply: ({ src, body }, reply) => void send(src, { ...reply, in_reply_to: body.msg_id } as Body),
        record: (kind, fields = {}) => node.record(kind, rewrite(kind, fields)),
      },
      config,
    );
    for (const [type, handle] of Object.entries(handlers))
      handlers[type] = (message) => {
        const original = originals.get(`${message.src} ${message.body.msg_id}`);
        handle(original === undefined ? message : Object.assign(message, { body: JSON.parse(original) }));
      };
    return handlers;
  };
}
