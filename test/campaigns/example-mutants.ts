import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { BANK_SYSTEMS } from '../../src/banks/registry.js';
import { createSeedTally } from '../../src/features/search/explore/tally.js';
import { traitsOf } from '../../src/history/traits.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { applyMutation, findMutationSites, type MutationSite } from '../support/mutation-sites.js';
import type { Campaign } from './campaign.js';
import { ACCEPTED_SURVIVORS } from './example-survivors.js';
import { inTempDir } from './temp-dir.js';

/** `name` has no line number, so that an accepted survivor keeps it while other lines change. */
interface ExampleMutant extends MutationSite {
  file: string;
  name: string;
}

const ACCEPTED = 'an accepted survivor';
const UNEXPECTED = 'a survivor without a reason, or a mutant without a verdict';
const TIME_LIMIT_MS = 600_000;

/** A run is one mutant, and it passes if `conform` objects. The first seed chooses the sample, which more seeds extend. */
export const exampleMutantsCampaign: Campaign = {
  description: "conform's scenarios notice small changes to the JavaScript example nodes",
  seeds: 25,
  shortCase: { test: 'test/contracts/snapshot-bank/requirements.slow.test.ts' },
  cases: () => Object.keys(BANK_SYSTEMS),
  // A survivor of a sharded bank costs ten times as much as that of another.
  seedsFor: (bank, seeds) => (BANK_SYSTEMS[bank].groups === undefined ? seeds : Math.ceil(seeds / 4)),
  async runRange(bank, seed, count) {
    const sources = readSources(`${bank}/javascript/node.mjs`);
    const rankOf = ({ name }: ExampleMutant) =>
      createHash('sha256').update(`${seed} ${name}`).digest().readUIntBE(0, 6);
    const sample = listMutants(sources)
      .sort((a, b) => rankOf(a) - rankOf(b))
      .slice(0, count);
    const tally = { ...createSeedTally(), runs: sample.length };
    for (const mutant of sample) {
      const result = await inTempDir((folder) => runConform(bank, sources, mutant, folder));
      if (result === 'noticed') tally.pass++;
      else {
        const rule = result === 'passed' && mutant.name in ACCEPTED_SURVIVORS ? ACCEPTED : UNEXPECTED;
        const { runs = 0, summary = '' } = tally.rules[rule] ?? {};
        tally.rules[rule] = { runs: runs + 1, seeds: [seed], summary: `${summary}\n${result}: ${mutant.name}` };
      }
    }
    return tally;
  },
  toleratedRules: () => [ACCEPTED],
  findProblems: (_bank, { rules }) => rules[UNEXPECTED]?.summary.trim().split('\n') ?? [],
};

export function listExampleMutantNames(bank: string): string[] {
  return listMutants(readSources(`${bank}/javascript/node.mjs`)).map(({ name }) => name);
}

/** Returns a module and those that it imports, by their paths below `examples/`. */
function readSources(file: string): [file: string, text: string][] {
  const text = readFileSync(join(PACKAGE_ROOT, 'examples', file), 'utf8');
  const imported = [...text.matchAll(/from '(\.[^']+)'/g)].flatMap(([, path]) =>
    readSources(join(dirname(file), path)),
  );
  return [...new Map([[file, text], ...imported])];
}

/** The connection module is no part of a node's own code. */
function listMutants(sources: readonly [string, string][]): ExampleMutant[] {
  const oneLine = (code: string) => code.replace(/\s+/g, ' ').trim();
  return sources.flatMap(([file, text]) =>
    (file === 'link.mjs' ? [] : findMutationSites(text, 'javascript')).map((site) => {
      const before = oneLine(text.slice(Math.max(0, site.start - 200), site.start)).slice(-30);
      return { ...site, file, name: `${file}: ${before} «${oneLine(site.from)}» → «${oneLine(site.to)}»` };
    }),
  );
}

/** A warning, or an undecided suite that says what is missing, also tells the node's author that something is wrong. */
function runConform(bank: string, sources: readonly [string, string][], mutant: ExampleMutant, folder: string): string {
  for (const [file, text] of sources) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), file === mutant.file ? applyMutation(text, mutant) : text);
  }
  symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(folder, 'node_modules'));
  const transport = traitsOf(BANK_SYSTEMS[bank].spec).prescribesProtocol ? 'nats' : 'stdio';
  const program = ['--node', `node ${sources[0][0]}`, '--transport', transport];
  // With --first, there is no generated search.
  const scope = ['--sim', '--seeds', '1', '--first', '999', '--jobs', '1', '--fail-fast', '--no-shrink'];
  const args = [join(PACKAGE_ROOT, 'dist/src/cli/main.js'), 'conform', bank, ...program, ...scope, '--json'];
  const options = { cwd: folder, encoding: 'utf8', timeout: TIME_LIMIT_MS, maxBuffer: 2 ** 28 } as const;
  const { status, stdout } = spawnSync(process.execPath, args, options);
  if (status === null || stdout === '') return 'no verdict';
  return status !== 0 || JSON.parse(stdout).conformance.scenarios.warned > 0 ? 'noticed' : 'passed';
}
