import { KIND_PATTERN, KIND_SYNTAX, type NewEvent } from '../../history/event.js';
import type { LazyJson } from '../../history/json/lazy-json.js';
import type { SystemTraits } from '../../history/traits.js';
import { type Envelope, payloadBytes } from '../../hosts/node-api/envelope.js';
import { scanPayload } from '../../hosts/payload.js';
import {
  claimedSeqOf,
  findPublicationProblem,
  malformedPayloadEvent,
  type OrderClaims,
  readdress,
  seenOf,
} from '../../hosts/publication.js';
import type { Packet } from './channels.js';
import { scanFields } from './payload-fast-path.js';

/** The relay's first stage. It numbers, validates and records everything that participants publish. */
export interface PublicationIntake {
  /** Records a message and returns it as a packet that has no channel yet. Returns undefined if it is malformed. */
  acceptMessage(
    from: string,
    incarnation: number,
    to: string,
    payload: Uint8Array | Envelope,
    order: OrderClaims,
  ): Packet | undefined;
  /** Records a local event and returns its kind. Returns undefined if it is malformed. */
  acceptEvent(
    node: string,
    incarnation: number,
    payload: Uint8Array | LazyJson,
    order: OrderClaims,
  ): string | undefined;
}

export interface PublicationIntakeOptions {
  participants: readonly string[];
  nodes: readonly string[];
  background: readonly string[];
  traits: SystemTraits;
  now(): number;
  record(event: NewEvent): void;
  /** Gets a publication that is too large or too deep to be read. It is not recorded. */
  onOversized(from: string, why: string): void;
}

/** The recorded type of a message between the nodes of an open system whose body has none. */
const UNTYPED = 'untyped';

export function createPublicationIntake(options: PublicationIntakeOptions): PublicationIntake {
  const { now, record, traits } = options;
  const nodes = new Set(options.nodes);
  const servers = new Set([...nodes, ...traits.services]);
  const background = new Set(options.background);
  /** The number of publications, by participant and incarnation. */
  const counts = new Map(options.participants.map((id) => [id, new Map<number, number>()]));

  function nextSeq(participant: string, incarnation: number): number {
    const byIncarnation = counts.get(participant)!;
    const seq = (byIncarnation.get(incarnation) ?? 0) + 1;
    byIncarnation.set(incarnation, seq);
    return seq;
  }

  return {
    acceptMessage(from, incarnation, to, payload, order) {
      const seq = nextSeq(from, incarnation);
      const envelope = payload instanceof Uint8Array ? undefined : payload;
      // Maelstrom's clients ignore what they do not wait for, so a node may send them anything as well.
      const isInternal = traits.hasStrictEnvelopes
        ? traits.allowsUndeclaredNames && nodes.has(from) && nodes.has(to)
        : servers.has(from);
      const info =
        order.scanned ??
        (envelope && scanFields(envelope.body, 'message')) ??
        scanPayload(payloadBytes(payload), 'message', isInternal ? UNTYPED : undefined);
      // An open system may use fractions, large numbers and `msg_id: null`. Its schemas decide what clients accept.
      if (traits.allowsAnyNumber) info.problem = undefined;
      if (info.isOversized) return void options.onOversized(from, info.malformed!);
      if (info.malformed !== undefined) {
        record({ ...malformedPayloadEvent(info, payloadBytes(payload)), node: from, life: incarnation, seq, to });
        return undefined;
      }
      const type = info.type!;
      // Maelstrom gives these fields no meaning, so a node may use them for its own purposes.
      if (!traits.hasStrictEnvelopes) info.tx = info.clock = undefined;
      // Maelstrom does not check the sender, and nodes rely on that to forward a client's request.
      const isSrcKept =
        info.src === from || (!traits.hasStrictEnvelopes && servers.has(to) && counts.has(info.src ?? ''));
      record({
        v: 'relay',
        k: 'send',
        node: from,
        life: incarnation,
        seq,
        to,
        type,
        msgId: info.msgId,
        inReplyTo: info.inReplyTo,
        clock: info.clock,
        tx: info.tx,
        claimedSeq: claimedSeqOf(order, seq),
        seen: seenOf(order),
        handling: order.handling,
        why: traits.hasStrictEnvelopes ? findPublicationProblem(info, order, from, to) : undefined,
        body: envelope?.body ?? info.body,
      });
      const isEnvelopeKept = envelope !== undefined || (isSrcKept && info.dest === to);
      return {
        from,
        fromIncarnation: incarnation,
        fromSeq: seq,
        to,
        type,
        inReplyTo: info.inReplyTo,
        isBackground: isInternal || background.has(type),
        nth: 0,
        copy: 0,
        due: now(),
        overtakes: false,
        payload: isEnvelopeKept ? payload : readdress(from, to, info.body),
      };
    },

    acceptEvent(node, incarnation, payload, order) {
      const seq = nextSeq(node, incarnation);
      const lazy = payload instanceof Uint8Array ? undefined : payload;
      const info = (lazy && scanFields(lazy, 'event')) ?? scanPayload(payloadBytes(payload), 'event');
      if (traits.allowsAnyNumber) info.problem = undefined;
      if (order.malformed !== undefined) info.malformed = order.malformed;
      else if (info.isOversized) return void options.onOversized(node, info.malformed!);
      if (info.malformed === undefined && !KIND_PATTERN.test(info.kind!)) {
        info.malformed = `the event kind ${JSON.stringify(info.kind!.slice(0, 40))} is not ${KIND_SYNTAX}`;
      }
      if (info.malformed !== undefined) {
        record({ ...malformedPayloadEvent(info, payloadBytes(payload)), node, life: incarnation, seq });
        return undefined;
      }
      record({
        v: 'node',
        k: info.kind!,
        node,
        life: incarnation,
        seq,
        clock: info.clock,
        tx: info.tx,
        delivery: info.kind === 'recv' ? info.delivery : undefined,
        claimedSeq: claimedSeqOf(order, seq),
        seen: seenOf(order),
        handling: order.handling,
        why: findPublicationProblem(info, order),
        body: lazy ?? info.body,
      });
      return info.kind;
    },
  };
}
