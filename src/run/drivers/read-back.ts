/** Ends a run by reading what it wrote. A lost or stale write shows only if some read asks for its key. */

import { canonicalJson } from '../../history/json/exact-json.js';
import type { ScenarioWorkload } from '../../scenario/scenario.js';
import type { ClientOperation } from '../../system/clients/operation.js';
import type { OperationRequest } from '../../system/clients/session.js';
import type { DriverContext } from './driver.js';
import { type RequestGenerator, splitMix } from './requests.js';

type Fields = Record<string, unknown>;

/** A read that shows the effect of an update. Its other arguments are drawn as usual. */
export interface ReadOfUpdate {
  name: string;
  arguments: Fields;
}

/** Returns the reads among `reads` that ask for the keys or accounts of an update. A transaction is read by another one. */
export function listReadsOfUpdate(
  operations: Readonly<Record<string, ClientOperation>>,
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
    const subjects = Object.entries({ key: args.key, account }).filter(
      ([field, value]) => value !== undefined && field in properties && !(field in constants),
    );
    return { name: read, arguments: Object.fromEntries(subjects) };
  });
}

/** The latest writes are the likeliest to be missing somewhere. */
const MAX_READS_PER_NODE = 8;

/** Remembers the reads of the latest updates, each with the client that wrote last. It omits those that need an earlier result. */
export function createLatestWrites(operations: Readonly<Record<string, ClientOperation>>, reads: readonly string[]) {
  const independent = reads.filter((name) => operations[name].references === undefined);
  /** In the order of the last updates. */
  const latest = new Map<string, { read: ReadOfUpdate; writer: string }>();
  return {
    add(update: Pick<OperationRequest, 'name' | 'arguments'>, writer: string): void {
      for (const read of listReadsOfUpdate(operations, independent, update)) {
        const id = canonicalJson(read);
        latest.delete(id);
        latest.set(id, { read, writer });
      }
    },
    list: () => [...latest.values()].slice(-MAX_READS_PER_NODE),
  };
}

type ReadBackPorts = Pick<DriverContext, 'nodes' | 'operations' | 'clients' | 'now' | 'schedule'>;

/** Returns a generator that also remembers the updates of a workload, and the function that reads them at its end. */
export function createReadBack({ mix, route }: ScenarioWorkload, generator: RequestGenerator, ports: ReadBackPorts) {
  const { nodes, operations, clients } = ports;
  const { reads } = splitMix(mix, operations);
  const clientNames = [...clients.keys()];
  const latest = createLatestWrites(operations, reads);

  const requests: RequestGenerator = {
    ...generator,
    observe(client, request, completion) {
      generator.observe(client, request, completion);
      if (completion.kind !== 'fail' && !reads.includes(request.name)) latest.add(request, client);
    },
  };

  /** A client that stays with one node reads only there. The writer is among those, so it reads its own write either way. */
  function chooseReader(index: number, writer: string): string | undefined {
    if (route === 'any') return writer;
    const own = clientNames.filter((_, i) => i % nodes.length === index);
    return own.includes(writer) ? writer : own[0];
  }

  function readBack(done: () => void): void {
    const planned = latest
      .list()
      .flatMap(({ read, writer }) => nodes.map((at, i) => ({ read, at, client: chooseReader(i, writer) })));
    // A follower would only turn away each further read, and a silent node would cost a timeout for each.
    const failed = new Set<string>();
    function next(): void {
      if (planned.length === 0) return done();
      const { read, at, client } = planned.shift()!;
      if (client === undefined || failed.has(at)) return next();
      const drawn = generator.generateFor(client, clientNames.indexOf(client), { at, name: read.name });
      if (drawn.name !== read.name || drawn.at !== at) return next();
      clients.get(client)!.perform({ ...drawn, arguments: { ...drawn.arguments, ...read.arguments } }, (completion) => {
        if (completion?.kind !== 'ok') failed.add(at);
        ports.schedule(ports.now(), next);
      });
    }
    next();
  }

  return { requests, readBack };
}
