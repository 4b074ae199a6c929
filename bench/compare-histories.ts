/**
 * `npm run compare -- FOLDER` shows that a change leaves every run as it was. It simulates this checkout's shipped scenarios here
 * and in another built checkout, and compares the histories byte for byte, and the verdicts. Each checkout derives its own edge
 * scenarios. With `--histories`, both check stored histories instead, with every checker. Only the package's public entry point
 * is used, so the two may have different source layouts.
 */

import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Command } from 'commander';
import { CHECKERS } from '../checkers/registry.js';
import type { check, run } from '../src/api/exports.js';
import { listBundledEdgeNames } from '../src/app/edge-files.js';
import { PACKAGE_ROOT } from '../src/support/package-root.js';
import { parseIntegerOption } from '../test/campaigns/integer-option.js';
import { formatStoredVerdicts, listCheckOptions, listStoredHistories } from './compare-stored.js';

interface Library {
  run: typeof run;
  check: typeof check;
}

interface Options {
  only?: string[];
  every: number;
  seed?: number;
  histories?: string;
}

/** Each part is a list of lines. A scenario that cannot be simulated as it is, or an unreadable history, has only an `error`. */
type Outcome = Record<'error' | 'history' | 'verdict', string[]>;

const QUOTED_LENGTH = 200;

async function importLibrary(checkout: string): Promise<Library> {
  const { exports } = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8'));
  return await import(pathToFileURL(resolve(checkout, exports['.'].import.default)).href);
}

async function simulate({ run }: Library, file: string, seed: number | undefined): Promise<Outcome> {
  const out = mkdtempSync(join(tmpdir(), 'compare-histories-'));
  try {
    const { verdict, asExpected, notes, checks } = await run(file, { sim: true, out, seed });
    const [history] = globSync('**/history.jsonl', { cwd: out });
    return {
      error: [],
      history: readFileSync(join(out, history), 'utf8').split('\n'),
      verdict: [{ verdict, asExpected }, notes, ...checks].map((part) => JSON.stringify(part)),
    };
  } catch (error) {
    return { error: [String(error)], history: [], verdict: [] };
  } finally {
    rmSync(out, { recursive: true });
  }
}

function checkStored({ check }: Library, file: string): Outcome {
  const calls = listCheckOptions(file, Object.keys(CHECKERS));
  try {
    return { error: [], history: [], verdict: calls.flatMap((options) => formatStoredVerdicts(check, file, options)) };
  } catch (error) {
    return { error: [String(error)], history: [], verdict: [] };
  }
}

/** Quotes both outcomes from shortly before their first difference. Returns undefined if they are equal. */
function describeDifference(here: Outcome, there: Outcome): string | undefined {
  for (const part of ['error', 'history', 'verdict'] as const)
    for (let index = 0; index < Math.max(here[part].length, there[part].length); index++) {
      const [ours, theirs] = [here, there].map((outcome) => outcome[part][index] ?? '(nothing)');
      if (ours === theirs) continue;
      let column = 0;
      while (ours[column] === theirs[column]) column++;
      const start = Math.max(0, column - QUOTED_LENGTH / 2);
      const quote = (line: string) => line.slice(start, start + QUOTED_LENGTH);
      return `line ${index + 1} of the ${part} differs\n  here:  ${quote(ours)}\n  there: ${quote(theirs)}`;
    }
  return undefined;
}

function listScenarios(): string[] {
  return [...globSync('scenarios/**/*.yaml', { cwd: PACKAGE_ROOT }), ...listBundledEdgeNames()];
}

async function compareHistories(other: string, { only, every, seed, histories }: Options): Promise<void> {
  const libraryHere = await importLibrary(PACKAGE_ROOT);
  const libraryThere = await importLibrary(other);
  const outcomeOf = (library: Library, file: string) =>
    histories === undefined
      ? simulate(library, file.endsWith('.yaml') ? join(PACKAGE_ROOT, file) : file, seed)
      : checkStored(library, join(histories, file));
  const files = (histories === undefined ? listScenarios() : listStoredHistories(histories))
    .filter((file) => only?.some((word) => file.includes(word)) ?? true)
    .sort()
    .filter((_, index) => index % every === 0);
  const counts = { identical: 0, different: 0, skipped: 0 };
  for (const file of files) {
    const here = await outcomeOf(libraryHere, file);
    const there = await outcomeOf(libraryThere, file);
    const difference = describeDifference(here, there);
    // The text of a refusal may name the checkout's own folder.
    if (here.error.length > 0 && there.error.length > 0) counts.skipped++;
    else if (difference === undefined) counts.identical++;
    else {
      counts.different++;
      console.log(`${file}: ${difference}`);
    }
  }
  const refusal = histories === undefined ? 'they need a node or a broker' : 'they cannot be read or checked';
  console.log(
    `${counts.identical} identical, ${counts.different} different, ${counts.skipped} refused by both (${refusal})`,
  );
  if (counts.different > 0 || counts.identical === 0) process.exitCode = 1;
}

await new Command('npm run compare --')
  .argument('<folder>', 'another checkout, which must be built')
  .option('--histories <folder>', 'check the histories in this folder with every checker, and simulate nothing')
  .option('--only <words...>', 'select the files whose path contains one of these words')
  .option('--every <n>', 'take only every nth file', parseIntegerOption, 1)
  .option('--seed <n>', "replace each scenario's seed", parseIntegerOption)
  .action(compareHistories)
  .parseAsync();
