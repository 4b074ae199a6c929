/**
 * Chooses the replies that `lose-reply` discards. A rule with a `message` counts the decoded replies to such requests. Any other
 * counts turns: a request is what has arrived on a connection since the machine last sent something there, and its reply is what
 * the machine sends next. Both must fall within the fault.
 *
 * A rule of `lose-request` belongs to the same machine, the one that would reply. It counts decoded requests as they are sent.
 */

import type { TrafficExchange } from '../../../history/exchange.js';
import type { LostReply } from '../../../history/lost-replies.js';
import { combineDecisions, type MessageOutcome } from '../../../run/relay/message-outcome.js';
import { isReplyChosen, REQUEST_TAIL_BYTES, type ReplyChoice } from './reply-choice.js';
import { readTurnHead, TURN_HEAD_BYTES, type TurnReader, type WireMessage, type WireProtocols } from './wire.js';

/** An active `lose-reply` or `lose-request` on one machine. */
export interface ReplyRule extends ReplyChoice {
  /** Set if it loses the requests themselves. */
  isRequest?: true;
  message?: string;
  /** The machines whose requests count. By default, see `appliesTo`. */
  peers?: readonly string[] | undefined;
  /** Returns whether a machine's traffic must be left alone at the moment. */
  spares(peer: string): boolean;
  onLoss(reply: LostReply): void;
  /** How many replies have qualified so far. */
  matches: number;
}

export interface ReplyWatch {
  received(bytes: Uint8Array): void;
  /** Returns whether this data, which the machine is about to send, begins a reply that must be lost. `answered` are its decoded requests. */
  loses(bytes: Uint8Array, answered: readonly TrafficExchange[]): boolean;
  /** Returns what `decide` does to a message of that data. If the message is a reply, and itself begins a fault that loses it, it is dropped. */
  review(message: WireMessage, decide: () => MessageOutcome | undefined): MessageOutcome | undefined;
  /** Takes what other faults do to a message that the peer is sending, and drops it too if it is a request that must be lost. */
  reviewRequest(message: WireMessage, outcome: MessageOutcome | undefined): MessageOutcome | undefined;
}

export interface ReplyingMachine {
  name: string;
  replyRules: ReadonlySet<ReplyRule>;
  listening: { tcp: { readonly size: number } };
}

interface PendingRequest {
  since: number;
  /** The first and the last bytes, as Latin-1. A text may span two arrivals. */
  head: string;
  tail: Buffer;
  verb?: string | undefined;
  rules: Set<ReplyRule>;
}

const VERB =
  /(?<![A-Za-z])(?:GET|POST|PUT|PATCH|DELETE|BEGIN|SELECT|INSERT|UPDATE|COMMIT|ROLLBACK|begin|commit|EXEC|H?PUB|H?MSG)(?![A-Za-z])/;

/** Follows the requests that arrive at one end of a connection. `isOutgoing` is true if its machine has connected. */
export function createReplyWatch(
  kernel: ReplyingMachine,
  peer: string,
  isOutgoing: boolean,
  turns: TurnReader,
  { now, protocols }: { now(): number; protocols: WireProtocols },
): ReplyWatch {
  let request: PendingRequest | undefined;

  function selectsExchange({ message, after = '' }: ReplyRule, exchange: TrafficExchange): boolean {
    const isNamed = message === undefined ? exchange.role !== 'housekeeping' : protocols.matches(message, exchange);
    return isNamed && `${exchange.request}\n${exchange.details ?? ''}`.includes(after);
  }

  /** What a server sends to its own database follows a result, but is no reply. A worker has only such connections. */
  function appliesTo({ peers, spares, message }: ReplyRule): boolean {
    if (peer === kernel.name || spares(peer)) return false;
    return peers?.includes(peer) ?? (message !== undefined || !isOutgoing || kernel.listening.tcp.size === 0);
  }

  /** Counts a reply for the rules that select it, and returns whether one of them loses it. */
  function choose(
    selects: (rule: ReplyRule) => boolean,
    describe: (rule: ReplyRule) => Omit<LostReply, 'member' | 'to'>,
  ): boolean {
    const [chosen] = [...kernel.replyRules].filter(
      (rule) => selects(rule) && appliesTo(rule) && isReplyChosen(rule, ++rule.matches),
    );
    chosen?.onLoss({ member: kernel.name, to: peer, ...describe(chosen) });
    return chosen !== undefined;
  }

  function losesDecoded(exchange: TrafficExchange, counted: readonly ReplyRule[] = []): boolean {
    return choose(
      (rule) =>
        !counted.includes(rule) && !rule.isRequest && rule.message !== undefined && selectsExchange(rule, exchange),
      ({ message }) => ({ since: exchange.arrival ?? exchange.start, message: message! }),
    );
  }

  return {
    review({ isReply, exchange }, decide) {
      if (!isReply) return decide();
      const counted = [...kernel.replyRules];
      const outcome = decide();
      const isLost = kernel.replyRules.size > counted.length && losesDecoded(exchange, counted);
      return isLost ? combineDecisions([{ why: 'lose-reply', drop: true }]) : outcome;
    },
    reviewRequest({ isReply, exchange }, outcome) {
      if (kernel.replyRules.size === 0 || isReply || exchange.message === undefined || outcome?.dropped) return outcome;
      const isLost = choose(
        (rule) => rule.isRequest === true && selectsExchange(rule, exchange),
        ({ message = exchange.message! }) => ({ since: exchange.start, message, isRequest: true }),
      );
      return isLost ? { ...(outcome ?? combineDecisions([])), dropped: 'lose-request' } : outcome;
    },
    received(bytes) {
      if (!turns.arrive(!isOutgoing, bytes.length) || kernel.replyRules.size === 0) return;
      request ??= { since: now(), head: '', tail: Buffer.alloc(0), rules: new Set() };
      const recent = Buffer.concat([request.tail, bytes]);
      request.head += readTurnHead(bytes).slice(0, TURN_HEAD_BYTES - request.head.length);
      request.tail = Buffer.from(recent.subarray(-REQUEST_TAIL_BYTES));
      request.verb ??= VERB.exec(recent.toString('latin1', 0, 2 * REQUEST_TAIL_BYTES))?.[0];
      for (const rule of kernel.replyRules)
        if (!rule.isRequest && rule.message === undefined && appliesTo(rule) && recent.includes(rule.after ?? ''))
          request.rules.add(rule);
    },
    loses(bytes, answered) {
      const hasContent = turns.write(isOutgoing, bytes);
      if (answered.some((one) => losesDecoded(one))) return true;
      if (request === undefined || !hasContent) return false;
      const { since, head, verb, rules } = request;
      request = undefined;
      if (turns.isLogin(head) || turns.isLogin(readTurnHead(bytes))) return false;
      return choose(
        (rule) => rules.has(rule),
        () => ({ since, ...(verb && { verb }), ...(isOutgoing && { isOutgoing }) }),
      );
    },
  };
}
