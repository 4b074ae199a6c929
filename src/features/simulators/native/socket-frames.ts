/** Converts between the network's packets and the "Network frames" of links/native/README.md. */

import { type Frame, integerArgument } from '../lockstep/frames.js';
import type { AddressPair, SocketInput, SocketOutput } from '../network/packets.js';

/** A frame to the link, without its clocks. */
export interface SocketFrame {
  word: string;
  rest: (string | number)[];
  payload?: Uint8Array;
}

/** Returns undefined if the frame is not about the network. */
export function parseSocketFrame(frame: Frame): SocketOutput | undefined {
  const { words, payload: bytes } = frame;
  const [kind] = words;
  const number = (index: number) => integerArgument(frame, index);
  const address = (index: number) => ({ host: words[index]!, port: number(index + 1) });
  switch (kind) {
    case 'listen':
      if (words[1] === 'udp') return { kind, protocol: 'udp', at: address(2) };
      return { kind, protocol: 'tcp', at: address(2), options: { backlog: number(4), reuse: number(5) } };
    case 'connect':
      return { kind, id: number(1), from: address(2), to: address(4), ...(words.length > 6 && { reuse: number(6) }) };
    case 'overflow':
    case 'accepted':
    case 'reset':
      return { kind, id: number(1) };
    case 'fin':
      return { kind, id: number(1), ...(words[2] === 'closed' && { isClosed: true }) };
    case 'window':
      return { kind, id: number(1), isFull: words[2] === 'full' };
    case 'data':
      return { kind, id: number(1), bytes };
    case 'credit':
      return { kind, id: number(1), size: Number(words[2]) };
    case 'timeouts': {
      const timeouts = { idle: number(2) * 1e9, interval: number(3) * 1e9, count: number(4), user: number(5) * 1e6 };
      return {
        kind,
        id: number(1),
        timeouts: Number(words[6]) > 0 ? { ...timeouts, synRetries: number(6) } : timeouts,
      };
    }
    case 'datagram':
      return { kind, from: address(1), to: address(3), bytes };
    case 'refused':
      return { kind, from: address(1), to: address(3) };
    default:
      return undefined;
  }
}

export function formatSocketFrame(input: SocketInput): SocketFrame {
  const word = input.kind;
  switch (input.kind) {
    case 'connect':
      return {
        word: 'incoming',
        rest: [input.id, ...addressWords(input), ...(input.isEstablished ? ['established'] : [])],
      };
    case 'datagram':
      return { word, rest: addressWords(input), payload: input.bytes };
    case 'refused':
      return { word, rest: addressWords(input) };
    case 'data':
      return { word, rest: [input.id], payload: input.bytes };
    case 'credit':
      return { word, rest: [input.id, input.size] };
    case 'reset':
      return { word, rest: input.reason ? [input.id, input.reason] : [input.id] };
    default:
      return { word, rest: [input.id] };
  }
}

function addressWords({ from, to }: AddressPair): (string | number)[] {
  return [from.host, from.port, to.host, to.port];
}
