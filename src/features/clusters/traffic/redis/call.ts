/** `type` is the value's first byte. An aggregate has only its first `items`, and `size` counts them all. */
export type RespValue =
  | { type: string; text: string; isBinary?: boolean; items?: undefined }
  | { type: string; items: RespValue[]; size: number; text?: undefined };

/** A command with its reply. `words` has the name and the first arguments, and `size` counts them all. */
export interface RedisWireCall {
  name: string;
  words: string[];
  size: number;
  reply: RespValue;
}
