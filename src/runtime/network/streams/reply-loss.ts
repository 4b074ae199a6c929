/**
 * Chooses the replies that `lose-reply` discards. It decodes no protocol: a request is what has arrived on a connection since
 * the machine last sent something there, and its reply is what the machine sends next. Both must fall within the fault.
 */

import type { LostReply } from '../../../history/lost-replies.js';
import { isReplyChosen, REQUEST_TAIL_BYTES, type ReplyChoice } from '../../faults/reply-choice.js';

/** An active `lose-reply` on one machine. */
export interface ReplyRule extends ReplyChoice {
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
  /** Returns whether this data, which the machine is about to send, begins a reply that must be lost. */
  loses(bytes: Uint8Array): boolean;
}

interface ReplyingMachine {
  name: string;
  replyRules: ReadonlySet<ReplyRule>;
  listening: { tcp: ReadonlyMap<number, unknown> };
}

interface PendingRequest {
  since: number;
  /** The first and the last bytes, as Latin-1. A text may span two arrivals. */
  head: string;
  tail: Buffer;
  verb?: string | undefined;
  rules: Set<ReplyRule>;
}

/** Losing a login tests nothing, and would keep the requester from ever getting to a request. These match either direction. */
const HANDSHAKES = [
  '\\x16\\x03', // TLS
  '\\0\\0..(\\0\\x03\\0[\\0-\\x02]|\\x04\\xd2\\x16)|R\\0\\0..\\0\\0\\0', // PostgreSQL
  '.\\0\\0\\0\\x0a\\d|..\\0\\x01.{9}\\0{19}', // MySQL
  '\\*\\d+\\r\\n\\$\\d+\\r\\n(hello|auth|client|select|info|HELLO|AUTH|CLIENT|SELECT|INFO)\\r\\n', // Redis
  '(INFO|CONNECT) \\{|PING\\r\\n$|PONG\\r\\nINFO', // NATS
  'AMQP\\0|\\x01.{6}\\0[\\x0a\\x14]\\0', // AMQP
  'HTTP/1\\.1 101', // WebSocket
];
/** The real reply is still to come after these. */
const INTERIM_REPLIES = [
  'HTTP/1\\.1 10[023]',
  '\\0\\0.[\\x04\\x06\\x08][\\0\\x01]\\0\\0', // SETTINGS, PING and WINDOW_UPDATE of HTTP/2
];
const HANDSHAKE = new RegExp(`^(${HANDSHAKES.join('|')})`, 's');
const INTERIM_REPLY = new RegExp(`^(${INTERIM_REPLIES.join('|')})`, 's');
/** The end of a TLS 1.3 handshake. A request may follow at once, but the first reply has only session tickets. */
const TLS_FINISHED = '\x14\x03';
const HEAD_BYTES = 64;
const VERB =
  /(?<![A-Za-z])(?:GET|POST|PUT|PATCH|DELETE|BEGIN|SELECT|INSERT|UPDATE|COMMIT|ROLLBACK|begin|commit|EXEC|H?PUB|H?MSG)(?![A-Za-z])/;

/** Follows the requests that arrive at one end of a connection. `isOutgoing` is true if its machine has connected. */
export function createReplyWatch(
  kernel: ReplyingMachine,
  peer: string,
  isOutgoing: boolean,
  now: () => number,
): ReplyWatch {
  let request: PendingRequest | undefined;

  /** What a server sends to its own database follows a result, but is no reply. A worker has only such connections. */
  function appliesTo({ peers, spares }: ReplyRule): boolean {
    if (peer === kernel.name || spares(peer)) return false;
    return peers?.includes(peer) ?? (!isOutgoing || kernel.listening.tcp.size === 0);
  }

  return {
    received(bytes) {
      if (kernel.replyRules.size === 0) return;
      request ??= { since: now(), head: '', tail: Buffer.alloc(0), rules: new Set() };
      const recent = Buffer.concat([request.tail, bytes]);
      request.head += readHead(bytes).slice(0, HEAD_BYTES - request.head.length);
      request.tail = Buffer.from(recent.subarray(-REQUEST_TAIL_BYTES));
      request.verb ??= VERB.exec(recent.toString('latin1', 0, 2 * REQUEST_TAIL_BYTES))?.[0];
      for (const rule of kernel.replyRules)
        if (appliesTo(rule) && recent.includes(rule.after ?? '')) request.rules.add(rule);
    },
    loses(bytes) {
      if (request === undefined) return false;
      const reply = readHead(bytes);
      if (INTERIM_REPLY.test(reply)) return false;
      if (request.head.startsWith(TLS_FINISHED)) {
        request.head = '';
        return false;
      }
      const { since, head, verb, rules } = request;
      request = undefined;
      if (HANDSHAKE.test(head) || HANDSHAKE.test(reply)) return false;
      const chosen = [...kernel.replyRules].filter(
        (rule) => rules.has(rule) && appliesTo(rule) && isReplyChosen(rule, ++rule.matches),
      );
      chosen[0]?.onLoss({
        member: kernel.name,
        to: peer,
        since,
        ...(verb && { verb }),
        ...(isOutgoing && { isOutgoing }),
      });
      return chosen.length > 0;
    },
  };
}

function readHead(bytes: Uint8Array): string {
  return String.fromCharCode(...bytes.subarray(0, HEAD_BYTES));
}
