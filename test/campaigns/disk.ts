import { createSeedTally } from '../../src/features/search/explore/tally.js';
import { findModelMismatch } from '../support/disk/disk-model.js';
import { findLostSave, type SaveStyle } from '../support/disk/save-by-rename.js';
import { runVault, type VaultKind } from '../support/run/vault.js';
import type { Campaign } from './campaign.js';

const FAILED = 'disk/failed';
/** An unsafe node must lose data within this many seeds. */
const MAX_SEEDS_TO_FIND = 1000;

/** Runs one seed, and describes what went wrong. */
type Trial = (seed: number) => string | undefined;

const vault = (kind: VaultKind): [string, Trial] => [
  kind,
  (seed) => {
    const { lost, acknowledged } = runVault(kind, seed);
    return lost.length === 0 ? undefined : `${lost.length} of ${acknowledged} acknowledged writes were lost`;
  },
];
const saving = (style: SaveStyle): [string, Trial] => [style, (seed) => findLostSave(style, seed)];

const SAFE = new Map([vault('syncs-first'), saving('renames'), ['model', findModelMismatch]]);
const UNSAFE = new Map([
  vault('answers-first'),
  vault('keeps-torn-tail'),
  saving('renames-without-file-sync'),
  saving('renames-without-folder-sync'),
]);

/**
 * Repeatedly crashes a node on a simulated disk. A node that omits a sync must lose acknowledged data, and so must one
 * that appends after a torn tail of its log. A node that does neither must never lose any. The case `model` compares
 * random file system calls with a simple model.
 */
export const diskCampaign: Campaign = {
  description: `a missing sync loses data within ${MAX_SEEDS_TO_FIND} seeds, and a node that syncs first loses none in 100,000`,
  seeds: 100_000,
  shortCase: { name: 'renames-without-file-sync', seeds: 200 },
  cases: () => [...SAFE.keys(), ...UNSAFE.keys()],
  runSeed: (name) => (seed) => {
    const summary = (SAFE.get(name) ?? UNSAFE.get(name)!)(seed);
    const tally = createSeedTally();
    tally.runs = 1;
    if (summary === undefined) tally.pass = 1;
    else {
      tally.rules[FAILED] = { runs: 1, seeds: [seed], summary };
      tally.firstNonPass = { seed, because: summary };
    }
    return tally;
  },
  isDone: (name, { rules, runs }) => UNSAFE.has(name) && (rules[FAILED] !== undefined || runs >= MAX_SEEDS_TO_FIND),
  findProblems(name, { rules, runs }) {
    const found = rules[FAILED];
    if (SAFE.has(name)) return found === undefined ? [] : [`${name}: seed ${found.seeds[0]}: ${found.summary}`];
    return found === undefined ? [`${name}: no data was lost in ${runs} seeds`] : [];
  },
};
