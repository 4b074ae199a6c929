import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';

/** Of what the compiler declares, users of the library get what its exports lead to. */
const DIST = join(PACKAGE_ROOT, 'dist');
const ALL = join(DIST, 'declarations');

const reached = new Set(['src/api/exports.d.ts', 'src/api/jest.d.ts']);
for (const file of reached) {
  for (const [, module] of readFileSync(join(ALL, file), 'utf8').matchAll(/\b(?:from |import\()'(\.[^']+)\.js'/g))
    reached.add(`${posix.join(posix.dirname(file), module!)}.d.ts`);
}

// Whoever has no such package has no matchers to add to, and is not to hear of it. The compiler drops the comment.
const matcher = join(ALL, 'src/api/jest.d.ts');
writeFileSync(matcher, readFileSync(matcher, 'utf8').replace(/^declare module/m, '// @ts-ignore\n$&'));

// The nearest package.json says which kind of module a declaration speaks of, and each kind needs its own.
for (const [folder, type] of Object.entries({ types: 'module', 'types-commonjs': 'commonjs' })) {
  rmSync(join(DIST, folder), { recursive: true, force: true });
  for (const file of reached) cpSync(join(ALL, file), join(DIST, folder, file));
  writeFileSync(join(DIST, folder, 'package.json'), `{ "type": "${type}" }\n`);
}
rmSync(ALL, { recursive: true });
