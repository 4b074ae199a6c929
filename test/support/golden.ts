import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

/** True when the tests run as `UPDATE_GOLDEN=1 npx jest`, which rewrites every golden file that they compare with. */
export const UPDATE_GOLDEN = process.env.UPDATE_GOLDEN === '1';

/** Asserts that `actual` equals the content of the golden file at the absolute path `file`. */
export function expectGolden(file: string, actual: string): void {
  if (UPDATE_GOLDEN) {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, actual);
  }
  expect(actual).toBe(readFileSync(file, 'utf8'));
}
