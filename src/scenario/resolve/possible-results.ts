import type { SystemSpec } from '../../history/header.js';
import { operationMeaningOf } from '../../history/meaning.js';

/**
 * Returns the values that an operation's `result` can have according to the spec. They come from the replies to the
 * message with the operation's name or, if there is no such message, from all replies. Empty if the spec lists none.
 */
export function possibleResults(spec: SystemSpec, operation: string): string[] {
  const { messages } = spec;
  const { rename, results: words = {} } = operationMeaningOf(spec, operation) ?? {};
  // A step may then expect the user's word or the checks'.
  if (rename?.result !== undefined || Object.keys(words).length > 0) return [];
  const answers = Object.values(messages).filter(({ to, answers }) => to !== 'node' && answers !== undefined);
  const own = answers.filter((message) => message.answers === operation);
  const results = (own.length > 0 ? own : answers).flatMap(({ body }) => {
    const { result } = (body as { properties?: Record<string, { enum?: string[]; const?: string }> }).properties ?? {};
    return result?.enum ?? result?.const ?? [];
  });
  return [...new Set(results)];
}
