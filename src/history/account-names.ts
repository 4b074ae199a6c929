import type { History } from './history.js';

/** Returns the name of an account in a message about a history. */
export function formatAccount({ header }: Pick<History, 'header'>, account: unknown): string {
  return displayNameOfAccount(header.config, account);
}

/** Nodes and histories number the accounts. With `accountLetters`, messages call account 1 "A", and so on up to "Z". */
export function displayNameOfAccount({ accountLetters }: { accountLetters?: unknown }, account: unknown): string {
  const letter = accountLetters === true ? 'ABCDEFGHIJKLMNOPQRSTUVWXYZ'[Number(account) - 1] : undefined;
  return letter ?? String(account);
}
