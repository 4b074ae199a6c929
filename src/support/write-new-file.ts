import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { withErrorPath } from './error-path.js';

/**
 * Writes `text` to `<folder>/<stem><extension>`, and returns the path. An equal file is reused. A different one stays, because
 * the user may have edited it, and the new file gets a number.
 */
export function writeNewFile(folder: string, stem: string, extension: string, text: string): string {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  for (let attempt = 1; ; attempt++) {
    const path = join(folder, `${stem}${attempt === 1 ? '' : `-${attempt}`}${extension}`);
    if (!existsSync(path)) withErrorPath(path, () => writeFileSync(path, text, { flag: 'wx' }));
    if (readFileSync(path, 'utf8') === text) return path;
  }
}
