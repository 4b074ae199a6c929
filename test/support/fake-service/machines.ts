import { createWireWatch } from '../../../src/engine/run/members/wire-watch.js';
import { ADAPTER_NAME } from '../../../src/history/event.js';
import type { WireMessage } from '../../../src/history/traffic/conversation.js';
import type { TrafficExchange } from '../../../src/history/traffic/exchange.js';
import type { PlannedFault } from '../../../src/runtime/faults/fault.js';
import { EPOCH_SECONDS } from '../../../src/runtime/hosts/sim/clock.js';
import { type DurationDistribution, sampleDuration } from '../../../src/runtime/node-api/duration.js';
import type { FakeMember, FakeOperation, FakeReply, FakeService, FakeTask, StoreCommand, StubCall } from './program.js';
import { createFakeStore } from './store.js';

/**
 * The member, the store, the stub and the network of a fake service, in virtual time. Each task has a connection of its own, and each message
 * takes a millisecond. A fault that begins while the wire shows a request hits that request, as it does on the real hosts.
 */

export const MEMBER = 'n1';
const STORE = 'store1';
const STUB = 'provider1';
const LATENCY = 1e6;

export interface FakeClock {
  now(): number;
  schedule(time: number, action: () => void): unknown;
}

/** Undefined stands for a connection that was reset. */
type OnReply<Reply> = (reply: Reply | undefined) => void;
/** Its text is the same as its `message`, unless it has a `request`. */
type Request = Pick<
  TrafficExchange,
  'protocol' | 'connection' | 'from' | 'to' | 'role' | 'resources' | 'transaction'
> & {
  message: string;
  request?: string;
};

interface Incarnation extends FakeMember {
  /** The requests of clients that it has not answered. */
  open: Set<OnReply<FakeReply>>;
}

/** A hold always lasts until its limit here, by when the other request has ended. */
function limitOf({ options }: PlannedFault): number {
  const { limit, span } = options as { limit?: number; span: DurationDistribution };
  return limit ?? sampleDuration(span, () => 0);
}

export function createFakeMachines(service: FakeService, { now, schedule }: FakeClock) {
  const wire = createWireWatch();
  const store = createFakeStore(now);
  const firedFaults = new Set<number>();
  /** What lets each held message go on, by the number of its fault. */
  const held = new Map<number, () => void>();
  let member: Incarnation | undefined;
  let aimed: PlannedFault | undefined;
  let hasExit = false;
  let connections = 0;
  let stubCalls = 0;
  let messagesInFlight = 0;

  function travel(arrive: () => void): void {
    messagesInFlight++;
    schedule(now() + LATENCY, () => {
      messagesInFlight--;
      arrive();
    });
  }

  /** Shows a message to the trials, and returns the fault that they have aimed at it. */
  function show(exchange: TrafficExchange, isReply: boolean): PlannedFault | undefined {
    const [from, to] = isReply ? [exchange.to, exchange.from] : [exchange.from, exchange.to];
    aimed = undefined;
    wire.observe({ exchange, isReply, isFromClient: !isReply, from, to } as WireMessage);
    return aimed;
  }

  function call<Reply>(request: Request, serve: (reply: OnReply<Reply>) => void, onReply: OnReply<Reply>): void {
    const { message } = request;
    const exchange: TrafficExchange = {
      request: message,
      ...request,
      label: message,
      start: now(),
      outcome: 'unanswered',
    };
    const reset = () => travel(() => onReply(undefined));
    const fault = show(exchange, false);
    function reply(value: Reply | undefined): void {
      if (value === undefined) return reset();
      const text = request.to === STUB ? `201 {"id":${value}}` : JSON.stringify(value);
      Object.assign(exchange, { replied: now(), reply: text, outcome: 'ok' });
      const faultAtReply = show(exchange, true);
      if (fault?.fault === 'lose-reply') {
        exchange.outcome = 'reply-lost';
        wire.noteLostReply();
        return reset();
      }
      travelAfterHold(faultAtReply, () => {
        exchange.end = now();
        onReply(value);
      });
    }
    if (fault?.fault === 'lose-request') {
      wire.noteLostReply();
      return reset();
    }
    travelAfterHold(fault, () => {
      exchange.arrival = now();
      serve(reply);
      if (fault?.fault === 'crash') crash();
    });
  }

  function travelAfterHold(fault: PlannedFault | undefined, arrive: () => void): void {
    if (fault?.fault !== 'hold' && fault?.fault !== 'delay') return travel(arrive);
    held.set(fault.number, () => travel(arrive));
    schedule(now() + limitOf(fault), () => release(fault.number));
  }

  function release(number: number): void {
    const send = held.get(number);
    held.delete(number);
    send?.();
  }

  function callStore(connection: number, wanted: StoreCommand, onReply: OnReply<number>): void {
    const { command, key } = wanted;
    const { protocol = 'redis' } = service;
    const role: Request['role'] = command === 'GET' ? 'read' : 'write';
    // Like the decoders, this gives the keys that differ only in their IDs one name.
    const name = key.replace(/\d+$/, '*');
    const details =
      command === 'BEGIN' || command === 'COMMIT'
        ? ({ role: 'transaction', transaction: command === 'BEGIN' ? 'begin' : 'end', message: command } as const)
        : { role, resources: [name], message: `${command} ${name}` };
    call(
      { protocol, connection, from: MEMBER, to: STORE, ...details },
      (reply) => reply(store.execute(wanted)),
      onReply,
    );
  }

  function callStub({ path, body, idempotencyKey }: StubCall, onReply: OnReply<number>): void {
    const message = `POST ${path}`;
    const request = `${message}${idempotencyKey ? ` (idempotency-key: ${idempotencyKey})` : ''} ${JSON.stringify(body)}`;
    call(
      { protocol: 'http', connection: ++connections, from: MEMBER, to: STUB, role: 'write', message, request },
      (reply) => reply(2e7 + ++stubCalls),
      onReply,
    );
  }

  function runTask(owner: Incarnation, task: FakeTask<unknown>, onEnd: (reply: FakeReply) => void): void {
    const connection = ++connections;
    function resume(input: number | undefined): void {
      if (member !== owner) return;
      let step: ReturnType<typeof task.next>;
      try {
        step = input === undefined ? task.throw(new Error('connection reset')) : task.next(input);
      } catch {
        return onEnd({ status: 500 });
      }
      if (step.done)
        return onEnd(typeof step.value === 'number' ? { status: step.value } : { status: 200, ...Object(step.value) });
      const wanted = step.value;
      if ('sleepMs' in wanted) return void schedule(now() + wanted.sleepMs * 1e6, () => resume(0));
      if ('path' in wanted) callStub(wanted, resume);
      else callStore(connection, wanted, resume);
    }
    resume(0);
  }

  function start(): void {
    if (member !== undefined || hasExit) return;
    const started: Incarnation = {
      memory: {},
      open: new Set(),
      spawn: (task) => schedule(now(), () => runTask(started, task, () => {})),
      readClock: () => Math.round(1000 * EPOCH_SECONDS + now() / 1e6),
      generateId: store.generateId,
      exit() {
        hasExit = true;
        crash();
      },
    };
    member = started;
    if (service.start) started.spawn(service.start(started));
  }

  function crash(): void {
    for (const reset of member?.open ?? []) reset(undefined);
    member = undefined;
  }

  function handle(operation: FakeOperation, args: Record<string, unknown>, reply: OnReply<FakeReply>): void {
    const owner = member;
    if (owner === undefined) return reply(undefined);
    owner.open.add(reply);
    runTask(owner, service[operation]!(owner, args), (result) => {
      if (member === owner && owner.open.delete(reply)) reply(result);
    });
  }

  start();
  return {
    wire,
    store,
    firedFaults,
    hasExit: () => hasExit,
    isBusy: () => messagesInFlight > 0 || held.size > 0,
    send(operation: FakeOperation, args: Record<string, unknown>, onReply: OnReply<FakeReply>): void {
      const [method, role] = operation === 'show' ? (['GET', 'read'] as const) : (['POST', 'write'] as const);
      const message = `${method} /${operation}`;
      call(
        { protocol: 'http', connection: ++connections, from: ADAPTER_NAME, to: MEMBER, role, message },
        (reply) => handle(operation, args, reply),
        onReply,
      );
    },
    beginFault(fault: PlannedFault): void {
      firedFaults.add(fault.number);
      const isImmediate = fault.fault === 'crash' && !('when' in fault.trigger);
      if (isImmediate) crash();
      else aimed = fault;
    },
    endFault({ fault, number }: PlannedFault): void {
      if (fault === 'crash') start();
      if (fault === 'hold') release(number);
    },
    restartWithEmptyStore(): void {
      crash();
      store.clear();
      start();
    },
  };
}
