/** Hints for a node that has not replied to `init`, perhaps because it was started with the wrong transport. */

import type { BrokerClientError } from '../../nats/client-error.js';
import { probeInbox } from '../../nats/subjects.js';

export const NATS_HINT = 'It was started with the stdio transport, but seems to use NATS. If so, pass --transport nats';

const NATS_SERVICE_HINT = 'To test an ordinary NATS service, start from "touchstone init --template nats-service"';

const REPLY_HINT = 'Do not use NATS reply subjects: publish each reply to <TOUCHSTONE_OUT>.<src of the request>';

export const STDIO_HINT =
  'If it reads stdin and writes stdout, pass --transport stdio, or set "transport: stdio" beside its command';

/** A refused client has no identity, so in real time it may have been another node. */
export const LOGIN_HINT =
  'The broker refused a login. A node must connect with TOUCHSTONE_NATS_USER and TOUCHSTONE_NATS_PASSWORD';

/** Completes a sentence whose subject is the node. */
export function describeClientError({ kind, subject, detail }: BrokerClientError): string {
  if (kind === 'publish-refused' && subject?.startsWith(probeInbox(''))) return `${detail}. ${REPLY_HINT}`;
  // Request/reply and JetStream begin with such a subscription too.
  const isService = kind === 'subscribe-refused' && subject?.startsWith('ts.') === false;
  return isService ? `${detail}. ${NATS_SERVICE_HINT}` : detail;
}

/** Returns a hint for a node on NATS that has never used it. A stdio node finds its stdin empty, which is rarely an error. */
export function hintAtStdio(hasFailed: boolean, stderrTail: string): string | undefined {
  return hasFailed && !/\bEOF|JSONDecodeError|end of JSON/.test(stderrTail) ? undefined : STDIO_HINT;
}

/** Returns a hint if the last output of a node that was started on stdio suggests that it wants a broker. */
export function hintAtNats(stderrTail: string): string | undefined {
  if (!/\bnats\b|TOUCHSTONE_(?:NATS_\w+|IN|OUT|EVENTS)\b|\[stdio/i.test(stderrTail)) return undefined;
  return NATS_HINT;
}
