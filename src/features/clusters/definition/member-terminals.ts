import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { INVARIANT_KINDS, NODE_KINDS } from '../../../history/event.js';
import type { SystemSpec } from '../../../history/header.js';
import { MEMBER_MESSAGE_KINDS } from '../../../history/member-messages.js';
import type { SystemFileSource } from '../../../scenario/system-file/source.js';
import { compilePrintPattern } from '../../../support/patterns/print-pattern.js';
import { listMemberGroups, type MembersSection, mapMemberGroups } from '../adapter/api/members.js';
import { listPatternFields, listPrintPatterns } from '../adapter/api/prints.js';

const BUILT_IN_KINDS = [...MEMBER_MESSAGE_KINDS, ...INVARIANT_KINDS, 'lead', 'resign'];

/** Validates `ready` and `prints`, and adds the printed kinds to the events of `spec`. */
export function declarePrintedEvents(source: SystemFileSource, members: MembersSection, spec: SystemSpec): void {
  for (const { group, path: groupPath } of listMemberGroups(members)) {
    if (group.prints !== undefined && group.terminal === false)
      source.report({ path: [...groupPath, 'terminal'], message: '"prints" needs a terminal', expected: 'true' });
    const readyProblem = typeof group.ready === 'string' ? findPatternProblem(group.ready, {}) : undefined;
    if (readyProblem !== undefined) source.report({ path: [...groupPath, 'ready'], ...readyProblem });
    for (const { kind, pattern, fields, path } of listPrintPatterns(group.prints)) {
      const problem = findPatternProblem(pattern, fields);
      if (problem !== undefined) source.report({ path: [...groupPath, 'prints', ...path], ...problem });
      if (BUILT_IN_KINDS.includes(kind) || Object.hasOwn(spec.events, kind)) continue;
      if (Object.values<string>(NODE_KINDS).includes(kind))
        source.report({
          path: [...groupPath, 'prints', kind],
          key: true,
          message: `Touchstone itself defines the event "${kind}"`,
          expected: 'another name',
        });
      spec.events[kind] = { says: kind, fields: {} };
    }
  }
}

function findPatternProblem(
  pattern: string,
  fields: Record<string, unknown>,
): { message: string; expected: string } | undefined {
  try {
    compilePrintPattern(pattern);
    if (listPatternFields({ pattern, fields }).includes('kind'))
      return { message: 'the field "kind" is the key under "prints"', expected: 'another name, such as "type"' };
  } catch (error) {
    const cause = (error as Error).message.split(': ').at(-1)!.toLowerCase();
    return { message: `invalid regular expression: ${cause}`, expected: "a pattern such as 'clock (?<clock>\\d+)'" };
  }
  return /(?!\t)\p{Cc}/u.test(pattern)
    ? { message: 'the pattern has a control character', expected: 'one line in single quotes, which keep backslashes' }
    : undefined;
}

/** Returns the section with `terminal` set in each group that needs one. */
export function withTerminals(members: MembersSection, adapter: string | undefined): MembersSection {
  // A program chooses its buffering when it starts, before the adapter first types. The error of a missed use names `terminal`.
  const isTypedAt = matchesAdapterCode(adapter, CONSOLE_USE);
  return mapMemberGroups(members, ({ prints, terminal = true }) =>
    isTypedAt || prints !== undefined ? { terminal } : {},
  );
}

const COMMENTS = /(?<=^|\s)\/\/.*|(?<=^|\s)\/\*[\s\S]*?\*\//g;
const CONSOLE_USE =
  /(?<!\b(?:globalThis|global|ports))\.console\b(?![-\w]|\.(?!send|waitFor))|\bconsole\s*\.\s*(?:send|waitFor)\b|[{,]\s*console\s*:\s*\w+[^{}]*\}\s*[=,)]/;
const RELATIVE_IMPORT = /\b(?:from|import|require)\s*\(?\s*['"](\.\.?\/[^'"]+)['"]/g;

/** Whether the adapter types at a console, and does not just read from it. */
export function typesAtConsole(adapter: string | undefined): boolean {
  return matchesAdapterCode(adapter, /\bconsole\s*\.\s*send\b/);
}

/** Searches the adapter and the files that it imports. */
function matchesAdapterCode(adapter: string | undefined, pattern: RegExp): boolean {
  const files = new Set(adapter === undefined ? [] : [adapter]);
  for (const file of files) {
    const code = readModule(file).replace(COMMENTS, '');
    if (pattern.test(code)) return true;
    for (const [, path] of code.matchAll(RELATIVE_IMPORT)) files.add(resolve(dirname(file), path!));
  }
  return false;
}

function readModule(path: string): string {
  for (const candidate of [path, path.replace(/js$/, 'ts'), `${path}.js`, `${path}.ts`])
    try {
      return readFileSync(candidate, 'utf8');
    } catch {
      // Loading the adapter reports a missing file.
    }
  return '';
}
