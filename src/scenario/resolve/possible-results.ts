import type { SystemSpec } from '../../history/header.js';

/**
 * What the `result` of an operation can be, as far as the system's spec tells: by the answers to the message of its name,
 * or, where it is a program that sends others, by all answers that have one. None: nobody can say.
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
