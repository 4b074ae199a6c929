import { isJsonType } from '../adapter/api/requests.js';

/** Recognizes the syntax of other tools in a declared request. Sent as it is, it would only be refused after a start of the service. */

export interface RequestSlip {
  message: string;
  expected: string;
}

/** Postman's `{{id}}`, the shell's `${id}`, and in a path Express's `:id` and Flask's `<id>`. */
const FOREIGN_PLACEHOLDER = /(?<!\\)\{\{\s*([A-Za-z_][\w.-]*)\s*\}\}|\$\{([A-Za-z_][\w.-]*)\}/;
const PATH_PARAMETER = /(?<=\/)(?::(\w+)|<(?:\w+:)?(\w+)>)/g;

/** Searches the strings and keys of a JSON value. Other names than those that `isKnown` may belong to a template of the service. */
export function findForeignPlaceholder(
  template: unknown,
  isBody: boolean,
  isKnown: (name: string) => boolean,
): RequestSlip | undefined {
  if (typeof template !== 'string') {
    const parts = typeof template === 'object' ? Object.entries(template ?? {}).flat() : [];
    return parts.map((part) => findForeignPlaceholder(part, isBody, isKnown)).find(Boolean);
  }
  const [written, inBraces, afterDollar] = FOREIGN_PLACEHOLDER.exec(template) ?? [];
  if (written === undefined || !isKnown(inBraces ?? afterDollar)) return undefined;
  const message = `${written} is not how a placeholder is written`;
  if (inBraces !== undefined) return { message, expected: `{${inBraces}}. Write {\\{${inBraces}}} to send it as text` };
  // In a sentence such as "costs ${amount}", the dollar sign is meant. In JSON or GraphQL it is not.
  const isSentence = isBody && template !== written && !template.replace(/\{[\w.-]+\}/g, '').includes('{');
  const expected = `{${afterDollar}}. A dollar sign that is meant can be part of the argument, as in {text: [$, 5]}`;
  return isSentence ? undefined : { message, expected };
}

export function findPathParameter(target: string, argumentNames: readonly string[] = []): RequestSlip | undefined {
  for (const [written, afterColon, inBrackets] of target.matchAll(PATH_PARAMETER)) {
    const name = afterColon ?? inBrackets;
    if (argumentNames.includes(name))
      return { message: `${written} is not a placeholder`, expected: `{${name}}, with the whole line in quotes` };
  }
  return undefined;
}

/** YAML reads `{id}` without quotes as a map whose only value is null. `unused` are the arguments that no placeholder names. */
export function findUnquotedPlaceholder(body: unknown, unused: readonly string[]): RequestSlip | undefined {
  if (typeof body !== 'object' || body === null) return undefined;
  for (const part of Object.values(body)) {
    const [[key, value] = [], ...others] = typeof part === 'object' ? Object.entries(part ?? {}) : [];
    if (value === null && others.length === 0 && unused.includes(key!))
      return { message: `without quotes, {${key}} is a map and not a placeholder`, expected: `"{${key}}"` };
    const inner = findUnquotedPlaceholder(part, unused);
    if (inner !== undefined) return inner;
  }
  return undefined;
}

/** Such a text would be sent as one JSON string, with its quotes escaped. */
export function findQuotedJson(body: unknown, headers: Record<string, string>): RequestSlip | undefined {
  const [, type = 'application/json'] =
    Object.entries(headers).find(([name]) => name.toLowerCase() === 'content-type') ?? [];
  if (typeof body !== 'string' || !isJsonType(type) || !/^[\s[]*\\?\{\s*"[^"]*"\s*:/.test(body)) return undefined;
  return {
    message: 'this body is JSON in quotes, so it would be sent as one string',
    expected: 'the value without the outer quotes, as in body: {title: "{title}"}',
  };
}

/** Returns the line that was probably meant by one such as `post notes` or `POST http://localhost:3000/notes`. */
export function correctHttpLine(line: string): string | undefined {
  const [, method, path] = /^\s*([a-z]+)\s+(?:https?:\/\/[^/\s]+)?\/?(\S*)\s*$/i.exec(line) ?? [];
  return method && `${method.toUpperCase()} /${path}`;
}
