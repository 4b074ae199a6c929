import { parseFindingId, ruleOfFinding } from '../../../checkers/core/finding-id.js';
import type { ShrunkFile } from '../../engine/explore/shrink/scenario-file.js';
import { formatScenarioYaml } from '../../engine/explore/shrink/yaml-writer.js';
import { escapeTerminal } from '../../report/escape.js';
import { PLAIN_LAYOUT, wrapText } from '../../report/terminal/layout.js';
import { pluralize } from '../../support/pluralize.js';
import { asPathArgument, formatCommandLine } from '../options/command-line.js';
import { optionSpecOf, PROGRAM_OPTIONS, VERDICT_OPTIONS } from '../options/option-table.js';
import type { OptionFlags } from '../options/run-request.js';
import { formatOptions } from '../options/run-request.js';
import { explainShrunkScenario, formatShrunkCause } from './shrunk-cause.js';

/** The steps and faults of a shrunk scenario are printed if they fit into this many lines. */
const MAX_PRINTED_LINES = 14;

/** Formats the result of shrinking: the size, the steps and faults, the file, and the command that runs it. */
export function formatShrunkFile(file: ShrunkFile, flags: OptionFlags, program: readonly string[]): string {
  const rule = escapeTerminal(file.rule);
  if ('problem' in file) return `${rule} was not shrunk: ${escapeTerminal(file.problem)}\n`;
  const { originalOperations, operations, faults, runs, timedOut, document, summary } = file.shrunk;
  const size = `${pluralize(operations, 'operation')} and ${pluralize(faults, 'fault')}`;
  const essence = Object.entries(document).filter(([key]) => ['steps', 'faults'].includes(key));
  const yaml = formatScenarioYaml(Object.fromEntries(essence), []).split('\n').slice(0, -1);
  return [
    // The summary below names an invariant.
    `shrunk   ${ruleOfFinding(rule)}: from ${pluralize(originalOperations, 'operation')} to ${size} in ${pluralize(runs, 'run')}; reproduced twice`,
    // With one operation and no fault, there is nothing left to remove.
    ...(timedOut && operations + faults > 1
      ? ['  Time ran out, so this is the smallest scenario so far. Raise --shrink-timeout for a smaller one.']
      : []),
    ...(yaml.length > MAX_PRINTED_LINES || essence.length === 0 ? [] : yaml.map((line) => `    ${line}`)),
    ...(Array.isArray(document.stalls) ? document.stalls.map(formatListedStall) : []),
    ...wrapText('  ', 2, summary, PLAIN_LAYOUT),
    ...formatShrunkCause(explainShrunkScenario(file.shrunk), PLAIN_LAYOUT),
    `  file     ${escapeTerminal(file.path)}`,
    `  rerun    ${formatRerun(file.path, flags, program)}`,
    '',
  ].join('\n');
}

function formatListedStall({ node, at, for: length }: Record<string, string | undefined>): string {
  return `  stall    ${escapeTerminal(`a goroutine of ${node ?? 'any node'} stalls at ${at} for ${length}`)}`;
}

/** Returns an element of `shrunk` in the `--json` document. */
export function shrunkFileToJson(file: ShrunkFile, flags: OptionFlags, program: readonly string[]): object {
  if ('problem' in file) return { ...file, ...parseFindingId(file.rule) };
  const { rule, path } = file;
  const { operations, faults, runs, summary, timedOut } = file.shrunk;
  const cause = explainShrunkScenario(file.shrunk);
  return {
    ...parseFindingId(rule),
    path,
    operations,
    faults,
    runs,
    summary,
    timedOut,
    cause,
    again: formatRerun(path, flags, program),
  };
}

function formatRerun(path: string, flags: OptionFlags, program: readonly string[]): string {
  // After --mix, only the file knows which of its nodes is the user's, because shrinking renames nodes.
  const programs = flags.mix === true ? (['client'] as const) : PROGRAM_OPTIONS;
  const requirements = VERDICT_OPTIONS.filter((name) => !optionSpecOf(name).needsWholeWorkload);
  return formatCommandLine(program, [
    'run',
    asPathArgument(path),
    ...formatOptions(flags, [...programs, ...requirements]),
  ]);
}
