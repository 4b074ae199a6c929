import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import type { BuiltFile } from './update-dist.js';

/** Returns the type declarations of the library. */
export async function emitDeclarations(): Promise<BuiltFile[]> {
  const emitted = mkdtempSync(join(tmpdir(), 'touchstone-types-'));
  try {
    const args = ['node_modules/typescript/bin/tsc', '-p', 'tools/build/tsconfig.types.json', '--outDir', emitted];
    execFileSync(process.execPath, args, { cwd: PACKAGE_ROOT, stdio: 'inherit' });
    const files = readReachable(emitted);
    // TypeScript takes a declaration's module format from the nearest package.json, so each format needs its own copy.
    return Object.entries({ types: 'module', 'types-commonjs': 'commonjs' }).flatMap(([folder, type]) =>
      [...files, { path: 'package.json', contents: `{ "type": "${type}" }\n` }].map(({ path, contents }) => ({
        path: join(PACKAGE_ROOT, 'dist', folder, path),
        contents,
      })),
    );
  } finally {
    rmSync(emitted, { recursive: true });
  }
}

/** Returns the declarations that are reachable from the library's exports, with relative paths. */
function readReachable(folder: string): BuiltFile[] {
  const files: BuiltFile[] = [];
  const reached = new Set(['src/api/exports.d.ts', 'src/api/jest.d.ts', 'src/api/node.d.ts']);
  for (const path of reached) {
    const text = readFileSync(join(folder, path), 'utf8');
    for (const [, module] of text.matchAll(/\b(?:from |import\()'(\.[^']+)\.js'/g))
      reached.add(`${posix.join(posix.dirname(path), module!)}.d.ts`);
    // Users without Jest must not get a type error for its module augmentation. tsc drops this comment, so add it here.
    files.push({ path, contents: text.replace(/^declare module/m, '// @ts-ignore\n$&') });
  }
  return files;
}
