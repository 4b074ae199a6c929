/**
 * The secrets that this process has seen in histories and traffic, such as the token that a login returned. Which ones it knows
 * depends on the runs that came before, so they may affect only what is shown, never a run or a verdict.
 *
 * A history can have a token for each operation, which is too many for a regular expression. A rolling hash therefore finds the
 * places where one may begin, and only those are looked up.
 */

export const SECRET_MASK = '***';

export interface SeenSecret {
  value: string;
  /** Whether ordinary data is unlikely to equal it. Only such a value is masked where no secret name precedes it. */
  isDistinctive: boolean;
}

/** The characters that the hash covers, and so the length of the shortest value that can be found. */
export const MIN_DISTINCTIVE_LENGTH = 6;
/** A shorter value is not masked within a longer word. */
const MIN_EMBEDDED_LENGTH = 12;
/** Bounds the memory of a long search. The older half is then forgotten. */
const MAX_SECRETS = 200_000;
/** If more values begin alike, a shortened text with that beginning is masked without comparing it with each. */
const MAX_COMPARED_FORMS = 100;

const HASH_MASK = 2 ** (4 * MIN_DISTINCTIVE_LENGTH) - 1;
const rollHash = (hash: number, code: number) => ((hash << 4) + code) & HASH_MASK;

/** The spellings that have the same first characters. */
interface Bucket {
  forms: Set<string>;
  /** In descending order, because one spelling may begin with another. */
  lengths: number[];
}

const secrets = new Map<string, SeenSecret>();
const buckets = new Map<string, Bucket>();
/** One bit for each hash of a bucket's characters. */
let hashes: Uint8Array | undefined;
let untaken = new Set<SeenSecret>();

export function addSeenSecret(secret: SeenSecret): void {
  const known = secrets.get(secret.value);
  if (known !== undefined && (known.isDistinctive || !secret.isDistinctive)) return;
  if (secrets.size >= MAX_SECRETS) {
    const newer = [...secrets.values()].slice(MAX_SECRETS / 2);
    forgetSeenSecrets();
    newer.forEach(addSeenSecret);
  }
  secrets.set(secret.value, secret);
  untaken.add(secret);
  if (secret.isDistinctive) listSpellings(secret.value).forEach(indexForm);
}

export function forgetSeenSecrets(): void {
  secrets.clear();
  buckets.clear();
  untaken.clear();
  hashes = undefined;
}

/** Returns those that were added since the last call, which a worker sends to its parent. */
export function takeSeenSecrets(): SeenSecret[] {
  const taken = [...untaken];
  untaken = new Set();
  return taken;
}

export const hasSeenSecrets = (): boolean => secrets.size > 0;
export const isSeenSecret = (value: string): boolean => secrets.has(value);

/** Returns a text as it is, in a URL or form, in JSON, in the quotes of JavaScript, Python or SQL, and in markup. */
export function listEscapedForms(text: string): string[] {
  if (/^[\w.-]+$/.test(text)) return [text];
  const inJson = (plain: string) => JSON.stringify(plain).slice(1, -1);
  const whole = text.replace(/\p{Cs}/gu, '\ufffd');
  const inMarkup = text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
  const inQuotes = inJson(text).replaceAll('\\"', '"');
  const literals = [inJson(text), inQuotes, inQuotes.replaceAll("'", "\\'")];
  return [
    ...[text, encodeURIComponent(whole), encodeURI(whole), String(new URLSearchParams({ '': whole })).slice(1)],
    ...[...literals, ...literals.map(inJson), text.replaceAll("'", "''")],
    ...[inMarkup, inMarkup.replaceAll('"', '&quot;').replaceAll("'", '&#39;')],
  ];
}

/** A value of several lines may also be printed line by line. */
function listSpellings(value: string): string[] {
  const lines = value.split(/\s*\n\s*/).filter(({ length }) => length >= MIN_EMBEDDED_LENGTH);
  return [...listEscapedForms(value), ...lines];
}

function indexForm(form: string): void {
  const head = form.slice(0, MIN_DISTINCTIVE_LENGTH);
  let bucket = buckets.get(head);
  if (bucket === undefined) {
    bucket = { forms: new Set(), lengths: [] };
    buckets.set(head, bucket);
    let hash = 0;
    for (let i = 0; i < head.length; i++) hash = rollHash(hash, head.charCodeAt(i));
    hashes ??= new Uint8Array((HASH_MASK + 1) / 8);
    hashes[hash >> 3] |= 1 << (hash & 7);
  }
  bucket.forms.add(form);
  if (!bucket.lengths.includes(form.length)) bucket.lengths = [...bucket.lengths, form.length].sort((a, b) => b - a);
}

/** Masks the distinctive values, and what is left of one before an ellipsis. */
export function maskSeenSecrets(text: string): string {
  const bits = hashes;
  if (bits === undefined) return text;
  let masked = '';
  let copied = 0;
  for (let i = 0, hash = 0; i < text.length; i++) {
    hash = rollHash(hash, text.charCodeAt(i));
    if ((bits[hash >> 3] & (1 << (hash & 7))) === 0) continue;
    const start = i + 1 - MIN_DISTINCTIVE_LENGTH;
    const length = start < copied ? 0 : measureSecret(text, start);
    if (length === 0) continue;
    masked += text.slice(copied, start) + SECRET_MASK;
    copied = start + length;
  }
  return copied === 0 ? text : masked + text.slice(copied);
}

/** Returns the length of the secret that begins at `start`, or 0. */
function measureSecret(text: string, start: number): number {
  const bucket = buckets.get(text.slice(start, start + MIN_DISTINCTIVE_LENGTH));
  if (bucket === undefined) return 0;
  const { forms, lengths } = bucket;
  for (const length of lengths) {
    const form = text.slice(start, start + length);
    if (forms.has(form) && (form.length >= MIN_EMBEDDED_LENGTH || standsAlone(text, start, form))) return form.length;
  }
  const cut = text.slice(start, start + lengths[0] + 2).search(/…|\.{3}/);
  if (cut < MIN_DISTINCTIVE_LENGTH) return 0;
  const part = text.slice(start, start + cut);
  const isPart = forms.size > MAX_COMPARED_FORMS ? /^[\w.-]+$/.test(part) : [...forms].some((f) => f.startsWith(part));
  return isPart ? cut : 0;
}

/** A word or number may also be part of a path or a time, which must stay valid. An escape such as `%3D` separates words. */
function standsAlone(text: string, start: number, form: string): boolean {
  const before = text.slice(Math.max(0, start - 3), start).replace(/(?:%[\dA-F]{2}|\\[nrt])$/, ' ');
  const after = text.slice(start + form.length, start + form.length + 2);
  if (/^(?:[a-z]+|\d+)$/i.test(form)) return !/[\w/.-]$/.test(before) && !/^(?:[\w/-]|\.\w)/.test(after);
  return !/[a-z\d]$/i.test(before) && !/^[a-z\d]/i.test(after);
}
