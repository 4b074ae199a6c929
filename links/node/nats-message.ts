import { incarnation, refuse } from './incarnation.js';
import type { Untyped } from './real.js';
import { createRefusingPrototype } from './stand-in.js';

export interface Delivery {
  number: string | number;
  data: Buffer;
  reply: string;
}

/** As in the real clients, a message's fields are getters, which cannot be assigned or spread. */
const MEMBERS = {
  _state: undefined as unknown as { client: Untyped; sid: number; delivery: Delivery; headers: Untyped },
  get subject(): string {
    return incarnation.env.TOUCHSTONE_IN;
  },
  get sid(): number {
    return this._state.sid;
  },
  get reply(): string {
    return this._state.delivery.reply;
  },
  get headers(): Untyped {
    const state = this._state;
    if (state.headers === undefined) {
      state.headers = state.client.headers();
      state.headers.append('Ts-Delivery', String(state.delivery.number));
    }
    return state.headers;
  },
  /** The real clients promise only a Uint8Array, but usually pass part of the socket's Buffer, and programs rely on it. */
  get data(): Buffer {
    return this._state.delivery.data;
  },
  string(): string {
    return this.data.toString();
  },
  json(reviver?: Untyped): unknown {
    return JSON.parse(this.string(), reviver);
  },
  respond(): boolean {
    return respondTo(this);
  },
};
Object.setPrototypeOf(MEMBERS, createRefusingPrototype('a NATS message'));

export function createNatsMessage(client: Untyped, sid: number, delivery: Delivery): object {
  const message: typeof MEMBERS = Object.create(MEMBERS);
  message._state = { client, sid, delivery, headers: undefined };
  return message;
}

export function respondTo({ reply }: { reply?: string }): false {
  return reply ? refuse('publishes to a NATS reply subject') : false;
}
