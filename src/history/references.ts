import { isJsonContainer } from '../support/exact-numbers.js';
import { WHOLE_RESULT } from './event.js';

/**
 * A reference, `{from: book.body.id}`, stands for a value in an earlier result. Its source is an operation or the name of a step.
 * Generators, scenarios and the shrinker keep it as it is written, and a run fills it in just before it sends the request.
 */

type Fields = Record<string, unknown>;

export const REFERENCE_PATTERN = /^[A-Za-z][\w-]*(?:\.[^.\s]+)*$/;

/** The body of the event `reference`, which precedes the client's next invocation. */
export interface ReferenceEvent {
  client: string;
  /** The arguments as they were written. */
  arguments: Fields;
  /** For each reference, the invocation whose result has filled it in. */
  sources: Record<string, number>;
}

/** The body of the event `unresolved`. */
export interface UnresolvedEvent {
  from: string;
  /** Whether the source has succeeded, but its result lacks the path. */
  lacksPath: boolean;
  /** Set if a step of this client was skipped. A workload sends the source instead. */
  client?: string | undefined;
}

export function sourceOfReference(reference: string): string {
  return reference.split('.', 1)[0]!;
}

export function withReferenceSource(reference: string, source: string): string {
  return source + reference.slice(sourceOfReference(reference).length);
}

/** Returns the text of a value that has the form of a reference. */
export function readReference(value: unknown): string | undefined {
  const { from } = Object(value);
  return typeof from === 'string' && Object.keys(value!).length === 1 && REFERENCE_PATTERN.test(from)
    ? from
    : undefined;
}

/** Lists what has the form of a reference within the arguments. An argument may itself be named `from`. */
export function listReferences(args: object): string[] {
  return Object.values(args).flatMap(
    (value) => readReference(value) ?? (typeof value === 'object' && value !== null ? listReferences(value) : []),
  );
}

/** Replaces the references that `values` has. The parts of a `{text: [...]}` are joined once its references are filled in. */
export function replaceReferences(args: Fields, values: ReadonlyMap<string, unknown>): Fields {
  function replace(value: unknown): unknown {
    if (!isJsonContainer(value)) return value;
    if (Array.isArray(value)) return value.map(replace);
    const reference = readReference(value);
    if (reference !== undefined) return values.has(reference) ? values.get(reference) : value;
    const replaced = replaceReferences(value as Fields, values);
    const isText = Array.isArray(replaced.text) && Object.keys(value).length === 1 && listReferences(value).length > 0;
    if (!isText || listReferences(replaced).length > 0) return replaced;
    return (replaced.text as unknown[]).join('');
  }
  return Object.fromEntries(Object.entries(args).map(([name, value]) => [name, replace(value)]));
}

/** Returns what the adapter or the node has returned, which may be any JSON value. */
export function unwrapResult(result: Fields): unknown {
  return WHOLE_RESULT in result ? result[WHOLE_RESULT] : result;
}

/** Follows a reference as far as the result has values. Null is none, as in `{id: null}` for a booking that was not made. */
export function followReference(result: unknown, reference: string) {
  const keys = reference.split('.');
  let value = result;
  let depth = 1;
  for (; depth < keys.length && listFields(value).includes(keys[depth]!); depth++) value = Object(value)[keys[depth]!];
  return {
    value,
    isWhole: depth === keys.length && value !== null,
    reached: keys.slice(0, depth).join('.'),
    wanted: keys.at(-1)!,
  };
}

function listFields(value: unknown): string[] {
  return isJsonContainer(value) ? Object.keys(value).filter((key) => Object(value)[key] !== null) : [];
}

const MAX_SHOWN_FIELDS = 12;
const MAX_SEARCHED_FIELDS = 1000;

/** Names the paths that exist where a reference has ended. If deeper ones end in its last key, it names those. */
export function describeReachedPaths({ value, reached, wanted }: ReturnType<typeof followReference>): string {
  const listBelow = (parent: unknown, path: string) =>
    listFields(parent).map((key) => ({ key, path: `${path}.${key}`, value: Object(parent)[key] }));
  const nearest = listBelow(value, reached);
  const all = [...nearest];
  for (const one of all)
    if (all.length < MAX_SEARCHED_FIELDS) all.push(...listBelow(one.value, one.path).slice(0, MAX_SEARCHED_FIELDS));
  const namesakes = all.filter(({ key }) => key === wanted);
  const paths = (namesakes.length > 0 ? namesakes : nearest).map(({ path }) => path);
  return paths.slice(0, MAX_SHOWN_FIELDS).join(', ') || `nothing below ${reached}`;
}
