import { ADAPTER_NAME } from '../../../src/history/event.js';
import { EPOCH_SECONDS } from '../../../src/hosts/sim/clock.js';
import type { PlannedFault } from '../../../src/system/faults/fault.js';
import { createFakeNetwork, type FakeClock, type FakeNetwork, type FakeRequest, type OnReply } from './network.js';
import type { FakeMember, FakeOperation, FakeReply, FakeService, FakeTask, StoreCommand, StubCall } from './program.js';
import { createFakeStore } from './store.js';

/**
 * The member, the store and the stub of a fake service, in virtual time. The member runs each request as a task: a generator that
 * yields a command for the store, a call to the stub, or a sleep, and is resumed with the result. A crash drops all of its tasks.
 */

export const MEMBER = 'n1';
const STORE = 'store1';
const STUB = 'provider1';

/** The member from one start to the next crash. */
interface Incarnation extends FakeMember {
  /** The requests of clients that it has not answered. */
  open: Set<OnReply<FakeReply>>;
}

type FakeStore = ReturnType<typeof createFakeStore>;
/** Runs a task for as long as `isAlive`. `onEnd` gets the reply that its result stands for. */
type RunTask = (task: FakeTask<unknown>, isAlive: () => boolean, onEnd: (reply: FakeReply) => void) => void;

export function createFakeMachines(service: FakeService, clock: FakeClock) {
  const store = createFakeStore(clock.now);
  const network = createFakeNetwork(clock, () => member.crash());
  const member = createFakeMember(service, clock, store, createTaskRunner(service, clock, network, store));
  const firedFaults = new Set<number>();
  member.start();
  return {
    wire: network.wire,
    store,
    firedFaults,
    hasExit: member.hasExit,
    isBusy: network.isBusy,
    send(operation: FakeOperation, args: Record<string, unknown>, onReply: OnReply<FakeReply>): void {
      const isRead = operation === 'show';
      const request: FakeRequest = {
        protocol: 'http',
        connection: network.openConnection(),
        from: ADAPTER_NAME,
        to: MEMBER,
        role: isRead ? 'read' : 'write',
        message: `${isRead ? 'GET' : 'POST'} /${operation}`,
      };
      network.call(request, (reply) => member.handle(operation, args, reply), onReply);
    },
    beginFault(fault: PlannedFault): void {
      firedFaults.add(fault.number);
      const isImmediate = fault.fault === 'crash' && !('when' in fault.trigger);
      if (isImmediate) member.crash();
      else network.aim(fault);
    },
    endFault({ fault, number }: PlannedFault): void {
      if (fault === 'crash') member.start();
      if (fault === 'hold') network.release(number);
    },
    restartWithEmptyStore(): void {
      member.crash();
      store.clear();
      member.start();
    },
  };
}

interface MemberProcess {
  start(): void;
  crash(): void;
  handle(operation: FakeOperation, args: Record<string, unknown>, reply: OnReply<FakeReply>): void;
  hasExit(): boolean;
}

function createFakeMember(
  service: FakeService,
  { now, schedule }: FakeClock,
  store: FakeStore,
  runTask: RunTask,
): MemberProcess {
  let current: Incarnation | undefined;
  let hasExit = false;

  function start(): void {
    if (current !== undefined || hasExit) return;
    const isAlive = () => current === started;
    const started: Incarnation = {
      memory: {},
      open: new Set(),
      spawn: (task) => schedule(now(), () => runTask(task, isAlive, () => {})),
      readClock: () => Math.round(1000 * EPOCH_SECONDS + now() / 1e6),
      generateId: store.generateId,
      exit() {
        hasExit = true;
        crash();
      },
    };
    current = started;
    if (service.start) started.spawn(service.start(started));
  }

  function crash(): void {
    for (const reset of current?.open ?? []) reset(undefined);
    current = undefined;
  }

  function handle(operation: FakeOperation, args: Record<string, unknown>, reply: OnReply<FakeReply>): void {
    const owner = current;
    if (owner === undefined) return reply(undefined);
    owner.open.add(reply);
    const isAlive = () => current === owner;
    runTask(service[operation]!(owner, args), isAlive, (result) => {
      if (isAlive() && owner.open.delete(reply)) reply(result);
    });
  }

  return { start, crash, handle, hasExit: () => hasExit };
}

/** Each task has a connection of its own to the store. */
function createTaskRunner(
  service: FakeService,
  { now, schedule }: FakeClock,
  network: FakeNetwork,
  store: FakeStore,
): RunTask {
  const protocol: FakeRequest['protocol'] = service.protocol ?? 'redis';
  let stubCalls = 0;

  function callStore(connection: number, command: StoreCommand, onReply: OnReply<number>): void {
    const request = { protocol, connection, from: MEMBER, to: STORE, ...describeCommand(command, service) };
    network.call(request, (reply) => reply(store.execute(command)), onReply);
  }

  function callStub({ path, body, idempotencyKey }: StubCall, onReply: OnReply<number>): void {
    const message = `POST ${path}`;
    const request = `${message}${idempotencyKey ? ` (idempotency-key: ${idempotencyKey})` : ''} ${JSON.stringify(body)}`;
    network.call(
      {
        protocol: 'http',
        connection: network.openConnection(),
        from: MEMBER,
        to: STUB,
        role: 'write',
        message,
        request,
      },
      (reply) => reply(2e7 + ++stubCalls),
      onReply,
      (id) => `201 {"id":${id}}`,
    );
  }

  return (task, isAlive, onEnd) => {
    const connection = network.openConnection();
    function resume(input: number | undefined): void {
      if (!isAlive()) return;
      let step: ReturnType<typeof task.next>;
      try {
        step = input === undefined ? task.throw(new Error('connection reset')) : task.next(input);
      } catch {
        return onEnd({ status: 500 });
      }
      if (step.done)
        return onEnd(typeof step.value === 'number' ? { status: step.value } : { status: 200, ...Object(step.value) });
      const wanted = step.value;
      if ('sleepMs' in wanted) schedule(now() + wanted.sleepMs * 1e6, () => resume(0));
      else if ('path' in wanted) callStub(wanted, resume);
      else callStore(connection, wanted, resume);
    }
    resume(0);
  };
}

/** Returns what a real decoder would report of a command. Like those, it gives one name to the keys that differ only in their IDs. */
function describeCommand(
  { command, key }: StoreCommand,
  { nameKey = (name) => name.replace(/\d+$/, '*'), tableOf = (name) => name }: FakeService,
): Omit<FakeRequest, 'protocol' | 'connection' | 'from' | 'to'> {
  if (command === 'BEGIN' || command === 'COMMIT')
    return { role: 'transaction', transaction: command === 'BEGIN' ? 'begin' : 'end', message: command };
  const name = nameKey(key);
  const isRead = command === 'GET' || command === 'KEYS';
  return {
    role: isRead ? 'read' : 'write',
    resources: [tableOf(name)],
    message: `${command} ${name}`,
    label: `${command} ${tableOf(name)}`,
    ...(command === 'INCRBY' && { isCounter: true }),
  };
}
