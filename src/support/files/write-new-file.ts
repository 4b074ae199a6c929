import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFile } from './replace-file.js';

/**
 * Writes `text` to `<folder>/<stem><extension>`, and returns the path. An equal file is reused. A different one stays, because
 * the user may have edited it, and the new file gets a number.
 */
export function writeNewFile(folder: string, stem: string, extension: string, text: string): string {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  for (let attempt = 1; ; attempt++) {
    const path = join(folder, `${stem}${attempt === 1 ? '' : `-${attempt}`}${extension}`);
    if (!existsSync(path)) replaceFile(path, text, { isNew: true });
    if (readFileSync(path, 'utf8') === text) return path;
  }
}
