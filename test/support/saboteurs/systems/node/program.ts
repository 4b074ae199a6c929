import { ERROR_CODES } from '../../../../../src/history/error-codes.js';
import type { Message } from '../../../../../src/hosts/node-api/message.js';
import type { NodeContext, NodeProgram } from '../../../../../src/hosts/node-api/program.js';
import { sum } from '../../../../../src/support/numbers.js';
import { type Blueprint, type Fields, hasOperation, type OperationBlueprint } from '../blueprint.js';
import { startBroadcast } from './broadcast.js';
import { startFailover } from './failover.js';
import { startClientLock, startLease, startLock } from './locks.js';
import { startMarkerlessSnapshots } from './markerless-snapshots.js';
import { getPath, readArguments, setPath, writeFields } from './names.js';
import { startReplica } from './replica.js';
import type { Outcome, StartService } from './service.js';
import { startSnapshots } from './snapshots.js';

const PROTOCOLS: Partial<Record<Blueprint['data'], StartService>> = {
  lock: (node, system, balances) =>
    (hasOperation(system, 'acquire') ? startClientLock : startLock)(node, system, balances),
  lease: startLease,
  broadcast: startBroadcast,
  snapshots: (node, system, balances) =>
    (system.algorithm ? startMarkerlessSnapshots : startSnapshots)(node, system, balances),
};

/** Returns the node of a generated system. It validates requests and translates them for its service. */
export function createProgram(system: Blueprint): NodeProgram<{ balances?: Record<string, number> }> {
  const { session, warmUpMs } = system;
  const start = PROTOCOLS[system.data] ?? (system.architecture === 'failover' ? startFailover : startReplica);
  return (node, { balances = {} }) => {
    const service = start(system.sabotage === 'forgets at a restart' ? withEmptyDisk(node) : node, system, balances);
    /** A copy of a request gets no second reply, which might contradict the first. */
    const seenRequests = new Set<string>();
    let isWarm = warmUpMs === 0;
    if (!isWarm) node.after(warmUpMs, () => (isWarm = true));

    function reply(request: Message, operation: OperationBlueprint, { fields, code, token }: Outcome): void {
      const type = operation.replyType ?? `${operation.name}_ok`;
      const body = code === undefined ? { ...writeFields(operation, fields!), type } : { type: 'error', code };
      if (session !== undefined && token !== undefined) setPath(body, session, token);
      node.reply(request, body);
    }

    function serve(request: Message, operation: OperationBlueprint): void {
      const { src, body } = request;
      const id = `${src} ${body.msg_id}`;
      if (seenRequests.has(id)) return;
      seenRequests.add(id);
      const args = readArguments(system, operation, body);
      const respond = (outcome: Outcome) => reply(request, operation, outcome);
      if (!isWarm) return respond({ code: ERROR_CODES.temporarilyUnavailable.code });
      if (!areValid(system, args, balances)) return respond({ code: ERROR_CODES.malformedRequest.code });
      service.execute({ id, kind: operation.kind, args, token: session && getPath(body, session) }, respond);
    }

    const operations = system.operations.map((one) => [
      one.request ?? one.name,
      (request: Message) => serve(request, one),
    ]);
    return { ...service.handlers, ...Object.fromEntries(operations) };
  };
}

function withEmptyDisk(node: NodeContext): NodeContext {
  node.disk.truncate(0);
  return node;
}

function areValid(system: Blueprint, args: Fields, balances: Record<string, number>): boolean {
  const isAccount = (name: unknown) => typeof name === 'string' && Object.hasOwn(balances, name);
  const isNumber = (value: unknown) => (system.hasDecimals ? typeof value === 'number' : Number.isInteger(value));
  const isParty = (value: unknown) => system.accounts === undefined || isAccount(value);
  const isStep = (step: unknown) => Array.isArray(step) && ['r', 'w', 'append'].includes(step[0]) && step.length === 3;
  const tests: Record<string, (value: Fields[string]) => boolean> = {
    tx: (tx) => typeof tx === 'string' && tx !== '',
    key: (key) => typeof key === 'string' || Number.isInteger(key),
    from: isParty,
    to: isParty,
    account: isAccount,
    amount: (amount) => isNumber(amount) && amount > 0,
    delta: isNumber,
    seat: isNumber,
    bidder: (bidder) => typeof bidder === 'string',
    id: (id) => typeof id === 'string',
    isShared: (isShared) => typeof isShared === 'boolean',
    legs: (legs) =>
      Array.isArray(legs) &&
      legs.length > 0 &&
      legs.every((leg) => isAccount(leg?.account) && isNumber(leg.change)) &&
      sum(legs.map(({ change }) => change)) === 0,
    ops: (ops) => Array.isArray(ops) && ops.every(isStep),
  };
  return Object.entries(args).every(([name, value]) => value !== undefined && (tests[name]?.(value) ?? true));
}
