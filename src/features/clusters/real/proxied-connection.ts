import type { Host } from '../../../hosts/host.js';
import type { SocketAddress, TcpSegment } from '../../simulators/network/packets.js';
import { createPartialRequests, type PartialRequestPorts } from '../../simulators/network/partial-requests.js';
import { createReplyWatch, type ReplyingMachine } from '../../simulators/network/reply-loss.js';
import type { NetworkTap } from '../../simulators/network/tap.js';
import {
  decideWrite,
  listAnsweredRequests,
  type WireListener,
  type WireMessage,
} from '../../simulators/network/wire.js';
import { createLiveDecoders, KNOWN_PROTOCOLS } from '../capture/live-decoding.js';
import { createTurnReader } from '../traffic/turns.js';
import type { ConnectionFilter } from './tcp-proxy.js';

/**
 * Gives a real connection the decoders and faults of a simulated one. A chunk counts as sent when the proxy reads it, and as
 * arrived when the proxy passes it on.
 *
 * A kill takes some milliseconds, in which a program can send several statements. So a crash takes effect here first: from that
 * moment, nothing passes from or to the member.
 */

export interface ProxiedMachine extends ReplyingMachine {
  /** How often it has crashed. A connection does not outlive a crash. */
  crashes: number;
}

/** Who sees the proxied traffic of a run. */
export interface WireObserver extends Pick<Host, 'now' | 'schedule'>, Pick<PartialRequestPorts, 'mayLoseRequests'> {
  tap: NetworkTap;
  onMessage: WireListener;
}

export interface ProxiedConnection {
  number: number;
  client: ProxiedMachine;
  server: ProxiedMachine;
  address: SocketAddress;
  reset(): void;
  onClosed(): void;
}

export function filterProxiedConnection(
  { number: connection, client, server, address, reset, onClosed }: ProxiedConnection,
  observer: WireObserver,
): ConnectionFilter {
  const { now, schedule, onMessage } = observer;
  const decoders = createLiveDecoders(connection, client.name, server.name, observer);
  const turns = createTurnReader();
  const ends = [client, server].map((machine, i) => {
    const { name, crashes } = machine;
    const replies = createReplyWatch(machine, [server, client][i].name, i === 0, turns, {
      now,
      protocols: KNOWN_PROTOCOLS,
    });
    const partials = createPartialRequests(decoders[i], observer);
    return { name, replies, partials, decoder: decoders[i], hasCrashed: () => machine.crashes !== crashes };
  });
  const endsOf = (isClient: boolean) => (isClient ? ends : ends.toReversed());
  /** A server that crashes at its own reply still sends all of it, which may take several writes. */
  let isFinishingReply = false;

  function tap(isClient: boolean, content: TcpSegment, stages = [false, true]): void {
    const [from, to] = endsOf(isClient).map(({ name }) => name);
    for (const hasArrived of stages) observer.tap({ time: now(), hasArrived, from, to, connection, isClient, content });
  }

  function breakConnection(isClient: boolean): void {
    tap(isClient, { kind: 'reset' });
    onClosed();
    reset();
  }

  function deliver(isClient: boolean, bytes: Uint8Array, pass: (bytes: Uint8Array) => void): void {
    const [sender, receiver] = endsOf(isClient);
    if (receiver.hasCrashed() || bytes.length === 0) return pass(bytes.subarray(0, 0));
    tap(isClient, { kind: 'data', bytes }, [true]);
    receiver.replies.received(bytes);
    for (const message of sender.decoder.arrive(bytes.length)) onMessage(message, true);
    // A crash at the arrival comes before the receiver handles it.
    pass(receiver.hasCrashed() ? bytes.subarray(0, 0) : bytes);
  }

  function onData(isClient: boolean, chunk: Buffer, pass: (bytes: Uint8Array) => void): void {
    const [sender, receiver] = endsOf(isClient);
    const isSilenced = () => sender.hasCrashed() && (isClient || !isFinishingReply);
    if (isSilenced()) return pass(chunk.subarray(0, 0));
    const { bytes, written } = sender.partials.add(chunk, sender.decoder.write(chunk));
    const isReplyLost = sender.replies.loses(chunk, listAnsweredRequests(written));
    let length = isReplyLost ? 0 : bytes.length;
    let isBroken = isReplyLost;
    /** The holds and delays that the chunk waits for, and this call itself. */
    let waits = 1;
    function release(): void {
      if (--waits !== 0) return;
      deliver(isClient, bytes.subarray(0, length), pass);
      if (isBroken) breakConnection(isClient);
      else sender.partials.awaitRest((rest) => isSilenced() || deliver(isClient, rest, pass));
    }
    function decide(message: WireMessage): ReturnType<WireListener> {
      const outcome = sender.replies.review(message, () => onMessage(message, false, release));
      isFinishingReply ||= !isClient && message.isReply && sender.hasCrashed();
      if (isBroken || sender.partials.hasGoneAhead(message)) return outcome;
      return receiver.replies.reviewRequest(message, outcome);
    }
    tap(isClient, { kind: 'data', bytes: chunk }, [false]);
    for (const { delay = 0, dropped, held, cutAt = length } of decideWrite(written, decide, isSilenced)) {
      length = Math.min(length, cutAt);
      isBroken ||= Boolean(dropped);
      waits += Number(Boolean(held)) + Number(delay > 0);
      if (delay > 0) schedule(now() + delay, release);
    }
    release();
  }

  tap(true, { kind: 'connect', from: { ...address, port: 0 }, to: address });
  tap(false, { kind: 'accepted' });
  return {
    onData,
    onEnd(isClient, how) {
      endsOf(isClient)[0].partials.flush();
      // A reset could make the peer discard the last request of a member that has crashed.
      const kind = endsOf(isClient)[0].hasCrashed() ? 'fin' : how;
      tap(isClient, { kind });
      onClosed();
      return kind;
    },
  };
}
