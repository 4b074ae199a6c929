import type { NewEvent } from '../../history/event.js';
import { createLazyJson } from '../../history/json/lazy-json.js';
import {
  isRefusingResult,
  replaceReferences,
  sourceOfReference,
  type UnresolvedEvent,
  unwrapResult,
} from '../../history/references.js';
import { addIfAbsent, getOrCreate, groupByKey } from '../../support/collections.js';
import type { OperationCompletion, OperationRequest } from './session.js';

/** The successful results of one run, from which references get their values. */
export interface EarlierResults {
  /** `source` is the name of the operation, or of its step. */
  remember(source: string, completion: OperationCompletion | undefined): void;
  /** The references to one source share a result: the latest that has all their paths, or up to `age` such results earlier. */
  fill(request: OperationRequest, references: readonly string[], age?: number): OperationRequest | MissingValue;
  /** `client` is the one whose step is skipped. */
  recordMissing(missing: MissingValue, client?: string): void;
}

export interface MissingValue extends UnresolvedEvent {
  why: string;
}

const MAX_RESULTS = 1000;
const MAX_SHOWN_FIELDS = 12;

export function createEarlierResults(record: (event: NewEvent) => void): EarlierResults {
  /** The latest comes first. */
  const bySource = new Map<string, OperationCompletion[]>();
  const recorded = new Set<string>();
  return {
    remember(source, completion) {
      if (completion?.kind !== 'ok' || isRefusingResult(completion.result)) return;
      const results = getOrCreate(bySource, source, () => []);
      if (results.unshift(completion) > MAX_RESULTS) results.pop();
    },
    fill(request, references, age = 0) {
      if (references.length === 0) return request;
      const values = new Map<string, unknown>();
      const sources: Record<string, number> = {};
      for (const [source, own] of groupByKey(references, sourceOfReference)) {
        const results = bySource.get(source) ?? [];
        const usable: OperationCompletion[] = [];
        for (const one of results)
          if (own.every((from) => followPath(one, from).isWhole) && usable.push(one) > age) break;
        const chosen = usable.at(-1);
        if (chosen === undefined) return explainMissing(request.name, own, results[0]);
        for (const from of own) {
          values.set(from, followPath(chosen, from).value);
          sources[from] = chosen.invoke;
        }
      }
      const written = request.arguments;
      return { ...request, arguments: replaceReferences(written, values), filled: { arguments: written, sources } };
    },
    recordMissing({ why, ...missing }, client) {
      if (client !== undefined || addIfAbsent(recorded, `${missing.from} ${missing.lacksPath}`))
        record({ v: 'run', k: 'unresolved', why, body: createLazyJson({ ...missing, ...(client && { client }) }) });
    },
  };
}

/** Follows a reference as far as the result has values. Null is none, as in `{id: null}` for a booking that was not made. */
function followPath({ result }: OperationCompletion, reference: string) {
  const keys = reference.split('.');
  let [value, depth] = [unwrapResult(result), 1];
  for (; depth < keys.length && listFields(value).includes(keys[depth]!); depth++) value = Object(value)[keys[depth]!];
  return { value, isWhole: depth === keys.length && value !== null, reached: keys.slice(0, depth).join('.') };
}

function listFields(value: unknown): string[] {
  return typeof value === 'object' ? Object.keys(value ?? {}).filter((key) => Object(value)[key] !== null) : [];
}

function explainMissing(
  name: string,
  references: readonly string[],
  latest: OperationCompletion | undefined,
): MissingValue {
  const from = references.find((one) => latest === undefined || !followPath(latest, one).isWhole)!;
  const [lead, source] = [`"${name}" was not sent, because it needs {from: ${from}}`, sourceOfReference(from)];
  if (latest === undefined) return { from, lacksPath: false, why: `${lead} and no "${source}" had succeeded` };
  const { value, reached } = followPath(latest, from);
  const paths = listFields(value)
    .slice(0, MAX_SHOWN_FIELDS)
    .map((key) => `${reached}.${key}`);
  const found = paths.join(', ') || `nothing below ${reached}`;
  return { from, lacksPath: true, why: `${lead} and no result of "${source}" had that path. The latest had ${found}` };
}
