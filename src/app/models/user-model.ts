/** What a client requested. EDN keywords become strings, and nil becomes null. */
export interface ModelInput {
  f: string;
  /** The `:value` of the invocation. */
  value: unknown;
  /** The `:key` of the invocation, if it has one. */
  key?: unknown;
  /** The name of the client, such as "p3". */
  process: string;
}

/**
 * A user's sequential specification of an object. The functions must be pure. A state is plain data: primitives, arrays,
 * objects, Maps and Sets.
 *
 * @example
 * const counter: Model<number> = {
 *   init: () => 0,
 *   step: (count, { f }, output) => (f === 'increment' ? [true, count + 1] : [output === count, count]),
 * };
 */
export interface CustomModel<State = unknown> {
  init(): State;
  /**
   * Returns whether the operation can return `output` in this state, and the next state. `output` is the `:value` of
   * the completion. It is undefined if the operation timed out, and any result must then be allowed.
   */
  step(state: State, input: ModelInput, output: unknown): readonly [isPossible: boolean, next?: State];
  /** Returns the key of the object that the operation acts on. Each key is checked on its own, starting at `init()`. */
  partition?(input: ModelInput): unknown;
  /** Returns true if the operation never changes the state. This makes the search much faster. */
  isRead?(input: ModelInput): boolean;
}
