import { UsageError, unknownValueError } from '../../app/usage-error.js';
import {
  applyOutputPatterns,
  type OutputPattern,
  OutputPatternError,
  parseOutputPatterns,
} from '../../assignments/output-patterns.js';
import { SYSTEMS } from '../../engine/catalog/registry.js';
import type { History } from '../../history/history.js';
import {
  setComparedValues,
  setDraftPatterns,
  setImportWarnings,
  setRuledOutVerdicts,
} from '../../history/import/warnings.js';
import { HistoryError } from '../../history/io/errors.js';
import { parseHistory } from '../../history/io/read.js';
import { stripLogPrefixes } from '../../support/plain-text.js';
import { type AssignmentFile, AssignmentInputError, type InputSettings } from '../../systems/api/assignment.js';
import type { System } from '../../systems/api/system.js';
import { formatInputSettings, type InputSettingFlags, parseInputSettings } from '../../app/assignment/input-settings.js';
import { readTextArgument } from '../../app/assignment/read-text.js';

export interface AssignmentFlags extends InputSettingFlags {
  system?: string;
  input?: string;
  output?: readonly string[];
  patterns?: string;
}

/** The other assignments prescribe their output formats. */
const SYSTEMS_WITH_PATTERNS = ['paxos-bank', 'shard-bank', 'mutex-ledger'];

/** Whether the flags ask to check an assignment output. Throws UsageError if only some of the three flags are given. */
export function wantsAssignmentOutput({ system, input, output }: AssignmentFlags): boolean {
  const flagCount = [system, input, output].filter((option) => option !== undefined).length;
  if (flagCount === 0) return false;
  if (flagCount === 3) return true;
  throw new UsageError(
    '--system, --input and --output must be given together, as in: check --system branch-bank --input input.json --output output.json',
  );
}

/**
 * Converts a program's output for an assignment input into a history. Throws UsageError if the system does not support
 * this or a file is missing, and AssignmentInputError if a file cannot be parsed.
 */
export function readAssignmentOutput({
  system: name,
  input,
  output,
  patterns: patternFile,
  ...flags
}: AssignmentFlags): History {
  if (!Object.hasOwn(SYSTEMS, name!)) throw unknownValueError('system', name!, Object.keys(SYSTEMS));
  const { readOutput } = SYSTEMS[name!]!;
  if (readOutput === undefined) {
    const supported = Object.values(SYSTEMS).filter((system) => system.readOutput !== undefined);
    const hint =
      supported.length === 0 ? '' : ` Supported systems: ${supported.map((system) => system.name).join(', ')}.`;
    throw new UsageError(`${name} has no assignment whose output could be checked.${hint}`);
  }
  const settings = parseInputSettings(SYSTEMS[name!]!, flags);
  const inputText = readTextArgument('--input', input!);
  const patterns = patternFile === undefined ? [] : readPatterns(patternFile, name!);
  const outputs = output!.map((file) => readTextArgument('--output', file));
  return convertOutput({ readOutput, inputText, outputs, settings, displayName: output!.join(', ') }, patterns);
}

/** The texts are kept for the trial of a draft, because standard input can be read only once. */
interface LoadedOutput {
  readOutput: NonNullable<System['readOutput']>;
  inputText: AssignmentFile;
  outputs: readonly AssignmentFile[];
  settings: InputSettings;
  displayName: string;
}

function convertOutput(loaded: LoadedOutput, patterns: readonly OutputPattern[]): History {
  const { readOutput, inputText, outputs, settings, displayName } = loaded;
  const warnings: string[] = [];
  const outputTexts = outputs.map((written) => {
    const { file } = written;
    const text = patterns.length === 0 ? written.text : applyOutputPatterns(patterns, written);
    const stripped = stripLogPrefixes(text);
    if (stripped !== text) warnings.push(`ignored the timestamps and log levels at the start of the lines in ${file}`);
    return { ...written, text: stripped };
  });
  let compared = 0;
  let draft: readonly string[] = [];
  let doubtfulLines: readonly string[] = [];
  const ruledOut: { pass?: string; fail?: string } = {};
  const lines = readOutput(
    inputText,
    outputTexts,
    (text, rulesOut) => {
      warnings.push(text);
      if (rulesOut !== undefined) ruledOut[rulesOut] ??= text;
    },
    (count, lines = [], quotes = []) => ([compared, draft, doubtfulLines] = [count, lines, quotes]),
    settings,
  );
  try {
    const history = parseHistory(Buffer.from(`${lines.join('\n')}\n`), displayName);
    setImportWarnings(history, warnings);
    setRuledOutVerdicts(history, ruledOut);
    setComparedValues(history, compared);
    setDraftPatterns(history, { lines: draft, doubtfulLines, reread: () => convertWithDraft(loaded, patterns, draft) });
    return history;
  } catch (error) {
    // Touchstone generated these lines, so a parse error is an internal error, whatever the files contained.
    if (error instanceof HistoryError)
      throw new Error(`cannot parse the history generated from ${displayName}: ${error.message}`);
    throw error;
  }
}

function convertWithDraft(
  loaded: LoadedOutput,
  patterns: readonly OutputPattern[],
  draft: readonly string[],
): History | undefined {
  try {
    return convertOutput(loaded, [...patterns, ...parseOutputPatterns({ file: 'draft', text: draft.join('\n') })]);
  } catch (error) {
    if (error instanceof OutputPatternError || error instanceof AssignmentInputError) return undefined;
    throw error;
  }
}

function readPatterns(file: string, system: string): OutputPattern[] {
  if (!SYSTEMS_WITH_PATTERNS.includes(system))
    throw new UsageError(
      `--patterns applies only to ${SYSTEMS_WITH_PATTERNS.slice(0, -1).join(', ')} and ${SYSTEMS_WITH_PATTERNS.at(-1)}. The assignment of ${system} prescribes its output format.`,
    );
  if (file === '-') throw new UsageError('--patterns needs a file, and cannot read standard input.');
  try {
    return parseOutputPatterns(readTextArgument('--patterns', file, 'a pattern file'));
  } catch (error) {
    if (error instanceof OutputPatternError || error instanceof AssignmentInputError)
      throw new UsageError(error.message);
    throw error;
  }
}

/** Returns the arguments that check the same output again. */
export function assignmentOutputArgs({ system, input, output, patterns, ...flags }: AssignmentFlags): string[] {
  const patternArgs = patterns === undefined ? [] : ['--patterns', patterns];
  return [
    '--system',
    system!,
    '--input',
    input!,
    ...formatInputSettings(flags),
    ...patternArgs,
    '--output',
    ...output!,
  ];
}
