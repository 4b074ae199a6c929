import { NODE_KINDS } from '../../../src/history/event.js';
import type { SystemSpec } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { MEMBER_FIELDS } from '../../../src/history/member-fields.js';
import { isFieldMap, readFieldPath } from '../../../src/history/rename.js';
import { listSectionNames } from '../../../src/history/section-names.js';
import { traitsOf } from '../../../src/history/traits.js';
import { didYouMean } from '../../../src/support/text/did-you-mean.js';
import { oncePerHistory } from '../../base/once-per-history.js';
import { rowsOfKind } from '../../evidence/events/event-index.js';
import { isInvariantKind } from '../../evidence/replicas/invariant-events.js';

/**
 * A system file names the fields, reply types and local events of the user's nodes. If a name from the file matches no
 * publication at all, the file is wrong, and the nodes are not blamed. A name that matches some is right, so the other
 * publications are malformed.
 */

interface FieldSchema {
  type?: unknown;
  required?: string[];
  properties?: Record<string, FieldSchema>;
  anyOf?: FieldSchema[];
}

/** A field that the checks need. */
interface MappedField {
  /** Where the system file says that it is. */
  path: string;
  /** The section or operation that defines it, as a key of `definedAt`. */
  owner: string;
  /** The key of the system file that corrects the path. */
  key: string;
}

const explanationsOf = oncePerHistory(() => new Map<string, string | undefined>());

const isUserDefined = (spec: SystemSpec) => spec.definedAt !== undefined && !traitsOf(spec).prescribesProtocol;

/** Explains a malformed message or local event by a needed field that no publication of its kind has. */
export function explainMisnamedField(history: History, row: number, schema: FieldSchema): string | undefined {
  const { spec } = history.header;
  if (!isUserDefined(spec)) return undefined;
  const { v, k } = history.kinds[history.kind[row]];
  const [noun, name] = v === 'node' ? ['event', k] : ['message', history.types[history.type[row]]];
  return explanationsOf(history).getOrInsertComputed(`${noun} ${name}`, () => {
    const rows = rowsOfKind(history, v, k).filter((other) => v === 'node' || history.type[other] === history.type[row]);
    const isReply = v !== 'node' && spec.messages[name]?.answers !== undefined;
    for (const { path, owner, key } of isReply ? listReplyFields(history, rows) : listSectionFields(spec, noun, name)) {
      const field = findRequiredField(schema, path.split('.'));
      // A path that ends at an object, where a number is needed, has stopped too early.
      const isValue = (value: unknown) => value !== undefined && !(field!.type === 'integer' && isFieldMap(value));
      if (field === undefined || rows.some((one) => isValue(readFieldPath(history.body(one), path)))) continue;
      const { type, kind, msg_id, in_reply_to, ...fields } = history.body(row);
      const paths = listPaths(fields).slice(0, MAX_LISTED_PATHS);
      const place = spec.definedAt![owner] ?? spec.name;
      const found = paths.length === 0 ? 'no fields' : paths.join(', ');
      return `${place}: no "${name}" ${noun} has a value at "${path}". Event ${row} has ${found}. Name the right field in ${key}`;
    }
    return undefined;
  });
}

const MAX_LISTED_PATHS = 8;

function listPaths(fields: Record<string, unknown>): string[] {
  return Object.entries(fields).flatMap(([name, value]) =>
    isFieldMap(value) ? listPaths(value).map((path) => `${name}.${path}`) : name,
  );
}

function findRequiredField(schema: FieldSchema, path: readonly string[]): FieldSchema | undefined {
  const [name, ...rest] = path;
  if (name === undefined) return schema;
  if (schema.required?.includes(name)) return findRequiredField(schema.properties?.[name] ?? {}, rest);
  return schema.anyOf?.map((branch) => findRequiredField(branch, path)).find(Boolean);
}

function listSectionFields(spec: SystemSpec, noun: string, name: string): MappedField[] {
  const rename = spec.meanings?.[noun === 'event' ? 'events' : 'messages']?.[name] ?? {};
  const map = (field: string, owner: string, key?: string): MappedField => ({
    path: rename[field] ?? field,
    owner,
    key: key === undefined || field in rename ? `${noun}s.${name}.rename.${field}` : key,
  });
  const ofRoles = Object.entries(MEMBER_FIELDS).flatMap(([role, { required }]) => {
    const [section] = role.split('.');
    if (readFieldPath(spec, role) !== name || spec.definedAt![section] === undefined) return [];
    const fields = required.map((field) => map(field, section));
    return fields.map((field) => ({ ...field, key: `${field.key}, or another ${noun} in ${role}` }));
  });
  const { request, enter, leave, key, token } = spec.mutualExclusion ?? {};
  const ofLock = Object.entries([request, enter, leave].includes(name) ? { key, token } : {}).flatMap(
    ([setting, field]) => (field === undefined ? [] : map(field, 'mutualExclusion', `mutualExclusion.${setting}`)),
  );
  return [...ofRoles, ...ofLock, ...Object.keys(rename).map((field) => map(field, ''))];
}

/** The operation of a read has the name of the result that it must return. */
const READS = ['balance', 'balances'];

function listReplyFields({ header, types, type, ref }: History, replies: Int32Array): MappedField[] {
  const requests = new Set(Array.from(replies, (row) => types[type[ref[row]]]));
  return Object.entries(header.spec.meanings?.operations ?? {}).flatMap(([name, { means = '', request, rename }]) =>
    Object.entries({ ...(READS.includes(means) && { [means]: means }), ...rename })
      .filter(() => requests.has(request ?? name))
      .map(([field, path]) => ({ path, owner: `operations.${name}`, key: `operations.${name}.rename.${field}` })),
  );
}

/** Explains a reply of an unknown type, if every reply to that type of request has it. Errors do not count. */
export function explainMisnamedReply(history: History, row: number): string | undefined {
  const { header, types, type, ref, processes, process } = history;
  const { spec } = header;
  if (!isUserDefined(spec) || ref[row] < 0) return undefined;
  const request = types[type[ref[row]]];
  const meanings = Object.entries(spec.meanings?.operations ?? {});
  const operation = meanings.find(([, meaning]) => meaning.request === request)?.[0] ?? request;
  const place = spec.definedAt![`operations.${operation}`];
  if (place === undefined || !traitsOf(spec).hasOwnOperations) return undefined;
  return explanationsOf(history).getOrInsertComputed(`reply ${request}`, () => {
    const error = history.typeOf('error');
    const isReply = (one: number) =>
      ref[one] >= 0 && type[ref[one]] === type[ref[row]] && processes[process[ref[one]]]?.role === 'client';
    const replies = rowsOfKind(history, 'relay', 'send').filter((one) => isReply(one) && type[one] !== error);
    if (replies.length === 0 || replies.some((one) => type[one] !== type[row])) return undefined;
    const actual = types[type[row]];
    return `${place}: every reply to ${request} has the type "${actual}". If that is right, set operations.${operation}.replyType to ${actual}`;
  });
}

/**
 * Finds the events that a section names and that never occur, although nodes report a kind that the file does not declare and
 * that has the needed fields. Without such a kind, the nodes have really left out the action.
 */
export function listMisnamedEvents(history: History): { name: string; row: number; why: string }[] {
  const { spec } = history.header;
  // The events of members come from their output, and member-evidence.ts checks those.
  if (!isUserDefined(spec) || !traitsOf(spec).recordsTestedProcesses) return [];
  const isKnown = (kind: string) =>
    Object.hasOwn(spec.events, kind) || Object.hasOwn(NODE_KINDS, kind) || isInvariantKind(spec, kind);
  const firstRowOf = (kind: string): number | undefined => rowsOfKind(history, 'node', kind)[0];
  const undeclared = history.kinds.flatMap(({ v, k }) => (v === 'node' && !isKnown(k) ? k : []));
  if (undeclared.length === 0) return [];
  return listSectionNames(spec, 'event').flatMap(({ name, path }) => {
    const place = spec.definedAt![path[0]];
    if (place === undefined || firstRowOf(name) !== undefined) return [];
    const { required = [] }: FieldSchema = spec.events[name].fields;
    const candidates = undeclared.filter((kind) => {
      const row = firstRowOf(kind);
      return row !== undefined && required.every((field) => field in history.body(row));
    });
    if (candidates.length === 0) return [];
    const kind = didYouMean(name, candidates) ?? candidates[0];
    const row = firstRowOf(kind)!;
    const why = `${place}: no node reported "${name}", which ${path.join('.')} names, but nodes report "${kind}" (event ${row}), which the file does not declare. If they are the same event, correct the name. Otherwise list "${kind}" under "events"`;
    return { name, row, why };
  });
}
