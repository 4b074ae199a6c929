/** The calls of WASI preview 1 that read clocks or wait. */
import { ERRNO, refuseModule } from './errors.js';
import type { ModuleImports, Sandbox } from './sandbox.js';

/** Each reading advances the clocks by this many ns, so that no two are equal. */
const TICK = 10;
const WALL_CLOCK = 0;
const EVENT_TYPES = { CLOCK: 0, FD_READ: 1 } as const;
const SUBSCRIPTION_BYTES = 48;
const EVENT_BYTES = 32;

/** Counts a call that a loop may poll with, and lets time pass if it does. */
export function sleepIfBusy({ program, steps, busyLoops }: Sandbox): void {
  // With the overlay, only the polling goroutine sleeps.
  if (program.sources !== undefined) return;
  const until = steps.now + busyLoops.poll(1);
  // Such a loop keeps all other goroutines from running.
  if (program.isGo && busyLoops.isEndless())
    refuseModule('a goroutine loops without ever waiting, as that of signal.Notify does. Use "go run" as the command');
  const { stdin } = steps;
  while (steps.now < until && steps.stdin === stdin) steps.wait('idle', until);
}

export function createTimeCalls(sandbox: Sandbox): ModuleImports {
  const { steps, memory, descriptors } = sandbox;

  /** Returns the monotonic time at which a subscription is due. One for a descriptor is due now or never. */
  function dueTimeOf(subscription: number, calledAt: number): number {
    const bytes = memory.bytes();
    const type = bytes[subscription + 8];
    const id = memory.readU32(subscription + 16);
    if (type !== EVENT_TYPES.CLOCK) return type !== EVENT_TYPES.FD_READ || descriptors.isReadable(id) ? 0 : Infinity;
    const isAbsolute = (bytes[subscription + 40]! & 1) !== 0;
    if (isAbsolute && id === WALL_CLOCK) return Number(bytes.readBigUInt64LE(subscription + 24) - steps.wallOffset);
    return memory.readU64(subscription + 24) + (isAbsolute ? 0 : calledAt);
  }

  function writeEvent(event: number, subscription: number): void {
    const type = memory.bytes()[subscription + 8]!;
    // The fields are the subscription's user data, no error, the type, and for a descriptor one available byte.
    memory.writeU32(event, memory.readU32(subscription));
    memory.writeU32(event + 4, memory.readU32(subscription + 4));
    memory.writeU64(event + 8, type << 16);
    memory.writeU64(event + 16, type === EVENT_TYPES.CLOCK ? 0 : 1);
    memory.writeU64(event + 24, 0);
  }

  return {
    clock_res_get: (_id: number, out: number) => memory.writeU64(out, TICK),
    clock_time_get(id: number, _precision: bigint, out: number) {
      sleepIfBusy(sandbox);
      steps.now += TICK;
      if (id === WALL_CLOCK) memory.bytes().writeBigInt64LE(BigInt(steps.now) + steps.wallOffset, out);
      else memory.writeU64(out, steps.now);
    },
    sched_yield: () => sleepIfBusy(sandbox),
    poll_oneoff(subscriptions: number, events: number, count: number, out: number) {
      if (count === 0) return ERRNO.INVAL;
      sleepIfBusy(sandbox);
      const calledAt = steps.now;
      for (;;) {
        let ready = 0;
        let earliest = Infinity;
        for (let at = subscriptions; at < subscriptions + count * SUBSCRIPTION_BYTES; at += SUBSCRIPTION_BYTES) {
          const due = dueTimeOf(at, calledAt);
          if (due <= steps.now) writeEvent(events + ready++ * EVENT_BYTES, at);
          else earliest = Math.min(earliest, due);
        }
        if (ready > 0) return memory.writeU32(out, ready);
        steps.wait('idle', earliest);
      }
    },
  };
}
