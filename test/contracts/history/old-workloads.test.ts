import { join } from 'node:path';
import { violatedRules } from '../../../checkers/verdict/expected-verdict.js';
import { runCheckers } from '../../../checkers/verdict/run-checkers.js';
import { SYSTEMS } from '../../../src/banks/registry.js';
import { readHistoryFile } from '../../../src/history/io/read.js';
import { parseRecordedScenario } from '../../../src/run/open-scenario.js';
import { checkInSimulation } from '../../../src/run/simulate-in-memory.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import type { System } from '../../../src/system/system.js';
import { correctNodeOf } from '../../support/saboteurs/correct-nodes.js';

// Earlier releases wrote these histories. The first four have paced workloads, and no `workloadRevision`. The banks have
// torn writes, a restart during a pause, a clock that goes back, and delays.

test.each([
  ['lin-kv', 1],
  ['txn-list-append', 1],
  ['unique-ids', 1],
  ['mutex-ledger', 1],
  ['paxos-bank', 2],
  ['paxos-bank', 3],
  ['paxos-bank', 4],
])('a history of %s from revision %i has no violation, and neither has a new run of its scenario', (name, revision) => {
  const file = join(
    PACKAGE_ROOT,
    `test/contracts/history/testdata/old-workloads/revision-${revision}-${name}.jsonl.gz`,
  );
  const history = readHistoryFile(file);
  expect(violatedRules(runCheckers(history, history.header.checks))).toEqual([]);
  const system = { ...SYSTEMS[name]!, program: correctNodeOf(SYSTEMS[name]!) } as System;
  const { checks, broken } = checkInSimulation(parseRecordedScenario(history, file, system));
  expect([violatedRules(checks), broken]).toEqual([[], undefined]);
});
