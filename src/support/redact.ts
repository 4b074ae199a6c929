const MASK = '***';

/** The start of every ticket for `touchstone join`. */
export const TICKET_PREFIX = 'tsjoin_';
const TICKETS = new RegExp(`${TICKET_PREFIX}[\\w-]+`, 'g');

/**
 * Masks the login of every URL in a text, and every ticket, which holds a URL and its login. A password can contain any
 * character, so the login ends at a line's last `@`.
 */
export function redactUrls(text: string): string {
  return text
    .replace(/\b((?:nats|tls|wss?):\/{1,2}|[a-z]+:\/\/).*@/gi, `$1${MASK}@`)
    .replace(TICKETS, TICKET_PREFIX + MASK);
}

const SECRET_NAME = '(?:password|passwd|secret|token|_pass|_pwd|_key)';
const SECRET_VARIABLE = new RegExp(`${SECRET_NAME}$`, 'i');

/** Returns whether the name of an environment variable suggests that its value is a secret. */
export function isSecretName(name: string): boolean {
  return SECRET_VARIABLE.test(name);
}

/** The password of a URL, a bearer token, or the value after a name such as `PGPASSWORD=`, `token: ` or `--password `. */
const PASSWORDS = new RegExp(
  `(://[^\\s:/@]*:)([^\\s]{1,512})(?=@)|(${SECRET_NAME}(?:=|"?: +)|--(?:password|token) +|Bearer +)("[^"]*"|'[^']*'|[^\\s"'&;]+)`,
  'gi',
);

/** Returns the passwords that a command, a URL or a connection string spells out. References to variables are left out. */
export function findPasswords(text: string): string[] {
  return [...text.matchAll(PASSWORDS)].flatMap(([, , inUrl, , value]) => {
    if (/^"?\$/.test(inUrl ?? value!)) return [];
    return inUrl === undefined ? [value!.replace(/^(["'])(.*)\1$/s, '$2')] : [inUrl, decodeIfEncoded(inUrl)];
  });
}

function decodeIfEncoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** Replaces each character of such passwords by `*`, so that columns stay where they are. */
export function maskPasswords(text: string): string {
  return text.replace(PASSWORDS, (_, login?: string, inUrl?: string, name?: string, value?: string) => {
    return (login ?? name) + '*'.repeat([...(inUrl ?? value!)].length);
  });
}

/** Returns the secrets as they are, and encoded for a URL or JSON. The longest is first, because it may contain another. */
function listSecretForms(secrets: readonly string[]): string[] {
  return secrets
    .flatMap((secret) => [encodeURIComponent(secret), JSON.stringify(secret).slice(1, -1), secret])
    .sort((a, b) => b.length - a.length);
}

export function redactSecrets(text: string, secrets: readonly string[]): string {
  return listSecretForms(secrets).reduce((rest, form) => rest.replaceAll(form, MASK), text);
}

/** Overwrites the secrets in `bytes` with `*`, so that the offsets in a data file stay valid. */
export function maskSecretBytes(bytes: Buffer, secrets: readonly string[]): Buffer {
  for (const form of new Set(listSecretForms(secrets.filter((secret) => secret !== ''))))
    for (let at = bytes.indexOf(form); at >= 0; at = bytes.indexOf(form, at + 1))
      bytes.fill('*', at, at + Buffer.byteLength(form));
  return bytes;
}

/**
 * Returns a function that masks secrets in consecutive chunks of a stream. The function holds back bytes that may begin a
 * secret until the next chunk. Call it without a chunk at the end.
 */
export function createStreamRedactor(...secrets: string[]): (chunk?: Buffer) => Buffer {
  // Latin-1 maps bytes to characters one to one, so binary output passes through unchanged.
  const forms = listSecretForms(secrets).map((form) => Buffer.from(form).toString('latin1'));
  const longest = Math.max(...forms.map(({ length }) => length));
  let held = '';
  return (chunk) => {
    const text = forms.reduce((rest, form) => rest.replaceAll(form, MASK), held + (chunk?.toString('latin1') ?? ''));
    let end = chunk === undefined ? text.length : Math.max(0, text.length - longest);
    while (end < text.length && !forms.some((form) => form.startsWith(text.slice(end)))) end++;
    held = text.slice(end);
    return Buffer.from(text.slice(0, end), 'latin1');
  };
}
