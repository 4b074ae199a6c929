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
    if (typeof value !== 'object' || value === null) return value;
    if (Array.isArray(value)) return value.map(replace);
    const reference = readReference(value);
    if (reference !== undefined) return values.has(reference) ? values.get(reference) : value;
    const replaced = replaceReferences(value as Fields, values);
    const isText = Array.isArray(replaced.text) && Object.keys(value).length === 1 && listReferences(value).length > 0;
    return isText && listReferences(replaced).length === 0 ? (replaced.text as unknown[]).join('') : replaced;
  }
  return Object.fromEntries(Object.entries(args).map(([name, value]) => [name, replace(value)]));
}

/** Returns what the adapter or the node has returned, which may be any JSON value. */
export function unwrapResult(result: Fields): unknown {
  return WHOLE_RESULT in result ? result[WHOLE_RESULT] : result;
}

/** Whether a result reports that its request was refused, by `ok`, `result` or an HTTP `status`. */
export function isRefusingResult({ ok, result, status }: Fields): boolean {
  return ok === false || result === 'refused' || (typeof status === 'number' && status >= 400 && status < 600);
}
