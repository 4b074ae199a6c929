import { isDeepStrictEqual } from 'node:util';
import type { System } from '../../../system/system.js';
import { courseOf } from '../banks/courses.js';
import {
  type AssignmentCommand,
  type AssignmentInput,
  AssignmentInputError,
  type InputSettings,
} from '../course/assignment.js';
import { STANDARD_INPUT } from '../inputs/read-text.js';

/** Interprets the beginning of an assignment input with the parser for whole files, so that both mean the same. */

type InputSystem = Pick<System, 'specifications' | 'groups'>;

export interface PartialInput {
  /** The parts so far, without the commands that depend on what follows. */
  parts: AssignmentInput[];
  /** Whether the input has ended, or has a command that ends it. */
  isComplete: boolean;
}

/** Throws AssignmentInputError if the text is invalid whatever follows it. */
export function readPartialInput(
  system: InputSystem,
  text: string,
  hasEnded: boolean,
  settings?: InputSettings,
): PartialInput {
  const isComplete = hasEnded || endsWithExit(system, text);
  try {
    const { readInput, withoutOpenEnd } = courseOf(system)!;
    const parts = readInput(text, STANDARD_INPUT, settings);
    if (isComplete || withoutOpenEnd === undefined) return { parts, isComplete };
    const last = parts.pop()!;
    return { parts: [...parts, { ...last, commands: withoutOpenEnd(last.commands) }], isComplete };
  } catch (error) {
    if (isComplete || !(error instanceof AssignmentInputError) || !mayBecomeValid(system, text, error)) throw error;
    return { parts: [], isComplete };
  }
}

function endsWithExit(system: InputSystem, text: string): boolean {
  const prompt = courseOf(system)?.prompt;
  const line = text.trimEnd().split('\n').at(-1)!;
  try {
    return prompt?.open(prompt.defaultDeployment).parse(line).isEnd === true;
  } catch (error) {
    if (error instanceof AssignmentInputError) return false;
    throw error;
  }
}

function mayBecomeValid(system: InputSystem, text: string, error: AssignmentInputError): boolean {
  const count = (pattern: RegExp) => text.replace(/^\s*(#|\/\/).*$/gm, '').match(pattern)?.length ?? 0;
  // A JSON document, or a cell that spans lines.
  if (count(/[([{]/g) > count(/[)\]}]/g)) return true;
  // A title is recognized only by the column headings below it.
  if (system.groups !== undefined && /^[^([]*$/.test(text) && text.split('\n').length <= MAX_TITLE_LINES) return true;
  return error.message === messageForEmptyInput(system);
}

const MAX_TITLE_LINES = 5;

function messageForEmptyInput(system: InputSystem): string | undefined {
  try {
    courseOf(system)!.readInput('', STANDARD_INPUT);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

/**
 * Returns the commands of `current` that follow those of `earlier`, or undefined if `current` does not continue it. A
 * batch of concurrent operations may have grown, and then its new operations come first.
 */
export function findNewCommands(earlier: AssignmentInput, current: AssignmentInput): AssignmentCommand[] | undefined {
  if (!isDeepStrictEqual([earlier.nodes, earlier.config], [current.nodes, current.config])) return undefined;
  const { length } = earlier.commands;
  if (length === 0) return current.commands;
  if (!isDeepStrictEqual(earlier.commands.slice(0, -1), current.commands.slice(0, length - 1))) return undefined;
  const before = earlier.commands[length - 1]!;
  const now = current.commands[length - 1];
  const following = current.commands.slice(length);
  if (isDeepStrictEqual(before, now)) return following;
  const done = 'do' in before ? [before.do] : 'together' in before ? before.together : undefined;
  if (done === undefined || now === undefined || !('together' in now)) return undefined;
  if (!isDeepStrictEqual(done, now.together.slice(0, done.length))) return undefined;
  const added = now.together.slice(done.length);
  return [added.length === 1 ? { do: added[0]!, line: now.line } : { ...now, together: added }, ...following];
}
