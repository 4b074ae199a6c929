import type { SystemSpec } from '../../../history/header.js';

/**
 * Returns the values that an operation's `result` can have according to the spec. They come from the replies to the
 * message with the operation's name or, if there is no such message, from all replies. Empty if the spec lists none.
 */
export function possibleResults({ messages }: SystemSpec, operation: string): string[] {
  const answers = Object.values(messages).filter(({ to, answers }) => to !== 'node' && answers !== undefined);
  const own = answers.filter((message) => message.answers === operation);
  const results = (own.length > 0 ? own : answers).flatMap(({ body }) => {
    const { result } = (body as { properties?: Record<string, { enum?: string[]; const?: string }> }).properties ?? {};
    return result?.enum ?? result?.const ?? [];
  });
  return [...new Set(results)];
}
