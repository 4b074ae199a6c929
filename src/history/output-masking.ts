/**
 * Masks what leaves in a report. A secret is recognized in two ways. Within data, the name of its field gives it away. In a
 * sentence, a path or a log it has no name, so it is recognized by its value: either it was declared (redact.ts), or it has been
 * seen under a secret name (seen-secrets.ts). `rewrite` is the only function that walks a value for either purpose.
 *
 * The HTML page's script includes this module, and knows no values.
 */

import { type ExactNumber, isExactNumber } from '../support/exact-numbers.js';
import { currentMasker, maskSecrets } from '../support/secrets/redact.js';
import { hasSeenSecrets, isSeenSecret, maskSeenSecrets, SECRET_MASK } from '../support/secrets/seen-secrets.js';
import type { History } from './history.js';
import { parseExactJson } from './json/exact-json.js';
import { readReference } from './references.js';
import {
  DESCRIPTIVE_FIELD,
  isSecretField,
  maskFields,
  maskNamedSecrets,
  mayNameSecret,
  PASSWORD_FIELD,
  rememberSecret,
  splitFieldName,
} from './secret-fields.js';
import type { TrialEvent } from './trial-events.js';

type Fields = Record<string, unknown>;

/** Masks the secrets that are known by their values. Names alone do not count, because a sentence may have `token: ` too. */
export function maskReportText(text: string): string {
  if (!hasSeenSecrets()) return maskSecrets(text);
  const masked = maskSecrets(maskSeenSecrets(text));
  return mayNameSecret(masked) ? maskFields(masked, (_name, value) => isSeenSecret(value)) : masked;
}

interface Rewriter {
  /** Returns the name that applies to a field of `parent`, whose own name is `outer`. */
  nameOf(key: string, parent: Fields, outer: string): string;
  leaf(value: string | ExactNumber, name: string): unknown;
  key(key: string, outer: string): string;
  /** Amends the copy of an object that has changed. */
  amend?(copy: Fields, original: Fields): void;
}

/** A history may come from anyone, and must not overflow the stack. */
const MAX_DEPTH = 500;

/** Copies only what changes, so the result is `value` itself if nothing does. */
function rewrite(value: unknown, name: string, rewriter: Rewriter, depth = 0): unknown {
  if (typeof value === 'string' || isExactNumber(value)) return rewriter.leaf(value, name);
  if (typeof value !== 'object' || value === null || depth > MAX_DEPTH) return value;
  if (Array.isArray(value)) {
    // `tokens` may be a count, but each item of a list of that name is a token.
    const singular = name.replace(/(?<=token)s$/i, '');
    const nameOfItem = (i: number) => (i === 1 && isHeaderPair(value) ? rewriter.nameOf(value[0], {}, name) : singular);
    const items = value.map((item, i) => rewrite(item, nameOfItem(i), rewriter, depth + 1));
    return items.some((item, i) => item !== value[i]) ? items : value;
  }
  const fields = value as Fields;
  if (typeof fields.toJSON === 'function') return value;
  let hasChanged = false;
  const entries = Object.entries(fields).map(([key, field]) => {
    const entry = [rewriter.key(key, name), rewrite(field, rewriter.nameOf(key, fields, name), rewriter, depth + 1)];
    hasChanged ||= entry[0] !== key || entry[1] !== field;
    return entry;
  });
  if (!hasChanged) return value;
  const copy = Object.fromEntries(entries);
  rewriter.amend?.(copy, fields);
  return copy;
}

function isHeaderPair([name, ...rest]: readonly unknown[]): boolean {
  return rest.length === 1 && typeof name === 'string' && /^(?:authorization|(?:set-)?cookie|x-[\w-]+)$/i.test(name);
}

/** Returns the rewriter for the data of the system under test. `onSecret` gets each string that its name gives away. */
function createDataRewriter(maskText: (text: string) => string, onSecret?: (name: string, value: string) => void) {
  const rewriter: Rewriter = {
    nameOf(key, parent, outer) {
      // Headers and settings are often lists of `{name, value}`.
      const name = key === 'value' && typeof parent.name === 'string' ? parent.name : key;
      if (!isSecretField(outer) || isSecretField(name)) return name;
      const isContent = !DESCRIPTIVE_FIELD.test(splitFieldName(key)) && readReference(parent) === undefined;
      // The token of a mutual exclusion algorithm is a record of ordinary data.
      return isContent && (!/token$/i.test(outer) || /^(?:value|raw|access|refresh)$/.test(key)) ? outer : name;
    },
    leaf(value, name) {
      // Any other number may be a fencing token or a count.
      if (typeof value !== 'string')
        return isSecretField(name) && PASSWORD_FIELD.test(splitFieldName(name)) ? SECRET_MASK : value;
      if (value !== '' && isSecretField(name, value)) {
        onSecret?.(name, value);
        return SECRET_MASK;
      }
      if (!mayNameSecret(value)) return maskText(value);
      return rewriteJson(value, rewriter) ?? maskNamedSecrets(maskText(value), onSecret);
    },
    // The page's script reads fields by their names, so a name that is one word stays.
    key: (key) => (/^[a-z_]{1,12}$/i.test(key) ? key : maskText(key)),
  };
  return rewriter;
}

/** Returns undefined unless the text is an object or a list in JSON. */
function rewriteJson(text: string, rewriter: Rewriter): string | undefined {
  if (!/^\s*[[{]/.test(text)) return undefined;
  try {
    const value = parseExactJson(text);
    const rewritten = rewrite(value, '', rewriter);
    return rewritten === value ? text : JSON.stringify(rewritten);
  } catch {
    return undefined;
  }
}

const DATA = createDataRewriter(maskReportText);
const QUOTED_DATA = createDataRewriter(maskSecrets);

/** Like `maskData`, for a checker that quotes a value. Its findings must not depend on what the process has seen before. */
export function maskQuotedData<Value>(value: Value, name = ''): Value {
  return rewrite(value, name, QUOTED_DATA) as Value;
}

/** Returns arguments, a reply, or the body of an event, as it may be shown. */
export function maskData<Value>(value: Value): Value {
  return rewrite(value, '', DATA) as Value;
}

/** Like `maskData`, for a serialized value. Most have no secret, and are not parsed. */
export function maskDataText(text: string): string {
  // Other writers of JSON escape more characters, which hides a value.
  if (!mayNameSecret(text) && !/\\[u/]/.test(text) && maskReportText(text) === text) return text;
  return rewriteJson(text, DATA) ?? maskData(text);
}

/** The fields of Touchstone's documents that programs read: enumerations, identifiers, paths, and commands that are masked already. */
const STRUCTURAL_FIELDS = new Set(
  `again by certificate checker code expected fail file histories history holding host kept kind level model notExercised of outcome
  path protocol result role rule ruledOut scenarios simulator source state status type unit userNodes vantage verdict version`.split(
    /\s+/,
  ),
);

const DOCUMENT: Rewriter = {
  nameOf(key, parent, outer) {
    // In a cell of a table and in an operation, these two hold data.
    const isData = (key === 'expected' && 'table' in parent) || (key === 'state' && 'client' in parent);
    return outer === 'certificate' ? outer : isData ? '' : key;
  },
  leaf(value, name) {
    if (typeof value !== 'string' || STRUCTURAL_FIELDS.has(name)) return value;
    // A reason is either a category or a sentence.
    return name === 'reason' && /^[a-z-]+$/.test(value) ? value : maskReportText(value);
  },
  // Some tables are keyed by a message, or by a finding with its quoted name.
  key(key, outer) {
    if (outer === 'certificate' || !key.includes(' ')) return key;
    const isMessage = /^\S+\/\S+ "/.test(key) || currentMasker().distinctive.some((form) => key.includes(form));
    return isMessage ? maskReportText(key) : maskSeenSecrets(key);
  },
  // A violation's cause points into its summary.
  amend(copy, { cause, summary }) {
    const { offset } = Object(cause);
    if (offset > 0 && typeof summary === 'string')
      copy.cause = { ...Object(copy.cause), offset: maskReportText(summary.slice(0, offset)).length };
  },
};

/** Returns one of Touchstone's own JSON documents with its free text masked. Its keys, such as `pass`, name no secrets. */
export function maskDocument<Value>(value: Value): Value {
  return rewrite(value, '', DOCUMENT) as Value;
}

/** Returns the name by which a column of a store is masked. In `auth_token.key`, only the table says that it is a secret. */
export function nameStoredField(table: string, column: string, keyColumn = 'key'): string {
  const parts = column.split('.');
  const isGeneric = ['key', 'value', keyColumn].includes(parts.at(-1)!);
  const singulars = table.split(/[.:]/).map((name) => name.replace(/s$/, ''));
  const isSessionId = ['id', 'sid', keyColumn].includes(column) && /(?:^|[_:.])sess(?:ions?)?(?::|$)/i.test(table);
  const names = [...parts, ...(isGeneric ? singulars : []), ...(isSessionId ? ['session_id'] : [])];
  return names.find((name) => isSecretField(name)) ?? column;
}

const createFinder = (isArgument: boolean) =>
  createDataRewriter(String, (name, value) => rememberSecret(name, value, isArgument));
const IN_ARGUMENTS = createFinder(true);
const IN_OTHER_DATA = createFinder(false);

/** Remembers the secrets in a history, so that reports also mask them where they have no name. Reads each history once. */
export function rememberHistorySecrets(history: History): void {
  if (history.readings.has(rememberHistorySecrets)) return;
  history.readings.set(rememberHistorySecrets, true);
  const invoke = history.kindOf('client', 'invoke');
  const trial = history.kindOf('run', 'trial');
  for (let row = 0; row < history.length; row++) {
    const why = history.why(row);
    if (why !== '') rewrite(why, '', IN_OTHER_DATA);
    if (history.kind[row] === trial) rememberStoredSecrets(history.body(row));
    else if (mayNameSecret(history.bodyText(row)))
      rewrite(history.body(row), '', history.kind[row] === invoke ? IN_ARGUMENTS : IN_OTHER_DATA);
  }
}

function rememberStoredSecrets({ changes }: Partial<TrialEvent>): void {
  for (const { name: table, added, removed } of Array.isArray(changes) ? changes : [])
    for (const row of [added, removed].flat())
      for (const [column, value] of Object.entries(row ?? {}))
        rewrite(value, nameStoredField(String(table), column), IN_OTHER_DATA);
}
