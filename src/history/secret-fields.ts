import { decodeIfEncoded, maskSecrets } from '../support/secrets/redact.js';
import { addSeenSecret, MIN_DISTINCTIVE_LENGTH, SECRET_MASK } from '../support/secrets/seen-secrets.js';
import { truncateText } from '../support/text/format-text.js';

/** Unlike in the name of an environment variable, `key` alone mostly means the key of a record. */
const SECRET_FIELD =
  /passw(?:or)?d|passphrase|(?:api|access|private|secret|signing|encryption|master|auth|subscription|session)_?key|(?:secret|authorization|cookie|session_?id|masterauth|requirepass)$|(?:^|_)(?:secrets?|credentials?)_|(?:^|_)(?:pass|pwd|auth|jwt|credentials?|signature|sig|secrets)$/;
const HARMLESS_TOKEN = /(?:idempotency|fencing|fence|lock|lease|page|continuation|next)_?token$/;
/** Only the end of a longer name counts. */
const MAX_NAME_LENGTH = 64;

/** Part of every secret name and of every login. A token that is a number is left out, because each event may have one. */
const SECRET_HINT =
  /pass(?:[wp]|(?![a-z]))|pwd|secret|auth(?!or(?!iz))|cookie|credential|jwt|sig(?:nature|ning|(?![a-z]))|token(?!":\d)|(?:api|access|private|encryption|master|subscription|session)[^"]{0,8}(?:key|id)|bearer|:\/\//i;

/** The names of secrets that people choose. This and the next pattern apply to the result of `splitFieldName`. */
export const PASSWORD_FIELD = /(?:passw(?:or)?d|passphrase|secret|(?:^|_)pwd)$/;
/** Names such as `password_changed_at`, or `user` within `credentials`, whose values also occur as ordinary data. */
export const DESCRIPTIVE_FIELD =
  /(?:^|_)(?:(?<!session_)id|at|user|username|login|name|email|type|kind|method|status|role|scopes?|expires|ur[il]|path|domain|host|samesite)$/;

/** Returns false if a text has no secret that a name gives away. It is much faster than searching for one. */
export function mayNameSecret(text: string): boolean {
  return SECRET_HINT.test(text);
}

/** Turns `apiKey`, `Api-Key` or `api[key]` into `api_key`. */
export function splitFieldName(name: string): string {
  return name
    .slice(-MAX_NAME_LENGTH)
    .replace(/([a-z])(?=[A-Z])/g, '$1_')
    .toLowerCase()
    .replace(/(?:%5[bd]|[^a-z0-9])+/g, '_')
    .replace(/_$/, '');
}

/**
 * Returns whether the value of a header, field, parameter or column is a secret. A token that is a small number is a
 * counter, such as a fencing token, which a report needs.
 */
export function isSecretField(name: string, value = ''): boolean {
  if (!mayNameSecret(name)) return false;
  const words = splitFieldName(name);
  if (SECRET_FIELD.test(words)) return true;
  return words.endsWith('token') && !HARMLESS_TOKEN.test(words) && !/^["']?\d{1,5}["']?$/.test(value);
}

/** Remembers the value of a field with a secret name, so that reports can mask it elsewhere too. */
export function rememberSecret(name: string, text: string, isArgument = false): void {
  const words = splitFieldName(name);
  if (text.includes(SECRET_MASK) || DESCRIPTIVE_FIELD.test(words)) return;
  const isPassword = isArgument && PASSWORD_FIELD.test(words);
  for (const value of listCredentials(words, text))
    addSeenSecret({ value: copyText(value), isDistinctive: isDistinctive(value, isPassword) });
}

/** A later request may carry a credential without its scheme, or the value of one cookie. */
function listCredentials(words: string, text: string): string[] {
  if (!words.endsWith('cookie') || !text.includes('='))
    return [text.replace(words.endsWith('authorization') ? /^\w+ / : /^Bearer /, '')];
  return [...text.matchAll(/([^\s;=]+)="?([^;"]+)/g)].flatMap(([, name, value]) =>
    DESCRIPTIVE_FIELD.test(splitFieldName(name)) || /^max-age$/i.test(name) ? [] : [value, decodeIfEncoded(value)],
  );
}

/** Under a secret name, a word or a sentence is more often a state or a validation error, unless a client sent it as its password. */
function isDistinctive(value: string, isPassword: boolean): boolean {
  if (value.length < MIN_DISTINCTIVE_LENGTH || /^\d{4}-\d\d-\d\d(?:$|[T ])/.test(value)) return false;
  if (/^[a-z][a-z',.]*(?: [\w',.()-]+)+$/i.test(value)) return isPassword;
  if (/^(?:[a-z]+|\d+)$/i.test(value))
    return value.length >= 12 || (isPassword && value.length >= 8 && !isSecretField(value));
  return value.length >= 8 || /[^a-z_.-]/i.test(value);
}

/** `name=`, `name: `, `"name":`, or `\"name\":` in JSON inside JSON. A bare `name:` is part of a key such as `token:7`. */
const FIELD_NAME = /(?<![\w.%[\]-])([\w.%[\]-]+)(?:\\?["']\s{0,8}(?::|=>?)|\s{0,8}=>?|: )\s{0,8}(?:b(?=['"]))?/g;
/** A value may lack its end, because only the start of a payload is kept. */
const FIELD_VALUE = /"(?:\\.|[^"\\])*"?|\\"(?:\\\\\\"|\\[^"]|[^\\])*(?:\\")?|'(?:''|[^'])*'?|[^\s&,;"')}\]]+/sy;
const LOGIN_OR_TOKEN = /(?<=:\/\/)[^\s/"]{1,512}(?=@)|(?<=\bBearer )[\w.~+/=-]{8,}/g;

/** Masks the values of fields with secret names, or those that `shouldMask` accepts. It gets a value without its quotes. */
export function maskFields(
  text: string,
  shouldMask?: (name: string, value: string, isLiteral: boolean) => boolean,
): string {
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
    const content = value.slice(quote.length, quote !== '' && value.endsWith(quote) ? -quote.length : undefined);
    // After `token: ` or `token = `, a sentence or an expression may go on.
    const isLiteral = quote !== '' || (/\S=$/.test(label) && !/^[[{]/.test(value));
    if (shouldMask?.(name!, content, isLiteral) === false) continue;
    masked += text.slice(copied, start) + quote + SECRET_MASK + quote;
    copied = start + value.length;
  }
  return masked + text.slice(copied);
}

function findValueEnd(text: string, start: number): number {
  let at = start;
  let depth = 0;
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

/** Unlike other values, these have spaces. */
const HEADER_IN_TEXT = /\b(authorization|cookie): +([^\r\n"'\\]+)/gi;

type SecretListener = (name: string, value: string) => void;

/** Masks headers, logins in URLs, bearer tokens, and the values of fields with secret names. */
export function maskNamedSecrets(text: string, onSecret?: SecretListener): string {
  const withoutHeaders = text.replace(HEADER_IN_TEXT, (_, name, value) => {
    onSecret?.(name, value);
    return `${name}: ${SECRET_MASK}`;
  });
  return maskLoginsAndFields(withoutHeaders, onSecret);
}

function maskLoginsAndFields(text: string, onSecret?: SecretListener): string {
  const withoutLogins = text.replace(LOGIN_OR_TOKEN, (login, at) => {
    // The user of a URL is ordinary data.
    if (text[at - 1] === ' ' || login.includes(':')) onSecret?.('token', login.slice(login.indexOf(':') + 1));
    return SECRET_MASK;
  });
  return maskFields(withoutLogins, (name, value, isLiteral) => {
    if (isLiteral && onSecret)
      for (const one of new Set([value, decodeIfEncoded(value), decodeIfEncoded(value.replaceAll('+', ' '))]))
        onSecret(name, one);
    return true;
  });
}

// The HTML page's script includes this module, so it cannot use Buffer.
const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/** A slice of a string keeps all of it in memory, but a copy does not. */
const copyText = (text: string) => decoder.decode(encoder.encode(text));

/**
 * Masks the declared secrets wherever they occur, logins in URLs, and the values of fields with secret names. Faults match the
 * result and histories record it, so it does not depend on the secrets that earlier runs have shown.
 */
export function clipWireText(text: string, limit: number, onSecret?: SecretListener): string {
  const masked = maskLoginsAndFields(maskSecrets(text), onSecret);
  return masked.length <= limit ? masked : copyText(truncateText(masked, limit));
}
