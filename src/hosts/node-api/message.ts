/** Messages between participants use Maelstrom's envelope format. */

export interface Message<Content = Body> {
  /** The sender: a node such as `n1`, a client such as `c1`, or the harness. */
  src: string;
  dest: string;
  body: Content;
}

export interface Body {
  readonly type: string;
  readonly msg_id?: number;
  readonly in_reply_to?: number;
  readonly [field: string]: unknown;
}

/** Fields of a local event. */
export type EventFields = Record<string, unknown>;
