import { type NewEvent, userOfArguments } from '../../history/event.js';
import { createLazyJson } from '../../history/json/lazy-json.js';
import {
  describeReachedPaths,
  followReference,
  replaceReferences,
  sourceOfReference,
  type UnresolvedEvent,
  unwrapResult,
} from '../../history/references.js';
import { addIfAbsent } from '../../support/collections.js';
import type { OperationCompletion, OperationRequest } from '../../system/clients/session.js';

/** The successful results of one run, from which references get their values. */
export interface EarlierResults {
  /** `source` is the name that references use, such as that of a step. */
  remember(operation: string, completion: OperationCompletion | undefined, source?: string, user?: string): void;
  /**
   * The references to one source share a result: the latest that has all their paths, or up to `age` such results earlier. A user's
   * request takes only that user's results, unless the source is an operation that only others send.
   */
  fill(request: OperationRequest, references: readonly string[], age?: number): OperationRequest | MissingValue;
  /** `client` is the one whose step is skipped. */
  recordMissing(missing: MissingValue, client?: string): void;
  /** Returns a function that forgets all later results. */
  save(): () => void;
  /** The arguments and the result of each request of `given`. */
  given: unknown[];
}

export interface MissingValue extends UnresolvedEvent {
  why: string;
}

const MAX_RESULTS = 1000;

export function createEarlierResults(
  record: (event: NewEvent) => void,
  isAcknowledged: (operation: string, completion: OperationCompletion) => boolean,
  usersOf: (operation: string) => readonly string[] | undefined = () => undefined,
): EarlierResults {
  /** The latest comes first. A user's results are also listed under a source such as `book by ann`. */
  let bySource = new Map<string, OperationCompletion[]>();
  const recorded = new Set<string>();
  return {
    given: [],
    remember(operation, completion, source = operation, user = undefined) {
      if (completion === undefined || !isAcknowledged(operation, completion)) return;
      for (const key of user === undefined ? [source] : [source, nameOwnSource(source, user)]) {
        const results = bySource.getOrInsertComputed(key, () => []);
        if (results.unshift(completion) > MAX_RESULTS) results.pop();
      }
    },
    fill(request, references, age = 0) {
      if (references.length === 0) return request;
      const values = new Map<string, unknown>();
      const sources: Record<string, number> = {};
      const user = userOfArguments(request.arguments);
      for (const [source, own] of Map.groupBy(references, sourceOfReference)) {
        const isOwn =
          user !== undefined && (usersOf(source)?.includes(user) || bySource.has(nameOwnSource(source, user)));
        const results = bySource.get(isOwn ? nameOwnSource(source, user) : source) ?? [];
        const usable: OperationCompletion[] = [];
        for (const one of results)
          if (own.every((from) => followPath(one, from).isWhole) && usable.push(one) > age) break;
        const chosen = usable.at(-1);
        if (chosen === undefined) return explainMissing(request.name, own, results[0], isOwn ? user : undefined);
        for (const from of own) {
          values.set(from, followPath(chosen, from).value);
          sources[from] = chosen.invoke;
        }
      }
      const written = request.arguments;
      return { ...request, arguments: replaceReferences(written, values), filled: { arguments: written, sources } };
    },
    save() {
      const copy = (all: typeof bySource) => new Map([...all].map(([source, results]) => [source, [...results]]));
      const saved = copy(bySource);
      return () => void (bySource = copy(saved));
    },
    recordMissing({ why, ...missing }, client) {
      if (client !== undefined || addIfAbsent(recorded, `${missing.from} ${missing.lacksPath}`))
        record({ v: 'run', k: 'unresolved', why, body: createLazyJson({ ...missing, ...(client && { client }) }) });
    },
  };
}

const nameOwnSource = (source: string, user: string) => `${source} by ${user}`;

const followPath = ({ result }: OperationCompletion, from: string) => followReference(unwrapResult(result), from);

function explainMissing(
  name: string,
  references: readonly string[],
  latest: OperationCompletion | undefined,
  user: string | undefined,
): MissingValue {
  const from = references.find((one) => latest === undefined || !followPath(latest, one).isWhole)!;
  const lead = `"${name}" was not sent, because it needs {from: ${from}}`;
  const source = `"${sourceOfReference(from)}"${user === undefined ? '' : ` by ${user}`}`;
  if (latest === undefined) return { from, lacksPath: false, why: `${lead} and no ${source} had succeeded` };
  const found = describeReachedPaths(followPath(latest, from));
  return { from, lacksPath: true, why: `${lead} and no result of ${source} had that path. The latest had ${found}` };
}
