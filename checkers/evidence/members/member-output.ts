import type { History } from '../../../src/history/history.js';
import {
  type EmptyEventFile,
  literalTextOf,
  type MemberOutputGaps,
  type MisspelledExport,
  type UnmatchedPattern,
} from '../../../src/history/member-output.js';
import { collapseRepeats, joinWithAnd } from '../../../src/support/text/format-text.js';
import { rowsOfKind } from '../events/event-index.js';

/** `group` is the text without what varies between seeds. */
type Warning = { text: string; group: string };

/** Returns warnings about patterns that never matched, event files that stayed empty, and misspelled exports of the adapter. */
export function warnMemberOutputGaps(history: History): Warning[] {
  return listOutputReviews(history).flatMap(({ unmatched, emptyFiles, misspelledExports }) => {
    const byVariable = Map.groupBy(listObjects(emptyFiles), ({ variable }) => variable);
    return [
      ...listObjects(unmatched).map(warnUnmatched),
      ...[...byVariable.values()].map(warnEmptyFiles),
      ...listObjects(misspelledExports).map(warnMisspelledExport),
    ];
  });
}

export function warnMisspelledExport({ name, intended }: MisspelledExport): Warning {
  const text = `Touchstone does not call the adapter's "${name}". If it is meant to be "${intended}", rename it`;
  return { text, group: text };
}

/** Quotes the exception or error that most probably explains a failure. */
export function quoteMemberError(history: History): Warning | undefined {
  return quotePrintedException(history) ?? quoteRepeatedError(history) ?? quoteDeadEnds(history)[0];
}

export function quoteDeadEnds(history: History): Warning[] {
  return listOutputReviews(history)
    .flatMap(({ deadEnds }) => listObjects(deadEnds))
    .map((text) => ({ text: String(text).replace(/\.$/, ''), group: 'a member tried an address that leads nowhere' }));
}

/** Quotes an exception that a member printed. It is not a violation, but may explain why a run did not pass. */
export function quotePrintedException(history: History): Warning | undefined {
  const all = listOutputReviews(history).flatMap(({ exceptions }) => listObjects(exceptions));
  const quoted = all.find(({ isLostConnection }) => !isLostConnection) ?? all.at(0);
  if (quoted === undefined) return undefined;
  const members = all.filter(({ location }) => location === quoted.location).map(({ member }) => member);
  return {
    text: `${joinWithAnd(members)} printed an exception at ${quoted.location}: ${collapseRepeats(String(quoted.message))}`,
    group: `a member printed an exception at ${quoted.location}`,
  };
}

/** Quotes the error line that was printed most often. It is no violation either. */
export function quoteRepeatedError(history: History): Warning | undefined {
  const all = listOutputReviews(history).flatMap(({ repeatedErrors }) => listObjects(repeatedErrors));
  const [quoted] = all.sort((a, b) => b.count - a.count);
  if (quoted === undefined) return undefined;
  return {
    text: `${quoted.member} printed this error ${quoted.count} times: ${quoted.line}`,
    group: 'a member kept printing an error',
  };
}

export function quotePrintedAssertions(history: History): Warning[] {
  const all = listOutputReviews(history).flatMap(({ falseAssertions }) => listObjects(falseAssertions));
  return all.slice(0, 1).map(({ member, line }) => ({
    text: `${member} printed a false assertion, which no check read: ${line}. A member must append its events to the file in TOUCHSTONE_EVENTS`,
    group: 'a member printed a false assertion',
  }));
}

/** Returns a printed line that has the longest word of a pattern for this kind of event, if that pattern never matched. */
export function findNearMiss(history: History, kind: string): string | undefined {
  const unmatched = listOutputReviews(history).flatMap(({ unmatched }) => listObjects(unmatched));
  return unmatched
    .filter(({ key }) => String(key).split('.').includes(kind))
    .flatMap(({ pattern, closest }) => {
      const [word] = literalTextOf(String(pattern))
        .split(/\P{L}+/u)
        .sort((a, b) => b.length - a.length);
      return listObjects(closest)
        .map(String)
        .filter((line) => line.toLowerCase().includes(word));
    })[0];
}

function listOutputReviews(history: History): Partial<MemberOutputGaps & { bypass: string }>[] {
  return Array.from(rowsOfKind(history, 'run', 'member-output'), (row) => history.body(row));
}

/** A stored history may have been edited. */
function listObjects<Entry>(list: Entry[] | undefined): Entry[] {
  return Array.isArray(list) ? list.map(Object) : [];
}

function warnUnmatched({ key, pattern, closest }: UnmatchedPattern): Warning {
  const lines = listObjects(closest).map((line) => `"${line}"`);
  const hint = lines.length === 0 ? 'The members printed nothing' : `The closest lines: ${lines.join(', ')}`;
  const group = `no printed line matched ${key}`;
  return { text: `${group} (${pattern}). ${hint}`, group };
}

function warnEmptyFiles(files: EmptyEventFile[]): Warning {
  const { variable } = files[0];
  const members = joinWithAnd(files.map(({ member }) => member));
  return {
    text: `${members} opened the file in ${variable}, but it stayed empty. If the program buffers it, an event or a failed assertion may be unread, so flush after each line`,
    group: `the file in ${variable} stayed empty`,
  };
}

/** Returns why the proxies of a run missed some of its traffic, if they did. */
export function findProxyBypass(history: History): string | undefined {
  return listOutputReviews(history)
    .map(({ bypass }) => bypass)
    .find((why) => typeof why === 'string');
}
