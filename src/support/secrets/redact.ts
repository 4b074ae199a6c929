/**
 * The declared secrets of a process: those in its environment, and those that a run adds. Patterns get raw text, so a secret
 * cannot change a run. Text is masked where it leaves: when a log is saved, in secret-placeholders.ts for a history, and in
 * src/history/output-masking.ts for a report. The HTML page's script includes this module, and knows no secrets.
 */

import { escapeRegExp } from '../patterns/escape-regexp.js';
import { dropDataWords } from '../text/data-words.js';
import { forgetSeenSecrets, listEscapedForms, SECRET_MASK as MASK } from './seen-secrets.js';

/** The start of every ticket for `touchstone join`. */
export const TICKET_PREFIX = 'tsjoin_';

/**
 * Masks the login of every URL in a text, and every ticket, which holds a URL and its login. A password can contain any
 * character, so the login ends at a line's last `@`.
 */
export function redactUrls(text: string): string {
  return text
    .replace(/\b((?:nats|tls|wss?):\/{1,2}|[a-z]+:\/\/).*@/gi, `$1${MASK}@`)
    .replace(new RegExp(`${TICKET_PREFIX}[\\w-]+`, 'g'), TICKET_PREFIX + MASK);
}

const SECRET_NAME = '(?:password|passwd|secret|token|_pass|_pwd|(?:_|account|access|api)key)';
const SECRET_VARIABLE = new RegExp(
  `(?:${SECRET_NAME}|passphrase|passwords|secrets|api_keys|credentials?|_pat|_pw|_auth|_dsn|(?<!by|com)pass|webhook(?:_url)?)$|(?:^|_)(?:password|secret|token|(?:api|access|private)_key)_`,
  'i',
);
/** The end of a name such as PASSWORD_FILE, which only describes a secret. The URL of a webhook is its password. */
const SETTING_VARIABLE =
  /(?<!webhook)_(?:file|path|dir|ur[il]|endpoint|name|type|header|length|limit|ttl|timeout|seconds|ms)$/i;

/** A name such as ROUTING_KEY or TOKEN_ISSUER, but not ACCESS_TOKEN_SECRET. */
const DOUBTFUL_VARIABLE =
  /(?:routing|partition|cache|sort|primary|public|shard|queue|lock|idempotency)_key$|(?:^|_)(?:password|token)_(?!\w*(?:secret|password|key)$)[a-z]/i;

/** The password of a URL, a bearer token, or the value after a name such as `PGPASSWORD=`, `token: ` or `--password `. */
const PASSWORDS = new RegExp(
  `(://[^\\s:/@]*:)([^\\s]{1,512})(?=@)|(${SECRET_NAME}(?:=(?!>)|"?: +|":(?="))|--(?:password|token) +|Bearer +)("[^"]*"|'[^']*'|[^\\s"'&;]+)`,
  'gi',
);

/** The token in a URL's login, a private key, a JSON Web Token, or a token with the prefix of a well-known issuer. */
const TOKENS =
  /(?<=\b(?:https?|nats|tls|wss?):\/\/)[^\s:/@]+(?=@)|-----BEGIN [A-Z ]*PRIVATE KEY-----.+|\b(?:eyJ[\w-]+\.eyJ[\w.-]+|(?:gh[pousr]_|github_pat_|glpat-|xox[abprs]-|sk-|[rs]k_(?:live|test)_|AKIA)[\w-]{16,})/gs;

/** Returns the whole value of a variable with a secret name, and the passwords and tokens within any value. */
export function findVariableSecrets(name: string, text: string): string[] {
  const whole = SECRET_VARIABLE.test(name) && !SETTING_VARIABLE.test(name) ? [text.trim()] : [];
  return [...whole, ...findPasswords(text), ...(text.match(TOKENS) ?? [])];
}

/** Returns the passwords that a command, a URL or a connection string spells out. References to variables are left out. */
export function findPasswords(text: string): string[] {
  return [...text.matchAll(PASSWORDS)].flatMap(([, , inUrl, , value]) => {
    if (/^"?\$/.test(inUrl ?? value!)) return [];
    return inUrl === undefined ? [value!.replace(/^(["'])(.*)\1$/s, '$2')] : [inUrl, decodeIfEncoded(inUrl)];
  });
}

export function decodeIfEncoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** Replaces each character of such passwords by `*`, so that columns stay where they are. */
export function maskPasswords(text: string): string {
  return text.replace(PASSWORDS, (all, login?: string, inUrl?: string, name?: string, value?: string) => {
    // In a system file, this begins a reference to an earlier result.
    if (value === '{from:' || value === '{') return all;
    return (login ?? name) + '*'.repeat([...(inUrl ?? value!)].length);
  });
}

export interface Secret {
  value: string;
  /** The variable that holds it, or another source. Absent for a password that expires with the run. */
  name?: string | undefined;
  /** The file that holds it, if the user has named one instead of a variable. */
  file?: string | undefined;
  /** Whether the run itself hands it to a program, as it does a broker's login. */
  isIssued?: boolean | undefined;
  /** Whether no program gets it: it is only in the caller's environment, or belongs to an earlier call of the library. */
  isWithheld?: boolean | undefined;
  /** Whether it is known to occur in no ordinary data, although it looks like a word. See src/run/declared-secrets.ts. */
  isUnambiguous?: boolean | undefined;
  /** Whether its name may also be that of a setting, so that a run does not refuse it. */
  mayBeSetting?: boolean | undefined;
  /** Whether it is public, as is a password that equals its user's name, and so is masked only where it stands as a password. */
  isCommon?: boolean | undefined;
}

/** Masking such a value everywhere would garble the output, and reveal it too. */
const COMMON_VALUE = /^(?:.{0,3}|true|false|null|none|pass|fail|unknown|broken|touchstone)$/is;
export const WORD_OR_NUMBER = /^(?:[a-z]{1,10}|\d{1,10})$/i;
/** The shortest part of a secret that is masked: one of its lines, or what is left of it beside an ellipsis. */
const MIN_PART_LENGTH = 6;

/** Each run in real time generates passwords. Only the latest are kept, so that a long search does not slow down. */
const MAX_GENERATED = 500;

const secrets = new Map<string, Secret>();
let masker: ReturnType<typeof createMasker> | undefined;

/** One list for each call of `recordSecrets` that is under way. */
const recordings: Secret[][] = [];

/** Returns the result of `work` with the secrets that it has added, so that a cache of that result can add them again. */
export function recordSecrets<Result>(work: () => Result): { result: Result; added: Secret[] } {
  const added: Secret[] = [];
  recordings.push(added);
  try {
    return { result: work(), added };
  } finally {
    recordings.pop();
  }
}

export function addSecrets(added: readonly Secret[]): void {
  for (const recording of recordings) recording.push(...added);
  for (const secret of added) {
    const known = secrets.get(secret.value);
    const isCommon = known?.isCommon || secret.isCommon;
    const isWithheld = secret.isWithheld && (known === undefined || known.isWithheld) ? true : undefined;
    const isUnambiguous = known?.isUnambiguous || secret.isUnambiguous;
    const declarations = [secret, known ?? []].flat().filter((one) => !one.isWithheld);
    const mayBeSetting = declarations.every((one) => one.mayBeSetting);
    if (isUnambiguous !== known?.isUnambiguous || mayBeSetting !== known?.mayBeSetting) masker = undefined;
    if (known === undefined || isCommon !== known.isCommon || isWithheld !== known.isWithheld) masker = undefined;
    if (secret.value.trim() !== '')
      secrets.set(secret.value, {
        ...(known ?? secret),
        isIssued: known?.isIssued || secret.isIssued,
        isCommon,
        isWithheld,
        mayBeSetting,
        isUnambiguous,
      });
  }
  if (secrets.size <= MAX_GENERATED) return;
  const generated = listSecrets().filter(({ name }) => name === undefined);
  for (const { value } of generated.slice(0, -MAX_GENERATED)) secrets.delete(value);
}

export function addSecretVariables(variables: Readonly<Record<string, string | undefined>>, isIssued?: boolean): void {
  const entries = Object.entries(variables);
  const users = entries.flatMap(([name, text]) => (/user(?:_?name)?$/i.test(name) ? text : []));
  for (const [name, text = ''] of entries)
    for (const value of findVariableSecrets(name, text)) {
      // As in postgres://app:app@host. A longer value is masked everywhere at no risk.
      const isCommon = /^[a-z _-]+$|^.{1,5}$/i.test(value) && (users.includes(value) || text.includes(`//${value}:`));
      const mayBeSetting = value === text.trim() && DOUBTFUL_VARIABLE.test(name);
      addSecrets([{ value, name, isIssued, isCommon: isCommon || undefined, mayBeSetting }]);
    }
}

/** As in `--token holder` for a token ring. Masking it would keep a saved scenario with that command from running. */
const TOKEN_SETTING = /--token[ =]("?)[a-z]{1,10}\1(?!\S)/g;
/** A flag that another flag follows has no value. */
const SECRET_SWITCH = /--(?:password|token) +(?=--[a-z])/g;

/** Without quotes, a password would end at a space or `&`. */
function quotePassword(word: string, i: number, words: readonly string[]): string {
  const isValue = /^--(?:password|token)$/.test(words[i - 1] ?? '') && !/^--[a-z]/.test(word);
  return isValue ? `"${word}"` : word.replace(/^(--(?:password|token)=)(?!".*"$|'.*'$)(.+)/s, '$1"$2"');
}

/** A value in braces is a placeholder. */
export function addCommandSecrets(command: string | readonly string[]): void {
  const text = typeof command === 'string' ? command : command.map(quotePassword).join(' ');
  const passwords = findPasswords(text.replace(SECRET_SWITCH, '').replace(TOKEN_SETTING, '')).filter(
    (value) => !value.includes('{'),
  );
  addSecrets(passwords.map((value) => ({ value, name: 'a command', mayBeSetting: true })));
}

/** Adds the secrets in the caller's environment. */
export function addCallerSecrets(): void {
  const variables = (globalThis as { process?: { env: Record<string, string | undefined> } }).process?.env ?? {};
  for (const [name, text = ''] of Object.entries(variables))
    addSecrets(findVariableSecrets(name, text).map((value) => ({ value, name, isWithheld: true })));
}

/** Treats the secrets of earlier runs like those in the caller's environment, until they are declared again. Reports still mask them. */
export function withholdDeclaredSecrets(): void {
  for (const secret of listSecrets().filter(({ name, isWithheld }) => name !== undefined && !isWithheld)) {
    secrets.set(secret.value, { ...secret, isWithheld: true, isUnambiguous: undefined });
    masker = undefined;
  }
}

/** Forgets all secrets except those in the environment. */
export function resetSecrets(): void {
  secrets.clear();
  forgetSeenSecrets();
  masker = undefined;
  addCallerSecrets();
}

resetSecrets();

export function listSecrets(): Secret[] {
  return [...secrets.values()];
}

/** Returns the forms of a secret and of its lines: as they are, escaped, and as UTF-8 that was read as Latin-1. */
function listForms({ value, isCommon }: Secret): string[] {
  if (isCommon || COMMON_VALUE.test(value)) return [];
  const lines = value.split(/\s*\n\s*/).filter(({ length }) => length >= MIN_PART_LENGTH);
  const inUrl = (text: string) => encodeURIComponent(text.replace(/\p{Cs}/gu, '\ufffd'));
  const forms = [value, ...lines].flatMap(listEscapedForms);
  const all = new Set(forms.flatMap((form) => [form, unescape(inUrl(form))]));
  // A regular expression cannot hold a very long literal, such as a key store.
  return [...all].flatMap((form) => form.match(/.{1000}(?=.{1000})|.+/gs)!);
}

/**
 * Returns patterns for what the name of a crash leaves of a passphrase, the longest first. A name has `*` for some words, also for
 * the first or the last if other data adjoins it, and may end anywhere.
 */
function listNameRemnants({ value }: Secret): string[] {
  if (!/\S \S/.test(value)) return [];
  const variants = [value, `${value}*`, `*${value}`, `*${value}*`].map(dropDataWords);
  return variants
    .flatMap((words) => words.map((_, i) => words.slice(0, i + 1).join(' ')))
    .filter((text) => text.includes(' '))
    .sort((a, b) => b.length - a.length)
    .map((text) => escapeRegExp(text) + (text.includes('*') ? '' : String.raw`(?= \(in |\\?"|$)`));
}

/** Whether `masked` can result from masking `text`, with whichever secrets. */
export function matchesMasked(masked: string, text: string): boolean {
  const [first, ...parts] = masked.split(MASK);
  const last = parts.pop();
  if (last === undefined) return masked === text;
  let end = first.length;
  for (const part of parts) {
    const start = text.indexOf(part, end + 1);
    if (start < 0) return false;
    end = start + part.length;
  }
  return text.startsWith(first) && text.endsWith(last) && end < text.length - last.length;
}

/** Returns a masker of only these secrets. */
export function createMasker(list: readonly Secret[]) {
  // The longest is first, because it may contain another.
  const forms = list.flatMap(listForms).sort((a, b) => b.length - a.length);
  // A run refuses a declared word unless it is unambiguous, but members and outside commands print before it has decided.
  const declared = list
    .filter(
      ({ name, isWithheld, mayBeSetting, isUnambiguous }) => isUnambiguous || (name && !isWithheld && !mayBeSetting),
    )
    .flatMap(({ value }) => (/^\d+$/.test(value) ? [] : value));
  const isWord = (form: string) => WORD_OR_NUMBER.test(form) && !declared.includes(form);
  const distinctive = forms.filter((form) => !isWord(form));
  // A word or number must stand alone, so that paths, times and the commands in a report stay valid.
  const alone = (word: string) =>
    String.raw`${word}(?![\w/-]|\.\w)(?<=(?:^|[^\w/.-]|//|\\[nrt]|\[[\d;]*m| -[a-z])${word})(?<!seeds? ${word})`;
  const asPassword = ({ value, name = 'password' }: Secret) =>
    String.raw`${escapeRegExp(value)}(?:(?=@)(?<=[:/]${escapeRegExp(value)})|(?!\w)(?<=${escapeRegExp(`${name}=${value}`)}))`;
  const afterLabel = ({ value }: Secret) =>
    String.raw`${escapeRegExp(value)}(?!\w)(?<=(?:[Pp]ass(?:word)?|PASS(?:WORD)?|PWD)["']?[=:] ?["']?${escapeRegExp(value)})`;
  const sources = [
    ...forms.map((form) => (isWord(form) ? alone(form) : escapeRegExp(form))),
    ...list.flatMap(listNameRemnants),
    ...list.filter(({ value, isCommon }) => isCommon || COMMON_VALUE.test(value)).map(asPassword),
    ...list.filter(({ isCommon }) => isCommon).map(afterLabel),
  ];
  const pattern = new RegExp(sources.join('|'), 'g');

  /** Returns the length of the longest `part` that a secret contains, or 0 if that is too short to matter. */
  function measurePart(part: (length: number) => string, max: number): number {
    let length = MIN_PART_LENGTH;
    while (length <= max && distinctive.some((form) => form.includes(part(length)))) length++;
    return length > MIN_PART_LENGTH ? length - 1 : 0;
  }

  /** A checker may have shortened a value in the middle of a secret. The odd pieces are the ellipses. */
  function maskCutEnds(piece: string, i: number, { length: count }: readonly string[]): string {
    const head = i === 0 ? 0 : measurePart((length) => piece.slice(0, length), piece.length);
    const tail = i === count - 1 ? 0 : measurePart((length) => piece.slice(-length), piece.length - head);
    return (head > 0 ? MASK : '') + piece.slice(head, piece.length - tail) + (tail > 0 ? MASK : '');
  }

  /** A long error is recorded only in part, and without an ellipsis. A plain word may begin a secret by chance. */
  function maskPrefix(token: string): string {
    const isCut = /\d|.{12}/.test(token) && distinctive.some((form) => form.startsWith(token));
    return isCut ? MASK : token;
  }
  const starts = distinctive.flatMap((form) => /^[\w+-]{8}/.exec(form)?.map(escapeRegExp) ?? []);
  const prefixes = new RegExp(`(?:${starts.join('|') || '(?!)'})[\\w+/=-]*`, 'g');

  const mask = (text: string): string =>
    list.length === 0
      ? text
      : text
          .replace(pattern, MASK)
          .replace(prefixes, maskPrefix)
          .split(/(…|\.{3})/)
          .map(maskCutEnds)
          .join('');
  return { forms, distinctive, mask };
}

export function currentMasker(): ReturnType<typeof createMasker> {
  masker ??= createMasker(listSecrets());
  return masker;
}

export function maskSecrets(text: string): string {
  return currentMasker().mask(text);
}
