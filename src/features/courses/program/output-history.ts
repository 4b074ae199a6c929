import type { History } from '../../../history/history.js';
import { setImportWarnings, setRuledOutVerdicts } from '../../../history/import-notes.js';
import { HistoryError } from '../../../history/io/errors.js';
import { parseHistory } from '../../../history/io/read.js';
import { stripLogPrefixes } from '../../../support/text/plain-text.js';
import type { System } from '../../../system/system.js';
import { courseOf } from '../banks/courses.js';
import {
  type AssignmentFile,
  AssignmentInputError,
  type InputSettings,
  OutputPatternError,
} from '../course/assignment.js';
import { setComparedValues, setDraftPatterns } from './output-notes.js';

/** The texts are kept for the trial of a draft, because standard input can be read only once. */
export interface LoadedOutput {
  system: System;
  inputText: AssignmentFile;
  outputs: readonly AssignmentFile[];
  settings: InputSettings;
  displayName: string;
}

/** Throws OutputPatternError. */
export function compilePatternFiles(system: System, files: readonly AssignmentFile[]) {
  const { name } = system;
  const compilePatterns = courseOf(system)?.compilePatterns;
  if (compilePatterns === undefined) throw new OutputPatternError(`${files[0]!.file}:1:1: ${name} takes no patterns.`);
  return compilePatterns(files);
}

/** Converts an assignment output into a history. Throws AssignmentInputError or OutputPatternError. */
export function convertOutput(loaded: LoadedOutput, patterns: readonly AssignmentFile[]): History {
  const { system, inputText, outputs, settings, displayName } = loaded;
  const warnings: string[] = [];
  const rewrite = patterns.length === 0 ? undefined : compilePatternFiles(system, patterns);
  const outputTexts = outputs.map((written) => {
    const { file } = written;
    const text = rewrite?.(written) ?? written.text;
    const stripped = stripLogPrefixes(text);
    if (stripped !== text) warnings.push(`ignored the timestamps and log levels at the start of the lines in ${file}`);
    return { ...written, text: stripped };
  });
  let compared = 0;
  let draft: readonly string[] = [];
  let doubtfulLines: readonly string[] = [];
  const ruledOut: { pass?: string; fail?: string } = {};
  const lines = courseOf(system)!.readOutput(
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
  patterns: readonly AssignmentFile[],
  draft: readonly string[],
): History | undefined {
  try {
    return convertOutput(loaded, [...patterns, { file: 'draft', text: draft.join('\n') }]);
  } catch (error) {
    if (error instanceof OutputPatternError || error instanceof AssignmentInputError) return undefined;
    throw error;
  }
}
