import { EventEmitter } from 'node:events';
import type { BrokerSocket } from '../../../../nats/embedded-broker/session-interface.js';
import type { SocketOutput, TcpSegment } from '../../../../network/streams/packets.js';

/** Credit costs the node a step, so it is returned in quarters of the link's window. */
const CREDIT_BYTES = 2 ** 18;

/** The broker's end of a simulated connection. Unlike a stream of Node.js, it does not need the event loop. */
export class SimulatedBrokerSocket extends EventEmitter implements BrokerSocket {
  private readonly send: (segment: TcpSegment) => void;
  private consumed = 0;

  constructor(send: (segment: TcpSegment) => void) {
    super();
    this.send = send;
    send({ kind: 'accepted' });
  }

  receive(output: SocketOutput): void {
    if (output.kind === 'fin') this.emit('end');
    if (output.kind === 'reset') this.emit('close');
    if (output.kind !== 'data') return;
    this.emit('data', Buffer.from(output.bytes));
    this.consumed += output.bytes.length;
    if (this.consumed < CREDIT_BYTES) return;
    this.send({ kind: 'credit', size: this.consumed });
    this.consumed = 0;
  }

  write(bytes: Uint8Array, onWritten?: () => void): void {
    this.send({ kind: 'data', bytes });
    onWritten?.();
  }

  end(): void {
    this.send({ kind: 'fin' });
  }

  destroy(): void {
    this.send({ kind: 'reset' });
  }

  // Writes never wait, so there is nothing to gather or to hold back.
  cork(): void {}
  uncork(): void {}
  pause(): void {}
  resume(): void {}
}
