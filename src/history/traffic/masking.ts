import { truncateText } from '../../support/format-text.js';
import { maskSecrets } from '../../support/redact.js';

export const WIRE_MASK = '***';

/** Unlike in the name of an environment variable, `key` alone mostly means the key of a record. */
const SECRET_FIELD =
  /passw(?:or)?d|passphrase|(?:api|access|private|secret|signing|encryption|master|auth|subscription|session)_?key|(?:secret|authorization|cookie|session_?id|masterauth|requirepass)$|(?:^|_)(?:secrets?|credentials?)_|(?:^|_)(?:pass|pwd|auth|jwt|credentials?|signature|sig|secrets)$/;
const HARMLESS_TOKEN = /(?:idempotency|fencing|fence|lock|lease|page|continuation|next)_?token$/;
/** Only the end of a longer name counts. */
const MAX_NAME_LENGTH = 64;

/**
 * Returns whether the value of a header, field, parameter or column is a secret. A token that is a small number is a
 * counter, such as a fencing token, which a report needs.
 */
export function isSecretField(name: string, value = ''): boolean {
  const words = name
    .slice(-MAX_NAME_LENGTH)
    .replace(/([a-z])(?=[A-Z])/g, '$1_')
    .toLowerCase()
    .replace(/(?:%5[bd]|[^a-z0-9])+/g, '_')
    .replace(/_$/, '');
  if (SECRET_FIELD.test(words)) return true;
  return words.endsWith('token') && !HARMLESS_TOKEN.test(words) && !/^["']?\d{1,5}["']?$/.test(value);
}

/** Returns the value of an event's field as it may be shown. A number may be a fencing token, so only strings are masked. */
export function maskFieldValue(name: string, value: unknown): unknown {
  return typeof value === 'string' && value !== '' && isSecretField(name, value) ? WIRE_MASK : value;
}

/** A login returns a token, and a validation error may echo a password. */
export function maskSecretFields(value: unknown, name = ''): unknown {
  if (typeof value !== 'object' || value === null) return maskFieldValue(name, value);
  if (Array.isArray(value)) return value.map((item) => maskSecretFields(item, name));
  return Object.fromEntries(Object.entries(value).map(([key, field]) => [key, maskSecretFields(field, key)]));
}

/** Returns a header as it may be shown. */
export function maskHeaderLine(line: string): string {
  const name = line.split(':', 1)[0]!;
  return name !== line && isSecretField(name) ? `${name}: ${WIRE_MASK}` : line;
}

/** `name=`, `name: `, `"name":`, or `\"name\":` in JSON inside JSON. A bare `name:` is part of a key such as `token:7`. */
const FIELD_NAME = /(?<![\w.%[\]-])([\w.%[\]-]+)(?:\\?["']\s{0,8}[:=]|\s{0,8}=|: )\s{0,8}/g;
/** A value may lack its end, because only the start of a payload is kept. */
const FIELD_VALUE = /"(?:\\.|[^"\\])*"?|\\"(?:\\\\\\"|\\[^"]|[^\\])*(?:\\")?|'(?:''|[^'])*'?|[^\s&,;"')}\]]+/sy;
const LOGIN_OR_TOKEN = /(?<=:\/\/)[^\s/"]{1,512}(?=@)|(?<=\bBearer )[\w.~+/=-]{8,}/g;

function maskFields(text: string): string {
  let masked = '';
  let copied = 0;
  for (const { 0: label, 1: name, index } of text.matchAll(FIELD_NAME)) {
    if (index < copied || !isSecretField(name!)) continue;
    const start = index + label.length;
    const value = text.slice(start, findValueEnd(text, start));
    if (/^(?:null|true|false|)$/i.test(value) || !isSecretField(name!, value)) continue;
    // In SQL, a parameter, a function or the column itself may follow.
    if (label.endsWith(' = ') && (value === name || /^(?:\$\d+|\w+\()$/.test(value))) continue;
    const quote = /^(?:\\?"|'|)/.exec(value)![0];
    masked += text.slice(copied, start) + quote + WIRE_MASK + quote;
    copied = start + value.length;
  }
  return masked + text.slice(copied);
}

function findValueEnd(text: string, start: number): number {
  let [at, depth] = [start, 0];
  do {
    const char = text[at] ?? '';
    FIELD_VALUE.lastIndex = at;
    if (char === '{' || char === '[') depth++;
    else if (depth > 0 && (char === '}' || char === ']')) depth--;
    else if ((depth === 0 || char === '"') && FIELD_VALUE.test(text)) at = FIELD_VALUE.lastIndex - 1;
    else if (depth === 0) return at;
    at++;
  } while (depth > 0 && at < text.length);
  return at;
}

// The HTML page's script includes this module, so it cannot use Buffer.
const [encoder, decoder] = [new TextEncoder(), new TextDecoder('utf-8', { ignoreBOM: true })];

/** Masks the known secrets wherever they occur, logins in URLs, and the values of fields with secret names. */
export function clipWireText(text: string, limit: number): string {
  const masked = maskFields(maskSecrets(text).replace(LOGIN_OR_TOKEN, WIRE_MASK));
  // A slice of a string keeps all of it in memory, but a copy does not.
  return masked.length <= limit ? masked : decoder.decode(encoder.encode(truncateText(masked, limit)));
}
