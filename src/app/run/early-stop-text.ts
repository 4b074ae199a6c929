import { basename } from 'node:path';
import { escapeTerminal } from '../../report/escape.js';
import type { Divergence } from '../../run/divergence.js';
import type { EarlyStop } from '../../run/early-stop.js';
import { launcherOf } from '../../run/launcher.js';
import type { Scenario } from '../../scenario/scenario.js';

/** Describes in one clause why no more seeds were run. */
export function describeEarlyStop(stop: EarlyStop | { seed: number; reason: 'failure' }): string {
  if (stop.reason === 'failure') return `seed ${stop.seed} failed`;
  if (stop.reason === 'hang') return `a program hung on seed ${stop.seed}`;
  if (stop.reason === 'not-simulable') return `a program could not be simulated on seed ${stop.seed}`;
  const { row, node = 'the run' } = stop.divergence;
  const where = row < 0 ? 'in the header of the history' : `at event #${row}`;
  return `${node} is not deterministic: two runs of seed ${stop.seed} differ ${where}`;
}

/** Formats the first event that differs between two runs of one seed, and the usual causes in the user's language. */
export function formatDivergence(scenario: Scenario, divergence: Divergence): string[] {
  const headline = describeEarlyStop({ seed: divergence.seed, reason: 'nondeterministic', divergence });
  const [first, second] = excerptDifference(divergence.first, divergence.second);
  const { details, causes, advice } = launcherOf(scenario).explainDivergence(scenario, divergence);
  return [
    `${escapeTerminal(`${scenario.name}: ${headline}`)}.`,
    `  first run   ${first}`,
    `  second run  ${second}`,
    ...details.map((line) => `  ${line}`),
    '  A seed cannot reproduce a failure until this is fixed. The usual causes are:',
    ...(listSystemFileCauses(scenario, divergence) ?? causes).map((cause) => `  - ${cause}`),
    `  ${advice}`,
  ];
}

function listSystemFileCauses(scenario: Scenario, { first, second }: Divergence): string[] | undefined {
  const { file = '' } = scenario.definition;
  // Arguments and results come from the functions of a JavaScript system file.
  const isClientEvent = [first, second].every((line) => line?.includes('"v":"client"'));
  if (!isClientEvent || !/\.[cm]?[jt]s$/.test(file)) return undefined;
  return [
    `Math.random(), Date or a global variable in a function of ${escapeTerminal(basename(file))}`,
    'randomness that does not come from the arguments of that function, such as int, oneOf, random and unique',
  ];
}

const MAX_EXCERPT_LENGTH = 300;

/** Shortens two history lines to the part in which they start to differ. An absent line is the end of its run. */
export function excerptDifference(first: string | undefined, second: string | undefined): [string, string] {
  let equal = 0;
  while (first !== undefined && equal < first.length && first[equal] === second?.[equal]) equal++;
  const start = equal < MAX_EXCERPT_LENGTH - 40 ? 0 : equal - MAX_EXCERPT_LENGTH / 2;
  const excerpt = (line: string | undefined): string => {
    if (line === undefined) return '(the run had ended)';
    const end = start + MAX_EXCERPT_LENGTH;
    return escapeTerminal(`${start > 0 ? '…' : ''}${line.slice(start, end)}${line.length > end ? '…' : ''}`);
  };
  return [excerpt(first), excerpt(second)];
}
