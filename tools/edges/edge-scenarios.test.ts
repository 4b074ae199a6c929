import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { BANK_SYSTEMS } from '../../src/banks/registry.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { expectGolden } from '../../test/support/golden.js';
import { BANK_EDGES } from './banks/bank.js';
import { BRANCH_EDGES } from './banks/branch-bank.js';
import { LEDGER_EDGES } from './banks/mutex-ledger.js';
import { PAXOS_EDGES } from './banks/paxos-bank.js';
import { SHARD_EDGES } from './banks/shard-bank.js';
import { SNAPSHOT_EDGES } from './banks/snapshot-bank.js';
import { generateEdgeScenarios } from './edge-scenarios.js';

const PROFILES = [BANK_EDGES, BRANCH_EDGES, LEDGER_EDGES, PAXOS_EDGES, SHARD_EDGES, SNAPSHOT_EDGES];

test.each(Object.keys(BANK_SYSTEMS))('the edge scenarios of %s are up to date', (name) => {
  const folder = join(PACKAGE_ROOT, 'scenarios', name);
  const generated = generateEdgeScenarios(PROFILES.find(({ system }) => system.name === name)!);
  for (const [file, text] of Object.entries(generated)) expectGolden(join(folder, file), text);
  const leftOver = readdirSync(folder).filter((file) => file.includes('-edge-') && !(file in generated));
  expect(leftOver).toEqual([]);
});
