import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';

/** This script keeps only the type declarations that are reachable from the library's exports. */
const DIST = join(PACKAGE_ROOT, 'dist');
const ALL = join(DIST, 'declarations');

const reached = new Set(['src/api/exports.d.ts', 'src/api/jest.d.ts']);
for (const file of reached) {
  for (const [, module] of readFileSync(join(ALL, file), 'utf8').matchAll(/\b(?:from |import\()'(\.[^']+)\.js'/g))
    reached.add(`${posix.join(posix.dirname(file), module!)}.d.ts`);
}

// Users without Jest must not get a type error for its module augmentation. tsc drops this comment, so add it here.
const matcher = join(ALL, 'src/api/jest.d.ts');
writeFileSync(matcher, readFileSync(matcher, 'utf8').replace(/^declare module/m, '// @ts-ignore\n$&'));

// TypeScript takes a declaration's module format from the nearest package.json, so each format needs its own copy.
for (const [folder, type] of Object.entries({ types: 'module', 'types-commonjs': 'commonjs' })) {
  rmSync(join(DIST, folder), { recursive: true, force: true });
  for (const file of reached) cpSync(join(ALL, file), join(DIST, folder, file));
  writeFileSync(join(DIST, folder, 'package.json'), `{ "type": "${type}" }\n`);
}
rmSync(ALL, { recursive: true });
