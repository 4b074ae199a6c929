import { parseFindingId, ruleOfFinding } from '../../../../checkers/base/finding-id.js';
import { asPathArgument, formatCommandLine } from '../../../app/options/command-line.js';
import { optionSpecOf, PROGRAM_OPTIONS, VERDICT_OPTIONS } from '../../../app/options/option-table.js';
import type { OptionFlags } from '../../../app/options/run-request.js';
import { formatOptions } from '../../../app/options/run-request.js';
import { escapeTerminal } from '../../../report/escape.js';
import { type ExplanationStep, isExplainedByTraffic } from '../../../report/explanation/step.js';
import { formatNodeStates } from '../../../report/node-states.js';
import { formatFailureScreen } from '../../../report/terminal/failure-screen.js';
import { type TextLayout, wrapText } from '../../../report/terminal/layout.js';
import { formatScenarioYaml } from '../../../scenario/yaml/writer.js';
import { pluralize } from '../../../support/text/pluralize.js';
import { hasNativeNodes } from '../../simulators/native/native-nodes.js';
import type { ShrunkFile } from '../shrink/scenario-file.js';
import { explainShrunkScenario, formatShrunkCause, nodeStatesOfShrunk } from './shrunk-cause.js';

/** The steps and faults of a shrunk scenario are printed if they fit into this many lines. */
const MAX_PRINTED_LINES = { verbose: 14, screen: 10 };

/** Formats the result of shrinking: the size, the steps and faults, the cause, and the command that runs the file. */
export function formatShrunkFile(
  file: ShrunkFile,
  flags: OptionFlags,
  program: readonly string[],
  layout: TextLayout,
): string {
  if ('problem' in file) return `${escapeTerminal(`${file.rule} was not shrunk: ${file.problem}`)}\n`;
  const cause = explainShrunkScenario(file.shrunk);
  const head = [...formatShrunkParts(file, layout, cause.steps), ...wrapText('  ', 2, file.shrunk.summary, layout)];
  const rerun = `rerun    ${formatRerun(file.path, flags, program)}`;
  const states = formatNodeStates(nodeStatesOfShrunk(file.shrunk), layout);
  if (layout.isVerbose !== true)
    return formatFailureScreen({ head, steps: cause.steps, tail: [...states, rerun] }, layout);
  return [
    ...head,
    ...formatShrunkCause(cause, layout),
    ...states,
    `  file     ${escapeTerminal(file.path)}`,
    `  ${rerun}`,
    '',
  ].join('\n');
}

/** Formats the size of a shrunk scenario, and its steps, faults and stalls. */
export function formatShrunkParts(
  file: Extract<ShrunkFile, { path: string }>,
  layout: TextLayout,
  explanation: readonly ExplanationStep[],
): string[] {
  const { isVerbose } = layout;
  const { originalOperations, operations, faults, runs, timedOut, document, input } = file.shrunk;
  const size = `${pluralize(operations, 'operation')} and ${pluralize(faults, 'fault')}`;
  const change = document.program
    ? describeKeptStalls(document.stalls)
    : operations < originalOperations
      ? `from ${pluralize(originalOperations, 'operation')} to ${size}`
      : `no operation removed; it has ${size}`;
  const hasThreads = document.simulator === 'native' || hasNativeNodes(file.shrunk.evidence.scenario);
  // The faults are the first to go, because the explanation has them too.
  const yaml = [['steps', 'faults'], ['steps']]
    .map((keys) => Object.fromEntries(Object.entries(document).filter(([key]) => keys.includes(key))))
    .map((parts) => formatScenarioYaml(parts, []).split('\n').filter(Boolean))
    .find((lines) => lines.length <= MAX_PRINTED_LINES[isVerbose ? 'verbose' : 'screen']);
  const effort = ` in ${pluralize(runs, 'run')}${'interrupted' in file ? '' : '; reproduced twice'}`;
  return [
    // The summary names an invariant.
    `shrunk   ${escapeTerminal(ruleOfFinding(file.rule))}: ${change}${isVerbose ? effort : ''}`,
    // With one operation and no fault, there is nothing left to remove.
    ...(timedOut && (operations + faults > 1 || document.stalls === 'random' || input !== undefined)
      ? ['  Time ran out, so this is the smallest scenario so far. Raise --shrink-timeout for a smaller one.']
      : []),
    ...(input === undefined ? [] : wrapText('  input    ', 11, input.trimEnd().split('\n').join('; '), layout)),
    // Exchanges need the room, and they show the same operations and faults.
    ...(isVerbose || !isExplainedByTraffic(explanation) ? (yaml ?? []) : []).map(
      (line) => `    ${escapeTerminal(line)}`,
    ),
    ...(Array.isArray(document.stalls) ? document.stalls.map((stall) => formatListedStall(stall, hasThreads)) : []),
  ];
}

function describeKeptStalls(stalls: unknown): string {
  if (Array.isArray(stalls)) return `to ${pluralize(stalls.length, 'stall')}`;
  return stalls === 'off' ? 'it needs no stall' : 'it needs many stalls, which stay random';
}

function formatListedStall({ node, at, for: length }: Record<string, string | undefined>, isThread: boolean): string {
  return `  stall    ${escapeTerminal(`a ${isThread ? 'thread' : 'goroutine'} of ${node ?? 'any node'} stalls at ${at} for ${length}`)}`;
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
    kept: file.kept,
    cause,
    nodeStates: nodeStatesOfShrunk(file.shrunk),
    again: formatRerun(path, flags, program),
  };
}

export function formatRerun(path: string, flags: OptionFlags, program: readonly string[]): string {
  return formatCommandLine(program, shrunkRunArguments(path, flags));
}

/** Returns the arguments of the command that runs a shrunk scenario. */
export function shrunkRunArguments(path: string, flags: OptionFlags): string[] {
  // After --mix, only the file knows which of its nodes is the user's, because shrinking renames nodes.
  const programs = flags.mix === true ? (['client'] as const) : PROGRAM_OPTIONS;
  const requirements = VERDICT_OPTIONS.filter((name) => !optionSpecOf(name).needsWholeWorkload);
  return ['run', asPathArgument(path), ...formatOptions(flags, [...programs, ...requirements])];
}
