import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { decodeText, NotTextError, normalizeNewlines } from '../../../support/text/plain-text.js';

/** Where the official images of databases have their init scripts. */
const IMAGE_FOLDER = '/docker-entrypoint-initdb.d';

/** Returns the text of a script, which may be compressed, or undefined if it is binary or in a legacy encoding. */
export function readInitScript(file: string): string | undefined {
  try {
    const bytes = readFileSync(file);
    return normalizeNewlines(decodeText(file.endsWith('.gz') ? gunzipSync(bytes) : bytes));
  } catch (error) {
    if (error instanceof NotTextError) return undefined;
    throw new Error(`cannot read ${file}: ${(error as Error).message}`);
  }
}

/** Returns the content for a copy of `file` at `target`. A script then finds the files beside it, as in the image. */
export function relocateInitFile(file: string, target: string): string | Buffer {
  const text = /\.(sql|sh)$/.test(file) ? readInitScript(file) : undefined;
  return text?.replaceAll(IMAGE_FOLDER, () => dirname(target)) ?? readFileSync(file);
}
