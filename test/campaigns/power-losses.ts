import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { tallyRun } from '../../src/features/search/explore/tally.js';
import { openScenario } from '../../src/run/open-scenario.js';
import { checkInSimulation } from '../../src/run/simulate-in-memory.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { guardFolder } from '../../src/support/processes/process-groups.js';
import {
  buildStore,
  CORRECT_LOGS,
  createPowerLosses,
  type StoreKind,
  writeStoreScenario,
  writeStoreSystem,
} from '../support/disk/stores.js';
import type { Campaign } from './campaign.js';

interface DurableServer {
  /** Returns the system file, after building what it needs in the folder. */
  prepare(folder: string): string;
  /** How many faults a run has, and how long it lasts. */
  count: number;
  seconds: number;
  /** Further keys of the scenario, and further faults. */
  fields?(seed: number): object;
  faults?(seed: number): object[];
}

const store = (kind: StoreKind, style: string): DurableServer => ({
  prepare: (folder) => writeStoreSystem(folder, `${buildStore(folder, kind)} ${style}`),
  count: 16,
  seconds: 3,
});

/** Only these recover from failed syncs, and from a power loss during their first start. */
const log = (style: string): DurableServer => ({
  ...store('logs', style),
  faults: (seed) => [
    { when: { disk: 'sync', startup: true, nth: 1 }, for: '1ms', 'power-loss': 'all' },
    ...(seed % 3 === 0 ? [{ at: '0ms', for: '3s', 'failed-sync': 'all', probability: 0.05 }] : []),
  ],
});

const database = (name: string) => () => join(PACKAGE_ROOT, 'examples', 'databases', name, 'system.yaml');

const SERVERS: Record<string, DurableServer> = {
  ...Object.fromEntries(CORRECT_LOGS.map((style) => [`log ${style}`, log(style)])),
  'sqlite wal': store('sqlite', 'wal'),
  'sqlite journal': store('sqlite', 'delete'),
  bbolt: store('bbolt', '-'),
  etcd: {
    prepare: database('etcd'),
    count: 6,
    seconds: 6,
    fields: (seed) => ({ nodes: { count: seed % 5 === 0 ? 3 : 1 }, config: { snapshotCount: 20 } }),
  },
  postgresql: {
    prepare: database('postgresql'),
    count: 6,
    seconds: 4,
    // By default its recovery syncs each file in turn, which would outlast the time between two faults.
    fields: () => ({ config: { flags: '-c recovery_init_sync_method=syncfs' } }),
  },
};

let folder: string | undefined;
const systems = new Map<string, string>();

export const powerLossesCampaign: Campaign = {
  description: 'correct logs and databases pass short runs with many power losses on the simulated disk',
  seeds: 50,
  shortCase: { name: 'log rename', seeds: 1 },
  cases: () => Object.keys(SERVERS),
  runSeed: (name) => (seed) => {
    const { prepare, count, seconds, fields, faults } = SERVERS[name]!;
    if (folder === undefined) guardFolder((folder = mkdtempSync(join(tmpdir(), 'touchstone-stores-'))));
    const path = writeStoreScenario(
      folder,
      systems.getOrInsertComputed(name, () => prepare(folder!)),
      {
        workload: { clients: 3, think: '20ms', duration: `${seconds}s`, calm: 'all' },
        limits: { timeout: '300ms' },
        faults: [...createPowerLosses(count, seconds, { tears: seed % 2 === 0 }), ...(faults?.(seed) ?? [])],
        ...fields?.(seed),
      },
    );
    const result = checkInSimulation({ ...openScenario(path), seed });
    // A tally keeps only the first few seeds, and each failure must be examined.
    if (result.broken !== undefined || result.verdict.verdict !== 'pass')
      console.error(`${name}, seed ${seed}: ${result.broken ?? result.verdict.because}`);
    return tallyRun(result);
  },
  findProblems: (name, { runs, pass }) =>
    pass === runs ? [] : [`${name}: ${runs - pass} of ${runs} runs did not pass`],
};
