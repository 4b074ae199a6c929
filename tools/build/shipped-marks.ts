import { join } from 'node:path';
import { globSync } from 'tinyglobby';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { parseMarks } from '../../src/system/marks.js';
import { SHIPPED_MARKS_FILE } from '../../src/system/requirements.js';
import { readSpecFile } from '../../src/system/spec-file.js';
import type { BuiltFile } from './update-dist.js';

/** Parses the requirements of the node protocol and of each bank. */
export function listShippedMarks(): BuiltFile[] {
  const files = globSync('specs/**/README.md', { cwd: PACKAGE_ROOT }).sort();
  const marks = files.map((file) => {
    const text = readSpecFile(file);
    const parsed = parseMarks(text, file, (offset, { message }) => {
      throw new Error(`${file}:${text.slice(0, offset).split('\n').length}: ${message}`);
    });
    return [file, parsed];
  });
  return [{ path: join(PACKAGE_ROOT, SHIPPED_MARKS_FILE), contents: JSON.stringify(Object.fromEntries(marks)) }];
}
