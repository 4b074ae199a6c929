/** The mutants of the example nodes that pass `conform` and may do so, each with the reason. */
export const ACCEPTED_SURVIVORS: Readonly<Record<string, string>> = {};
