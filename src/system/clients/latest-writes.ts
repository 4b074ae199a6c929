import { canonicalJson } from '../../history/json/exact-json.js';
import type { ClientOperation } from './operation.js';
import type { OperationRequest } from './session.js';

type Fields = Record<string, unknown>;

interface ReadableSystem {
  operations: Readonly<Record<string, ClientOperation>>;
  /** With a model, any argument may name what an update changes, so a read takes all those that both have. */
  model?: object | undefined;
}

/** A read that shows the effect of an update. Its other arguments are drawn as usual. */
export interface ReadOfUpdate {
  name: string;
  arguments: Fields;
}

/** Returns the reads among `reads` that ask for the keys or accounts of an update. A transaction is read by another one. */
export function listReadsOfUpdate(
  { operations, model }: ReadableSystem,
  reads: readonly string[],
  { name, arguments: args }: Pick<OperationRequest, 'name' | 'arguments'>,
): ReadOfUpdate[] {
  const meaningOf = (operation: string) => operations[operation].meaning?.means ?? operation;
  if (meaningOf(name) === 'txn' && Array.isArray(args.ops)) {
    const keys = new Set(args.ops.flatMap((op) => (Array.isArray(op) && op[0] !== 'r' ? [op[1]] : [])));
    return keys.size === 0 ? [] : [{ name, arguments: { ops: [...keys].map((key) => ['r', key, null]) } }];
  }
  const account = args.account ?? (meaningOf(name) === 'transfer' ? args.to : undefined);
  return reads.flatMap((read) => {
    const { feature, constants = {}, arguments: schema } = operations[read];
    if (feature !== undefined || meaningOf(read) === 'snapshot') return [];
    const { properties = {} } = Object(schema);
    const subjects = Object.entries({ ...(model && args), key: args.key, account }).filter(
      ([field, value]) => value !== undefined && field in properties && !(field in constants),
    );
    return { name: read, arguments: Object.fromEntries(subjects) };
  });
}

/** The latest writes are the likeliest to be missing somewhere. */
const MAX_READS_PER_NODE = 8;

/** Remembers the reads of the latest updates, each with the client that wrote last. It omits those that need an earlier result. */
export function createLatestWrites(system: ReadableSystem, reads: readonly string[]) {
  const independent = reads.filter((name) => system.operations[name].references === undefined);
  /** In the order of the last updates. */
  const latest = new Map<string, { read: ReadOfUpdate; writer: string }>();
  return {
    add(update: Pick<OperationRequest, 'name' | 'arguments'>, writer: string): void {
      for (const read of listReadsOfUpdate(system, independent, update)) {
        const id = canonicalJson(read);
        latest.delete(id);
        latest.set(id, { read, writer });
      }
    },
    list: () => [...latest.values()].slice(-MAX_READS_PER_NODE),
  };
}
