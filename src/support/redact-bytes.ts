import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { createMasker, currentMasker, listSecrets } from './redact.js';

/** Applies the masker to streams and files. Latin-1 maps bytes to characters one to one, so binary data passes unchanged. */

/** Overwrites the secrets in `bytes` with `*`, so that the offsets in a data file stay valid. */
export function maskSecretBytes(bytes: Buffer): Buffer {
  for (const form of currentMasker().forms)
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

/** Returns the names of the secrets in a file. A short number is ignored, because any history has it by chance. */
export function findSecretsInFile(path: string): string[] {
  const sought = listSecrets()
    .filter(({ name, value }) => name !== undefined && !/^\d{1,6}$/.test(value))
    .map((secret) => ({ name: secret.name!, ...createMasker([secret]) }));
  if (sought.length === 0 || !statSync(path, { throwIfNoEntry: false })?.isFile()) return [];
  const found = new Set<string>();
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES + (currentMasker().forms[0]?.length ?? 0));
  const file = openSync(path, 'r');
  try {
    for (let at = 0; ; at += CHUNK_BYTES) {
      const text = chunk.toString('latin1', 0, readSync(file, chunk, 0, chunk.length, at));
      if (text === '') return [...found].sort();
      // A text may have been shortened before it was recorded.
      for (const { name, forms, mask } of sought)
        if (!found.has(name) && forms.some((form) => text.includes(form.slice(0, 16))) && mask(text) !== text)
          found.add(name);
    }
  } finally {
    closeSync(file);
  }
}
