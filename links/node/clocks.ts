/** Replaces the clocks with the simulator's. */
import { blockFor, incarnation, perIncarnation, requireOwnProcess } from './incarnation.js';
import { realRequire, replaceAccessor, replaceProperties, type Untyped } from './real.js';

/** A program that reads a clock this often in one step is waiting for it to advance, so the read takes SPIN_NS. */
const MAX_READS_PER_STEP = 10_000;
const SPIN_NS = 1e6;

/**
 * A reading takes a microsecond, so that timestamps of that resolution differ. Once the clocks are LARGE_LEAD_NS ahead of the
 * simulator's, it takes much less, so that a loop of readings does not skew them.
 */
const READ_NS = 1000;
const FAST_READ_NS = 10;
const LARGE_LEAD_NS = 100_000;

const reads = perIncarnation(() => ({ step: 0, count: 0 }));

function countRead(): void {
  const state = reads();
  if (state.step !== incarnation.step) [state.step, state.count] = [incarnation.step, 0];
  if (++state.count > MAX_READS_PER_STEP) blockFor(SPIN_NS);
  const elapsedNs = incarnation.leadNs < LARGE_LEAD_NS ? READ_NS : FAST_READ_NS;
  incarnation.nowNs += elapsedNs;
  incarnation.leadNs += elapsedNs;
}

function monotonicNs(): number {
  countRead();
  return incarnation.nowNs;
}

const uptimeNs = () => monotonicNs() - incarnation.startNs;

export function wallMs(): number {
  countRead();
  const { wallNs, leadNs } = incarnation;
  return Number(wallNs.slice(0, -6)) + Math.floor((Number(wallNs.slice(-6)) + leadNs) / 1e6);
}

function hrtime([seconds, nanoseconds] = [0, 0]): [number, number] {
  const elapsed = monotonicNs() - seconds * 1e9 - nanoseconds;
  return [Math.floor(elapsed / 1e9), elapsed % 1e9];
}
hrtime.bigint = () => BigInt(monotonicNs());

function installDate(): void {
  const RealDate = Date;
  function VirtualDate(...args: unknown[]) {
    if (new.target === undefined) return new RealDate(wallMs()).toString();
    return Reflect.construct(RealDate, args.length === 0 ? [wallMs()] : args, new.target);
  }
  // With a shared prototype, dates that Node.js creates are instances of the replacement too.
  VirtualDate.prototype = RealDate.prototype;
  RealDate.prototype.constructor = VirtualDate;
  replaceProperties(VirtualDate, { name: 'Date', now: wallMs, parse: RealDate.parse, UTC: RealDate.UTC });
  replaceProperties(globalThis, { Date: VirtualDate });
}

function installTemporal(): void {
  // Node.js can be built without Temporal.
  const { Temporal }: Untyped = globalThis;
  if (Temporal === undefined) return;
  const { Instant, Now } = Temporal;
  const { timeZoneId } = Now;
  function instant() {
    countRead();
    return new Instant(BigInt(incarnation.wallNs) + BigInt(incarnation.leadNs));
  }
  const zonedDateTimeISO = (zone = timeZoneId()) => instant().toZonedDateTimeISO(zone);
  replaceProperties(Now, {
    instant,
    zonedDateTimeISO,
    plainDateTimeISO: (zone: unknown) => zonedDateTimeISO(zone).toPlainDateTime(),
    plainDateISO: (zone: unknown) => zonedDateTimeISO(zone).toPlainDate(),
    plainTimeISO: (zone: unknown) => zonedDateTimeISO(zone).toPlainTime(),
  });
}

/** Atomics.wait() is the usual way to sleep synchronously. With one thread, nothing can end it early. */
function installSleep(): void {
  const realWait: Untyped = Atomics.wait;
  replaceProperties(Atomics, {
    wait(array: unknown, index: number, value: unknown, timeoutMs = Infinity) {
      const result = realWait(array, index, value, 0);
      if (result === 'timed-out') blockFor(timeoutMs * 1e6);
      return result;
    },
  });
}

/** Without an argument, these methods format the current time. */
function installDateFormat(): void {
  const { prototype } = Intl.DateTimeFormat;
  const boundFormatOf: Untyped = Object.getOwnPropertyDescriptor(prototype, 'format')!.get;
  const { formatToParts } = prototype;
  replaceAccessor(prototype, 'format', function () {
    const format = boundFormatOf.call(this);
    return (date = wallMs()) => format(date);
  });
  replaceProperties(prototype, {
    formatToParts(date = wallMs()) {
      return formatToParts.call(this, date);
    },
  });
}

/** Node.js reads its own clock for any time that the caller omits. */
function installUserTiming(): void {
  const { mark, measure }: Untyped = performance;
  const now = () => uptimeNs() / 1e6;
  const clearEntriesAtEnd = perIncarnation(() => {
    requireOwnProcess();
    return incarnation.cleanups.push(() => {
      performance.clearMarks();
      performance.clearMeasures();
    });
  });
  replaceProperties(performance, {
    now,
    mark(name: string, options?: { startTime?: number }) {
      clearEntriesAtEnd();
      return mark.call(performance, name, { ...options, startTime: options?.startTime ?? now() });
    },
    measure(name: string, start?: Untyped, end?: string) {
      clearEntriesAtEnd();
      const options = typeof start === 'object' ? { end, ...start } : { start, end };
      if (options.start === undefined || options.duration === undefined) options.end ??= now();
      return measure.call(performance, name, options);
    },
  });
}

export function installClocks(): void {
  installDate();
  installDateFormat();
  installTemporal();
  installSleep();
  installUserTiming();
  replaceProperties(process, { hrtime, uptime: () => uptimeNs() / 1e9 });
  replaceProperties(realRequire('node:os'), { uptime: () => monotonicNs() / 1e9 });
  const originMs = () =>
    (Number(incarnation.wallNs) - (incarnation.nowNs - incarnation.leadNs - incarnation.startNs)) / 1e6;
  replaceAccessor(performance, 'timeOrigin', originMs);
}
