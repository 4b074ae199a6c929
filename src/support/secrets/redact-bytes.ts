import { closeSync, constants, fstatSync, lstatSync, openSync, readdirSync, readSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { currentMasker } from './redact.js';

/** Applies the masker to streams and files. Latin-1 maps bytes to characters one to one, so binary data passes unchanged. */

/** Overwrites the secrets in `bytes` with `*`, so that the offsets in a data file stay valid. */
export function maskSecretBytes(bytes: Buffer, forms = currentMasker().forms): Buffer {
  for (const form of forms)
    for (let at = bytes.indexOf(form); at >= 0; at = bytes.indexOf(form, at + 1))
      bytes.fill('*', at, at + Buffer.byteLength(form));
  return bytes;
}

/**
 * Returns a function that masks secrets in consecutive chunks of a stream. The function holds back bytes that may begin a
 * secret until the next chunk. Call it without a chunk at the end.
 */
export function createStreamRedactor(): (chunk?: Buffer) => Buffer {
  let held = '';
  return (chunk) => {
    const { forms, mask } = currentMasker();
    const text = mask(held + (chunk?.toString('latin1') ?? ''));
    let end = chunk === undefined ? text.length : Math.max(0, text.length - (forms[0]?.length ?? 0));
    while (end < text.length && !forms.some((form) => form.startsWith(text.slice(end)))) end++;
    held = text.slice(end);
    return Buffer.from(text.slice(0, end), 'latin1');
  };
}

const CHUNK_BYTES = 2 ** 20;

/** Overwrites the secrets in the files of a folder that a program has written. It follows no link. */
export function maskSecretsInFolder(folder: string): void {
  if (currentMasker().distinctive.length === 0 || !lstatSync(folder, { throwIfNoEntry: false })?.isDirectory()) return;
  for (const entry of attempt(() => readdirSync(folder, { withFileTypes: true })) ?? []) {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) maskSecretsInFolder(path);
    else if (entry.isFile()) attempt(() => maskSecretsInFile(path));
  }
}

function maskSecretsInFile(path: string): void {
  const file = openSync(path, constants.O_RDWR | constants.O_NOFOLLOW);
  try {
    // A hard link leads to a file of the user's.
    if (fstatSync(file).nlink > 1) return;
    const buffer = Buffer.allocUnsafe(CHUNK_BYTES + 4 * currentMasker().distinctive[0]!.length);
    for (let at = 0; ; at += CHUNK_BYTES) {
      const chunk = buffer.subarray(0, readSync(file, buffer, 0, buffer.length, at));
      if (chunk.length === 0) return;
      const masked = maskSecretBytes(Buffer.from(chunk), currentMasker().distinctive);
      if (!masked.equals(chunk)) writeSync(file, masked, 0, masked.length, at);
    }
  } finally {
    closeSync(file);
  }
}

/** The program may have removed a file, or made it unreadable. */
function attempt<Result>(action: () => Result): Result | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}
