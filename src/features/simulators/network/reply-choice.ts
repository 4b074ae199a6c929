/** The options with which `lose-reply` chooses among replies. They mean the same on a proxy and on a simulated member. */
export interface ReplyChoice {
  /** Only the replies to requests that contain this text count. */
  after?: string;
  every?: number;
  nth?: number;
}

/** At least the length of the longest `after`, in bytes. */
export const REQUEST_TAIL_BYTES = 1024;

/** `position` counts the replies that qualify, from 1. */
export function isReplyChosen({ nth, every }: ReplyChoice, position: number): boolean {
  if (nth !== undefined && every === undefined) return position === nth;
  return position >= (nth ?? 1) && (position - (nth ?? 1)) % (every ?? 1) === 0;
}
