/**
 * The types with which a user describes a system's operations to the editor, for rules and for models. An `Api` has one entry for
 * each type of operation: `{args, result}`, or a function whose last parameter is the arguments.
 */

// biome-ignore lint/suspicious/noExplicitAny: rules and models must compile without a description of the operations.
export type AnyValue = any;
export type UntypedApi = Record<string, { args: Record<string, AnyValue>; result: AnyValue }>;
type NoFields = Record<never, never>;

export type ArgsOf<Entry> = Entry extends (...parameters: infer Parameters) => unknown
  ? Required<Parameters> extends [...unknown[], infer Last extends object]
    ? Last
    : NoFields
  : Entry extends { args: infer Args }
    ? Args
    : NoFields;

export type ResultOf<Entry> = Entry extends (...parameters: never) => infer Result
  ? Exclude<Awaited<Result>, { error: string | number }>
  : Entry extends { result: infer Result }
    ? Result
    : NoFields;
