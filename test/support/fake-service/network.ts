import { createWireWatch } from '../../../src/features/clusters/supervision/wire-watch.js';
import type { WireMessage } from '../../../src/features/simulators/network/wire.js';
import type { TrafficExchange } from '../../../src/history/exchange.js';
import { type DurationDistribution, sampleDuration } from '../../../src/hosts/node-api/duration.js';
import type { PlannedFault } from '../../../src/system/faults/fault.js';

/**
 * The network of a fake service, in virtual time. Each message takes a millisecond, and is first shown to the trials. A fault that
 * they begin at that moment hits that message, as it does on the real hosts. For example, a lost reply to `SET total` lets the store
 * execute the command, and then resets the member's connection.
 */

const LATENCY = 1e6;

export interface FakeClock {
  now(): number;
  schedule(time: number, action: () => void): unknown;
}

/** Undefined stands for a connection that was reset. */
export type OnReply<Reply> = (reply: Reply | undefined) => void;

/** Its text is the same as its `message`, unless it has a `request`. */
export type FakeRequest = Pick<
  TrafficExchange,
  'protocol' | 'connection' | 'from' | 'to' | 'role' | 'resources' | 'transaction' | 'label' | 'isCounter'
> & {
  message: string;
  request?: string;
};

export type FakeNetwork = ReturnType<typeof createFakeNetwork>;

/** `crashMember` is called when a request arrives at which a crash is aimed. */
export function createFakeNetwork({ now, schedule }: FakeClock, crashMember: () => void) {
  const wire = createWireWatch();
  /** What lets each held message go on, by the number of its fault. */
  const held = new Map<number, () => void>();
  let aimed: PlannedFault | undefined;
  let connections = 0;
  let messagesInFlight = 0;

  function travel(arrive: () => void): void {
    messagesInFlight++;
    schedule(now() + LATENCY, () => {
      messagesInFlight--;
      arrive();
    });
  }

  function travelAfterHold(fault: PlannedFault | undefined, arrive: () => void): void {
    if (fault?.fault !== 'hold' && fault?.fault !== 'delay') return travel(arrive);
    held.set(fault.number, () => travel(arrive));
    schedule(now() + limitOf(fault), () => release(fault.number));
  }

  function release(faultNumber: number): void {
    const send = held.get(faultNumber);
    held.delete(faultNumber);
    send?.();
  }

  /** Shows a message to the trials, and returns the fault that they have aimed at it. */
  function show(exchange: TrafficExchange, isReply: boolean): PlannedFault | undefined {
    const from = isReply ? exchange.to : exchange.from;
    const to = isReply ? exchange.from : exchange.to;
    aimed = undefined;
    wire.observe({ exchange, isReply, isFromClient: !isReply, from, to } as WireMessage);
    return aimed;
  }

  /** Sends a request. `serve` runs when it arrives, and `onReply` when its reply is back. */
  function call<Reply>(
    request: FakeRequest,
    serve: (reply: OnReply<Reply>) => void,
    onReply: OnReply<Reply>,
    formatReply: (reply: Reply) => string = JSON.stringify,
  ): void {
    const { message } = request;
    const exchange: TrafficExchange = {
      request: message,
      label: message,
      ...request,
      start: now(),
      outcome: 'unanswered',
    };
    const reset = () => travel(() => onReply(undefined));
    const fault = show(exchange, false);
    function reply(value: Reply | undefined): void {
      if (value === undefined) return reset();
      Object.assign(exchange, { replied: now(), reply: formatReply(value), outcome: 'ok' });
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
      if (fault?.fault === 'crash') crashMember();
    });
  }

  /** Aims a fault at the message that is being shown. */
  function aim(fault: PlannedFault): void {
    aimed = fault;
  }

  const isBusy = () => messagesInFlight > 0 || held.size > 0;
  return { wire, call, aim, release, isBusy, openConnection: () => ++connections };
}

/** A hold always lasts until its limit here, by when the other request has ended. */
function limitOf({ options }: PlannedFault): number {
  const { limit, span } = options as { limit?: number; span: DurationDistribution };
  return limit ?? sampleDuration(span, () => 0);
}
