import { incarnation, refuse } from './incarnation.js';
import type { Untyped } from './real.js';
import { createRefusingPrototype } from './stand-in.js';

export interface Delivery {
  number: string | number;
  data: Buffer;
  reply: string;
}

/** A received message. As in the real clients, its fields are getters, which cannot be assigned or spread. */
export class SimulatedMessage {
  private readonly _client: Untyped;
  private readonly _sid: number;
  private readonly _delivery: Delivery;
  private _headers: Untyped = undefined;

  constructor(client: Untyped, sid: number, delivery: Delivery) {
    this._client = client;
    this._sid = sid;
    this._delivery = delivery;
  }

  get subject(): string {
    return incarnation.env.TOUCHSTONE_IN;
  }

  get sid(): number {
    return this._sid;
  }

  get reply(): string {
    return this._delivery.reply;
  }

  get headers(): Untyped {
    if (this._headers === undefined) {
      this._headers = this._client.headers();
      this._headers.append('Ts-Delivery', String(this._delivery.number));
    }
    return this._headers;
  }

  /** The real clients promise only a Uint8Array, but usually pass part of the socket's Buffer, and programs rely on it. */
  get data(): Buffer {
    return this._delivery.data;
  }

  string(): string {
    return this.data.toString();
  }

  json(reviver?: Untyped): unknown {
    return JSON.parse(this.string(), reviver);
  }

  respond(): boolean {
    return respondTo(this);
  }
}
Object.setPrototypeOf(SimulatedMessage.prototype, createRefusingPrototype('a NATS message'));

export function respondTo({ reply }: { reply?: string }): false {
  return reply ? refuse('publishes to a NATS reply subject') : false;
}
