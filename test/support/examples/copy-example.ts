import { cpSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

/** Copies a folder of examples/ into a new one below `parent`, with this checkout's packages. Returns the copy. */
export function copyExample(parent: string, example: string): string {
  const folder = mkdtempSync(join(parent, 'example-'));
  cpSync(join(PACKAGE_ROOT, 'examples', example), folder, { recursive: true });
  symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(folder, 'node_modules'));
  return folder;
}

/** Throws if the file lacks the text, because a test would then run the wrong program. */
export function replaceInFile(file: string, text: string, replacement: string): void {
  const source = readFileSync(file, 'utf8');
  if (!source.includes(text)) throw new Error(`${file} does not contain ${text}`);
  writeFileSync(
    file,
    source.replace(text, () => replacement),
  );
}

/** `bugs` are switches of src/bugs.ts. A process builds the sources of a system only once, so each variant needs a copy. */
export function copyTemplate(parent: string, template: 'http-service' | 'nats-service', ...bugs: string[]): string {
  const folder = copyExample(parent, `templates/${template}`);
  for (const bug of bugs) replaceInFile(join(folder, 'src/bugs.ts'), `${bug} = false`, `${bug} = true`);
  return folder;
}
