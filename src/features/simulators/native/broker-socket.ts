import { EventEmitter } from 'node:events';
import type { BrokerSocket } from '../../../nats/embedded-broker/session-interface.js';
import type { SocketOutput, TcpSegment } from '../network/packets.js';

/** Credit costs the node a step, so it is returned in quarters of the link's window. */
const CREDIT_BYTES = 2 ** 18;

/** The broker's end of a simulated connection. Unlike a stream of Node.js, it does not need the event loop. */
export interface SimulatedBrokerSocket extends BrokerSocket {
  receive(output: SocketOutput): void;
}

export function acceptBrokerSocket(send: (segment: TcpSegment) => void): SimulatedBrokerSocket {
  const events = new EventEmitter();
  let consumed = 0;
  send({ kind: 'accepted' });
  return {
    on: events.on.bind(events),
    receive(output) {
      if (output.kind === 'fin') events.emit('end');
      if (output.kind === 'reset') events.emit('close');
      if (output.kind !== 'data') return;
      events.emit('data', Buffer.from(output.bytes));
      consumed += output.bytes.length;
      if (consumed < CREDIT_BYTES) return;
      send({ kind: 'credit', size: consumed });
      consumed = 0;
    },
    write(bytes, onWritten) {
      send({ kind: 'data', bytes });
      onWritten?.();
    },
    end: () => send({ kind: 'fin' }),
    destroy: () => send({ kind: 'reset' }),
    // Writes never wait, so there is nothing to gather or to hold back.
    cork() {},
    uncork() {},
    pause() {},
    resume() {},
  };
}
