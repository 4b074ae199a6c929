import { isSecretField, rememberSecret } from '../../../history/secret-fields.js';
import { SECRET_MASK } from '../../../support/secrets/seen-secrets.js';

export const WIRE_MASK = SECRET_MASK;

/** For a decoder that is about to mask the value if this returns true. Reports can then mask it elsewhere too. */
export function rememberIfSecret(name: string, value = ''): boolean {
  const isSecret = isSecretField(name, value);
  if (isSecret) rememberSecret(name, value);
  return isSecret;
}

/** Returns a header as it may be shown. A history has no headers, so their secrets are remembered here. */
export function maskHeaderLine(line: string): string {
  const name = line.split(':', 1)[0]!;
  if (name === line || !isSecretField(name)) return line;
  rememberSecret(name, line.slice(name.length + 1).trim());
  return `${name}: ${WIRE_MASK}`;
}
