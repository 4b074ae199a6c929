import { createWireWatch } from '../../../src/engine/run/members/wire-watch.js';
import { ADAPTER_NAME } from '../../../src/history/event.js';
import type { WireMessage } from '../../../src/history/traffic/conversation.js';
import type { TrafficExchange } from '../../../src/history/traffic/exchange.js';
import type { PlannedFault } from '../../../src/runtime/faults/fault.js';
import { type DurationDistribution, sampleDuration } from '../../../src/runtime/node-api/duration.js';
import type { FakeMember, FakeService, FakeTask, StoreCommand } from './program.js';

/**
 * The member, the store and the network of a fake service, in virtual time. Each task has a connection of its own, and each message
 * takes a millisecond. A fault that begins while the wire shows a request hits that request, as it does on the real hosts.
 */

export const MEMBER = 'n1';
const STORE = 'store1';
const LATENCY = 1e6;

export interface FakeClock {
  now(): number;
  schedule(time: number, action: () => void): unknown;
}

/** Undefined stands for a connection that was reset. */
type OnReply = (reply: number | undefined) => void;
type Request = Pick<TrafficExchange, 'protocol' | 'connection' | 'from' | 'to' | 'role' | 'resources'>;

interface Incarnation extends FakeMember {
  /** The requests of clients that it has not answered. */
  open: Set<OnReply>;
}

/** A hold always lasts until its limit here, by when the other request has ended. */
function limitOf({ options }: PlannedFault): number {
  const { limit, span } = options as { limit?: number; span: DurationDistribution };
  return limit ?? sampleDuration(span, () => 0);
}

export function createFakeMachines(service: FakeService, { now, schedule }: FakeClock) {
  const wire = createWireWatch();
  const store = new Map<string, number>();
  const firedFaults = new Set<number>();
  /** What lets each held request go on, by the number of its fault. */
  const held = new Map<number, () => void>();
  let member: Incarnation | undefined;
  let aimed: PlannedFault | undefined;
  let hasExit = false;
  let connections = 0;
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

  function call(request: Request, message: string, serve: (reply: OnReply) => void, onReply: OnReply): void {
    const exchange: TrafficExchange = {
      ...request,
      request: message,
      message,
      label: message,
      start: now(),
      outcome: 'unanswered',
    };
    const fault = show(exchange, false);
    function reply(value: number | undefined): void {
      if (value === undefined) return travel(() => onReply(undefined));
      Object.assign(exchange, { replied: now(), reply: String(value), outcome: 'ok' });
      show(exchange, true);
      if (fault?.fault === 'lose-reply') {
        exchange.outcome = 'reply-lost';
        wire.noteLostReply();
        return travel(() => onReply(undefined));
      }
      travel(() => {
        exchange.end = now();
        onReply(value);
      });
    }
    const send = () =>
      travel(() => {
        exchange.arrival = now();
        serve(reply);
        if (fault?.fault === 'crash') crash();
      });
    if (fault?.fault !== 'hold' && fault?.fault !== 'delay') return send();
    held.set(fault.number, send);
    schedule(now() + limitOf(fault), () => release(fault.number));
  }

  function release(number: number): void {
    const send = held.get(number);
    held.delete(number);
    send?.();
  }

  function execute({ command, key, value }: StoreCommand): number {
    if (command !== 'GET') store.set(key, command === 'SET' ? value : (store.get(key) ?? 0) + value);
    return store.get(key) ?? 0;
  }

  function runTask(owner: Incarnation, task: FakeTask<unknown>, onEnd: (status: number) => void): void {
    const connection = ++connections;
    function resume(input: number | undefined): void {
      if (member !== owner) return;
      let step: ReturnType<typeof task.next>;
      try {
        step = input === undefined ? task.throw(new Error('connection reset')) : task.next(input);
      } catch {
        return onEnd(500);
      }
      if (step.done) return onEnd(typeof step.value === 'number' ? step.value : 200);
      const wanted = step.value;
      if ('sleepMs' in wanted) return void schedule(now() + wanted.sleepMs * 1e6, () => resume(0));
      const role = wanted.command === 'GET' ? 'read' : 'write';
      const request = {
        protocol: 'redis',
        connection,
        from: MEMBER,
        to: STORE,
        role,
        resources: [wanted.key],
      } satisfies Request;
      call(request, `${wanted.command} ${wanted.key}`, (reply) => reply(execute(wanted)), resume);
    }
    resume(0);
  }

  function start(): void {
    if (member !== undefined || hasExit) return;
    const started: Incarnation = {
      memory: {},
      open: new Set(),
      spawn: (task) => schedule(now(), () => runTask(started, task, () => {})),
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

  function handle(operation: 'pay' | 'cancel', reply: OnReply): void {
    const owner = member;
    if (owner === undefined) return reply(undefined);
    owner.open.add(reply);
    runTask(owner, service[operation]!(owner), (status) => {
      if (member === owner && owner.open.delete(reply)) reply(status);
    });
  }

  start();
  return {
    wire,
    store,
    firedFaults,
    hasExit: () => hasExit,
    isBusy: () => messagesInFlight > 0 || held.size > 0,
    send(operation: 'pay' | 'cancel', onReply: OnReply): void {
      const request = {
        protocol: 'http',
        connection: ++connections,
        from: ADAPTER_NAME,
        to: MEMBER,
        role: 'write',
      } satisfies Request;
      call(request, `POST /${operation}`, (reply) => handle(operation, reply), onReply);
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
