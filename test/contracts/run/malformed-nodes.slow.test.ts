import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SYSTEMS } from '../../../src/banks/registry.js';
import { SCENARIO_CONTEXT } from '../../../src/run/open-scenario.js';
import { runScenario } from '../../../src/run/run.js';
import { parseScenario } from '../../../src/scenario/parse.js';
import type { SingleRequestOperation } from '../../../src/system/clients/operation.js';
import { findMalformationProblems, formatMalformation, listMalformations } from '../../support/run/malformed-nodes.js';

/** A sample of the `malformed-nodes` campaign. */
const SAMPLE: Record<string, string[]> = {
  'mutex-ledger': ['transfer_ok.legs.1 is null', 'transfer_ok.legs.0.version is removed', 'dump_ok.accounts.0 is null'],
  'snapshot-bank': ['send_ok.version is of another type', 'dump_ok.more is removed'],
  'branch-bank': ['dump_ok.accounts is an empty object'],
  'paxos-bank': [
    'transfer_ok.legs.1 is null',
    'transfer_ok.legs.1 is removed',
    'transfer_ok.legs is removed',
    'dump_ok.accounts.0.account is of another type',
    'transfer_ok.legs.0.version is of another type',
  ],
  'shard-bank': ['2PC-PREPARED.leg is removed', '2PC-PREPARED.leg.version is null'],
};

test.each(Object.entries(SAMPLE))('a malformed field in %s causes no error and no accusation', (system, names) => {
  const chosen = listMalformations(system, 1).filter((one) => names.includes(formatMalformation(one)));
  const problems = chosen.map((one) => [formatMalformation(one), findMalformationProblems(system, 1, one)]);
  expect(Object.fromEntries(problems)).toEqual(Object.fromEntries(names.map((name) => [name, []])));
});

test('an internal error during a run on a broker rejects that run instead of ending the process', async () => {
  const out = mkdtempSync(join(tmpdir(), 'touchstone-internal-error-'));
  const operation = SYSTEMS['mutex-ledger'].operations.balance as SingleRequestOperation;
  const { outcome } = operation;
  operation.outcome = () => {
    throw new Error('planted');
  };
  try {
    const text = 'scenario: s\nsystem: mutex-ledger\nnodes: {count: 2}\nsteps: [{client: c1, at: n1, do: balance}]';
    const scenario = parseScenario(text, 's.yaml', SCENARIO_CONTEXT);
    await expect(runScenario(scenario, { host: { kind: 'nats', broker: 'embedded' }, out })).rejects.toThrow('planted');
  } finally {
    operation.outcome = outcome;
    rmSync(out, { recursive: true, force: true });
  }
});
