import type { History } from '../../../src/history/history.js';
import { parseHistory } from '../../../src/history/io/read.js';
import { memorySink } from '../../../src/history/io/recorder/sinks.js';
import type { NodeProgram } from '../../../src/hosts/node-api/program.js';
import { createSimulator } from '../../../src/hosts/sim/simulator.js';
import { createScenarioDriver } from '../../../src/run/drivers/scenario-driver.js';
import { createRunHeader } from '../../../src/run/header.js';
import { sinkRecorderFactory } from '../../../src/run/recording.js';
import { superviseNodes } from '../../../src/run/runner/participants.js';
import { createRunner } from '../../../src/run/runner/runner.js';
import { parseScenario } from '../../../src/scenario/parse.js';
import type { Scenario } from '../../../src/scenario/scenario.js';
import type { System } from '../../../src/system/system.js';

/**
 * A test system for the simulated disk: one node that stores entries in a log and is crashed repeatedly while clients
 * write. The first kind is correct, and the other two have a durability bug.
 */
export type VaultKind = 'syncs-first' | 'answers-first' | 'keeps-torn-tail';

/** What happened to the acknowledged writes of a run. */
export interface VaultOutcome {
  acknowledged: number;
  /** Writes that were acknowledged but are missing from the final read. */
  lost: string[];
  crashes: number;
  history: History;
}

const SCENARIO = `scenario: vault crashes repeatedly
system: vault
host: sim
nodes: {count: 1}
workload: {clients: 2, operations: 8, think: {uniform: [0ms, 2ms]}}
faults:
  - {random: {every: {uniform: [2ms, 20ms]}, of: {crash: 1}, for: 1ms}}
limits: {timeout: 20ms, quiet: 10ms, settle: 1s}
`;

/** Simulates a vault, and compares its acknowledged writes with its final contents. */
export function runVault(kind: VaultKind, seed: number): VaultOutcome {
  const scenario = { ...vaultScenario(), seed };
  const sink = memorySink();
  const header = createRunHeader(scenario, VAULT, { run: `sim-${seed}`, host: 'sim', identities: 'enforced' });
  const runner = createRunner({
    scenario,
    system: VAULT,
    header,
    driver: createScenarioDriver(scenario),
    recorder: sinkRecorderFactory(sink, header),
  });
  const programs = { n1: vaultProgram(kind) as NodeProgram<never> };
  const simulator = createSimulator({ seed, programs, inbox: scenario.network.inbox }, runner.listener);
  runner.start(simulator, superviseNodes);
  simulator.run(runner.finished);
  return summarize(parseHistory(sink.bytes(), 'vault'));
}

let parsed: Scenario | undefined;

function vaultScenario(): Scenario {
  const checkers = { none: { rules: { none: {} } } };
  return (parsed ??= parseScenario(SCENARIO, 'vault.yaml', { checkers, systems: { vault: VAULT } }));
}

function summarize(history: History): VaultOutcome {
  const acknowledged: string[] = [];
  let stored: Set<string> | undefined;
  let crashes = 0;
  for (let row = 0; row < history.length; row++) {
    const { v, k } = history.kinds[history.kind[row]!]!;
    if (v === 'run' && k === 'crash') crashes++;
    if (v !== 'client' || k !== 'ok') continue;
    const { result, accounts } = history.body(row) as { result?: string; accounts?: { account: string }[] };
    if (result === 'applied') acknowledged.push(history.txName(history.tx[history.ref[row]!]!));
    if (accounts !== undefined) stored = new Set(accounts.map(({ account }) => account));
  }
  if (stored === undefined) throw new Error('the history has no final read of the vault');
  return { acknowledged: acknowledged.length, lost: acknowledged.filter((tx) => !stored.has(tx)), crashes, history };
}

const VAULT: System = {
  name: 'vault',
  says: 'stores entries durably',
  spec: {
    name: 'vault',
    observation: 'chain',
    messages: {},
    events: {},
    background: [],
    tolerates: { loss: false, duplication: false, reordering: false, crashes: true },
    checks: [],
  },
  configSchema: { type: 'object', additionalProperties: false },
  configure: () => ({}),
  accounts: () => ({}),
  program: vaultProgram('syncs-first'),
  mutants: {
    'answers-first': {
      program: vaultProgram('answers-first'),
      bug: 'acknowledges a write before it is synced',
      kills: [],
    },
    'keeps-torn-tail': {
      program: vaultProgram('keeps-torn-tail'),
      bug: 'appends after a torn record, where recovery never reads',
      kills: [],
    },
  },
  operations: {
    put: {
      says: 'stores an entry',
      arguments: { type: 'object', additionalProperties: false },
      draw: () => ({}),
      request: (_args, tx) => ({ type: 'put', tx }),
      outcome: ({ type }) => (type === 'put_ok' ? { result: { result: 'applied' } } : undefined),
    },
  },
};

function vaultProgram(kind: VaultKind): NodeProgram<Record<string, unknown>> {
  return (node) => {
    const { entries, length } = decodeLog(node.disk.contents());
    if (kind !== 'keeps-torn-tail') node.disk.truncate(length);
    return {
      put(message) {
        const { tx } = message.body as unknown as { tx: string };
        entries.add(tx);
        node.disk.append(encodeRecord(tx));
        if (kind === 'answers-first') {
          node.reply(message, { type: 'put_ok' });
          node.disk.sync(() => {});
        } else {
          node.disk.sync((error) => {
            if (error === undefined) node.reply(message, { type: 'put_ok' });
          });
        }
      },
      dump(message) {
        const accounts = [...entries].sort().map((account) => ({ account, version: 1, balance: 0 }));
        node.reply(message, { type: 'dump_ok', accounts, more: false });
      },
      outcome(message) {
        const { tx } = message.body as unknown as { tx: string };
        node.reply(message, { type: 'outcome_ok', tx, outcome: entries.has(tx) ? 'applied' : 'unknown' });
      },
    };
  };
}

/** Encodes a log record as length, bytes and checksum, so that a torn record can be detected. */
function encodeRecord(tx: string): Uint8Array {
  const text = Buffer.from(tx);
  return Uint8Array.of(text.length, ...text, checksum(text));
}

/** Decodes the records before the first torn one. `length` is the size of that valid prefix. */
function decodeLog(log: Uint8Array): { entries: Set<string>; length: number } {
  const entries = new Set<string>();
  let at = 0;
  while (at < log.length) {
    const text = log.subarray(at + 1, at + 1 + log[at]!);
    const end = at + 1 + log[at]!;
    if (end >= log.length || log[end] !== checksum(text)) break;
    entries.add(Buffer.from(text).toString());
    at = end + 1;
  }
  return { entries, length: at };
}

function checksum(bytes: Uint8Array): number {
  return bytes.reduce((total, byte) => (total * 31 + byte) & 255, 7);
}
