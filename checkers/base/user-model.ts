import type { AnyValue, ArgsOf, ResultOf, UntypedApi } from './api-types.js';

/**
 * A user's sequential specification of a system: what it would do if it handled one request at a time. A state is plain data:
 * primitives, arrays, objects, Maps and Sets. See docs/reference/models.md.
 *
 * `Api` has one entry for each operation, as for `Rules`. It may also be the `Protocol` that `touchstone init` generates.
 *
 * @example
 * export default {
 *   init: () => ({ count: 0 }),
 *   operations: {
 *     increment: (state, { by }) => ({ count: (state.count += by) }),
 *   },
 * } satisfies Model<{ count: number }, { increment: { args: { by: number }; result: { count: number } } }>;
 */
export type CustomModel<State = AnyValue, Api = UntypedApi> = OperationsModel<State, Api> | StepModel<State>;

interface CommonModel<State> {
  /** `config` is what the nodes get. It is empty for another tool's log. */
  init(config: Record<string, AnyValue>): State;
  /** Returns new states to which the system may move by itself before `call`, each by one change. It must not modify `state`. */
  anytime?(state: State, call: ModelCall): Iterable<State>;
  /** Returns the key of the object that the operation acts on. Each key has a state of its own, which starts at `init()`. */
  partition?(input: ModelInput): unknown;
  /** Returns true if the operation never changes the state. This makes the search much faster. A system file says `readOnly`. */
  isRead?(input: ModelInput): boolean;
}

export interface OperationsModel<State = AnyValue, Api = UntypedApi> extends CommonModel<State> {
  /**
   * Each function may change `state`, and returns the fields that the reply must have. `reply` is the observed one, for values
   * that the system chooses. It is undefined if none came.
   */
  operations: {
    [Name in keyof EntriesOf<Api>]?: (
      state: State,
      args: ArgsOf<EntriesOf<Api>[Name]>,
      reply: ResultOf<EntriesOf<Api>[Name]> | undefined,
      call: ModelCall,
      // biome-ignore lint/suspicious/noConfusingVoidType: a function without a return statement checks no field.
    ) => Expected<ResultOf<EntriesOf<Api>[Name]>> | void;
  };
  step?: undefined;
}

export interface StepModel<State = AnyValue> extends CommonModel<State> {
  /**
   * Returns whether the operation can return `output` in this state, and the next state. It must not modify its arguments.
   * `output` is undefined if the operation timed out, and any result must then be allowed.
   */
  step(state: State, input: ModelInput, output: unknown): readonly [isPossible: boolean, next?: State];
  operations?: undefined;
}

/** What a client requested. EDN keywords become strings, and nil becomes null. */
export interface ModelInput {
  f: string;
  /** The arguments of the operation, or in another tool's log the `:value` of the invocation. */
  value: AnyValue;
  /** The argument `key`, or the `:key` of the invocation, if it has one. */
  key?: unknown;
  /** The name of the client, such as "p3". */
  process: string;
}

/** Who sent a request, and when. It took effect between `start` and `end`, which are milliseconds since the start of the run. */
export interface ModelCall {
  readonly client: string;
  readonly start: number;
  /** Infinity if no reply came. */
  readonly end: number;
}

type EntriesOf<Api> = Api extends { config: unknown; messages: infer Messages }
  ? {
      [Name in keyof Messages & string as `${Name}_ok` extends keyof Messages ? Name : never]: {
        args: Messages[Name];
        result: Messages[`${Name}_ok` & keyof Messages];
      };
    }
  : Api;

type Expected<Result> = Result extends readonly unknown[]
  ? Equivalent<Result>
  : Result extends object
    ? { [Field in keyof Result]?: Equivalent<Result[Field]> }
    : Result;

/** A Set stands for a list in any order, and a Map for an object. */
type Equivalent<Value> =
  | Value
  | undefined
  | (Value extends readonly (infer Item)[] ? ReadonlySet<Item> : never)
  | (Value extends Record<string, infer Field> ? ReadonlyMap<string | number, Field> : never);

/** A model, with what the checks must know about its source. */
export interface LoadedModel {
  model: CustomModel;
  /** Identifies it in messages, such as "./model.ts". */
  label: string;
  /** The operations whose result is the reply to their one request. A reply that was lost then shows that result too. */
  plainOperations?: readonly string[];
}

/** Returns what keeps a value from being a model, as a clause. */
export function findModelProblem(candidate: unknown): string | undefined {
  const fields: Record<string, unknown> = Object(candidate);
  const { operations, step } = fields;
  if (operations !== undefined && step !== undefined) return 'it has both operations and step';
  if (operations !== undefined && (typeof operations !== 'object' || operations === null || Array.isArray(operations)))
    return 'operations must be an object with a function for each operation';
  const optional = ['anytime', 'partition', 'isRead'].filter((name) => fields[name] !== undefined);
  const invalid = [
    ...['init', ...optional].filter((name) => typeof fields[name] !== 'function'),
    ...Object.entries(operations ?? {}).flatMap(([name, one]) =>
      typeof one === 'function' ? [] : `operations.${name}`,
    ),
    ...(step === undefined || typeof step === 'function' ? [] : ['step']),
  ];
  if (invalid.length > 0) return `${invalid.join(' and ')} must be ${invalid.length > 1 ? 'functions' : 'a function'}`;
  return (operations ?? step) === undefined ? 'it has neither operations nor step' : undefined;
}

export const MODEL_EXAMPLE =
  '{init: () => ({count: 0}), operations: {next: (state) => ({value: ++state.count})}}; see docs/reference/models.md';
