import { findPasswords, isSecretName } from '../../support/redact.js';
import { inheritedEnvironment } from '../hosts/process/node-process.js';

/** An unrelated variable such as USE_KEY=1 must not mask every digit 1. */
const isPlausibleSecret = (text: string) => text.length >= 4;

/** Returns what the output of a cluster and of its adapter must not show. */
export function listMemberSecrets(password: string): string[] {
  return [password, ...listPlausibleSecrets()];
}

export function listPlausibleSecrets(): string[] {
  return listInheritedSecrets().filter(isPlausibleSecret);
}

export function listInheritedSecrets(): string[] {
  const plausible = Object.entries(inheritedEnvironment()).filter(([, value]) => isPlausibleSecret(value));
  return plausible.flatMap(secretsOfVariable);
}

export function secretsOfVariable([name, value]: [string, string]): string[] {
  return isSecretName(name) ? [value] : findPasswords(value);
}
