import { createConversation } from '../../src/features/clusters/traffic/conversation.js';
import type { TrafficExchange } from '../../src/history/exchange.js';
import { clipWireText } from '../../src/history/secret-fields.js';

/**
 * Decodes one connection. A segment is `>` for the client or `<` for the server, and then its bytes as Latin-1. Segment N is
 * sent at N ms, and arrives 1 ns later. `nextSize` cuts the segments into smaller ones.
 */
export function decodeSegments(
  segments: readonly string[],
  { nextSize = () => Infinity }: { nextSize?(): number } = {},
): TrafficExchange[] {
  const exchanges: TrafficExchange[] = [];
  const conversation = createConversation({
    connection: 1,
    client: 'client',
    server: 'server',
    clip: clipWireText,
    onExchange: (exchange) => exchanges.push(exchange),
  });
  for (const [i, segment] of segments.entries()) {
    const isClient = segment[0] === '>';
    const bytes = Buffer.from(segment.slice(1), 'latin1');
    for (let at = 0, size = 0; at < bytes.length; at += size) {
      size = nextSize();
      conversation.send(isClient, bytes.subarray(at, at + size), i * 1e6);
    }
    if (bytes.length > 0) conversation.arrive(isClient, bytes.length, i * 1e6 + 1);
  }
  for (const isClient of [true, false]) conversation.end(isClient);
  return exchanges;
}

export function summarizeExchange({ protocol, role, outcome, request, reply }: TrafficExchange): string {
  return `${protocol} ${role ?? '-'} ${outcome}: ${request}${reply === undefined ? '' : ` => ${reply}`}`;
}
