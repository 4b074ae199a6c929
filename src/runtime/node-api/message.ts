/** Messages between participants use Maelstrom's envelope format. */

export interface Message {
  src: string;
  dest: string;
  body: Body;
}

export interface Body {
  readonly type: string;
  readonly msg_id?: number;
  readonly in_reply_to?: number;
  readonly [field: string]: unknown;
}

/** Fields of a local event. */
export type EventFields = Record<string, unknown>;
