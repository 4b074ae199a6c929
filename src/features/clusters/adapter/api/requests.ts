import { stringifyExactJson } from '../../../../support/exact-numbers.js';

/** An operation with `http` or `nats`, as the loader hands it to the adapter. Its texts may have placeholders. */
export interface DeclaredRequest {
  /** Absent for a request on NATS. */
  method?: string | undefined;
  /** The path with its query, or the subject. */
  target: string;
  /** The group that gets the request. By default, the members that serve clients do. */
  group?: string | undefined;
  /** Absent for a broker that has a URL. */
  port?: string | undefined;
  headers: Record<string, string>;
  body?: unknown;
  /** The arguments that are sent only through placeholders. */
  consumed: string[];
  /** The placeholders in the keys of the body. Their arguments are consumed too. */
  keyPlaceholders?: string[];
  /** The field of `session`, if a placeholder names it. The token is then sent only there. */
  sessionPlaceholder?: string;
  form?: boolean | undefined;
  envelope?: 'nestjs' | 'none' | undefined;
  retries: number;
  /** Of each attempt. By default, the attempts share the client's time. */
  timeoutMs?: number | undefined;
}

/** What the declared requests take from the scenario. */
export interface RequestConventions {
  /** The headers that the results of each operation have, spelled as its references do. */
  recordedHeaders: Record<string, string[]>;
  /** The fields of `errorsIn`, by operation. */
  errorFields?: Record<string, string[]>;
}

/** The shortest pause between two attempts. */
export const REQUEST_RETRY_PAUSE_MS = 50;

/** Many APIs have a field `type`. Such an argument has this name in a client's message, whose own type is the operation. */
export const TYPE_ARGUMENT = '$type';

/** Stands for the name of the request's user, unless an argument has this name. */
export const USER_PLACEHOLDER = 'user';

/** Other braces are text, as in JSON. */
const PLACEHOLDER = /\\\{|\{([A-Za-z_][\w-]*(?:\.[^.\s{}]+)*)\}/g;

/** Lists the placeholders in all strings of a JSON value. */
export function listRequestPlaceholders(template: unknown): string[] {
  if (typeof template !== 'string') return Object.values(template ?? {}).flatMap(listRequestPlaceholders);
  return [...template.matchAll(PLACEHOLDER)].flatMap(([, name]) => name ?? []);
}

/** Lists what looks like a placeholder in the keys of a JSON value. */
export function listKeyPlaceholders(template: unknown): string[] {
  if (typeof template !== 'object' || template === null) return [];
  return Object.entries(template).flatMap(([key, part]) => [
    ...listRequestPlaceholders(key),
    ...listKeyPlaceholders(part),
  ]);
}

/** Returns the placeholder that begins a target such as `{url}/comments`. It stands for a path or a URL. */
export function findLeadingPlaceholder(target: string): string | undefined {
  const [name] = listRequestPlaceholders(target);
  return target.startsWith(`{${name}}`) ? name : undefined;
}

/** Returns the header that a reference such as `create.headers.location` names. */
export function headerOfReference(reference: string): string | undefined {
  const [, field, header] = reference.split('.');
  return field === 'headers' ? header : undefined;
}

/** A text of the type application/x-ndjson has several values, and is sent as it is. */
export const isJsonType = (contentType: string): boolean =>
  /json/i.test(contentType) && !/ndjson|jsonl/i.test(contentType);

export type PlaceholderLookup = (name: string) => unknown;

/** A value is never searched for further placeholders. */
export function fillRequestText(template: string, lookUp: PlaceholderLookup, encode = (text: string) => text): string {
  return template.replace(PLACEHOLDER, (_, name) => (name ? encode(formatRequestValue(lookUp(name))) : '{'));
}

/** A string that is just one placeholder takes the type of its value. */
export function fillRequestBody(
  template: unknown,
  lookUp: PlaceholderLookup,
  fillKey: (key: string) => string,
): unknown {
  if (typeof template === 'string') {
    const [name] = listRequestPlaceholders(template);
    return template === `{${name}}` ? lookUp(name!) : fillRequestText(template, lookUp);
  }
  if (typeof template !== 'object' || template === null) return template;
  const fillPart = (part: unknown) => fillRequestBody(part, lookUp, fillKey);
  if (Array.isArray(template)) return template.map(fillPart);
  return Object.fromEntries(Object.entries(template).map(([key, part]) => [fillKey(key), fillPart(part)]));
}

export const formatRequestValue = (value: unknown): string =>
  typeof value === 'string' ? value : stringifyExactJson(value);
