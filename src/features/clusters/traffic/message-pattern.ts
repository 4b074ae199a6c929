/** The texts with which `message:` names the decoded requests of members. */

import type { TrafficExchange } from '../../../history/exchange.js';

export type NamedExchange = Pick<TrafficExchange, 'protocol' | 'request' | 'message' | 'label' | 'topic'>;

/** `text` is the start of a request, whose first word may be in any case. */
export function matchesCommand(text: string, { request, topic = request }: NamedExchange): boolean {
  return matchesStart(capitalizeVerb(text), capitalizeVerb(topic));
}

function capitalizeVerb(request: string): string {
  return request.replace(/^\S+/, (verb) => verb.toUpperCase());
}

/** `*` matches one token, and a final `>` one or more. */
export function matchesSubject(pattern: string, subject: string): boolean {
  const wanted = pattern.split('.');
  const tokens = subject.split('.');
  const isOpen = wanted.at(-1) === '>';
  if (isOpen ? tokens.length < wanted.length : tokens.length !== wanted.length) return false;
  return (isOpen ? wanted.slice(0, -1) : wanted).every((token, i) => token === '*' || token === tokens[i]);
}

/** `*` stands for any text. The match must not end within a word, so that `GET` does not match `GETSET`. */
export function matchesStart(pattern: string, text: string): boolean {
  const parts = pattern.split('*');
  let end = 0;
  return parts.every((part, i) => {
    const splitsWord = (at: number) => /\w$/.test(part) && /\w/.test(text[at + part.length] ?? '');
    let at = text.indexOf(part, end);
    while (at >= 0 && i === parts.length - 1 && splitsWord(at)) at = text.indexOf(part, at + 1);
    end = at + part.length;
    return i === 0 ? at === 0 : at >= 0;
  });
}

/** A version, or a standard whose name has one. `oauth2` and `user2` have the same form. */
const NUMBERED_NAME = /^(?:v\d|oauth[12]|http[23]|ipv[46]|utf8|base64|md5|sha(?:1|256|512)|i18n|l10n|k8s|2fa)$/i;
/** An ID of NATS has 22 letters or digits. Unlike in a name, its capitals do not begin words. */
const RANDOM_LETTERS = /^(?![A-Z]?[a-z]+(?:[A-Z][a-z]+)*$|[A-Z]+$)[A-Za-z]{22}$/;

function looksLikeId(part: string): boolean {
  return !NUMBERED_NAME.test(part) && (/[\d*@%…]/.test(part) || RANDOM_LETTERS.test(part));
}

/** Replaces the parts of a path, key or subject that look like IDs with `*`. */
export function generalizeIds(name: string, isId = looksLikeId): string {
  return name.replace(/[^\s/:.{}]+/g, (part) => {
    if (!isId(part)) return part;
    // The first group of a UUID may consist of letters.
    return `${/^(?![a-f]{8}-)[a-z]{3,}[-_]/.exec(part)?.[0] ?? ''}*`;
  });
}

/** Returns a pattern for the subjects that differ from this one only in IDs. */
export function generalizeSubject(subject: string): string {
  const tokens = subject.split('.');
  if (tokens.length > 1 && /^_(?:INBOX|R_)/.test(subject)) return `${tokens[0]}.>`;
  // A pattern without any name would match unrelated subjects.
  return tokens.map((token, i) => (i > 0 && generalizeIds(token).includes('*') ? '*' : token)).join('.');
}
