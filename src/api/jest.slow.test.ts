import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../support/package-root.js';

/** Each framework as far as the matcher sees it. `call` uses the installed matcher on a value. */
const FRAMEWORKS = {
  Vitest: `
    const table = { toSatisfy: theirs };
    globalThis[Symbol.for('expect-global')] = Object.assign(() => Object.create(table), { extend });
    const call = (value, ...args) => table.toSatisfy(...args);`,
  'jest-extended': `
    const table = { toSatisfy: (value, ...args) => theirs(...args) };
    globalThis[Symbol.for('$$jest-matchers-object')] = { matchers: table };
    globalThis.expect = Object.assign(() => {}, { extend });
    const call = (...args) => table.toSatisfy(...args);`,
};

test.each(Object.entries(FRAMEWORKS))(
  'a predicate still goes to the matcher of %s, with its message',
  (_, framework) => {
    const program = `
    const theirs = (predicate, message) => 'theirs: ' + message;
    const extend = () => (table.toSatisfy = () => 'ours');
    ${framework}
    await import(${JSON.stringify(join(PACKAGE_ROOT, 'dist/src/api/jest.js'))});
    console.log(call(3, Boolean, 'the total must be 4'), call([], 'serializable'));`;
    const output = execFileSync(process.execPath, ['--input-type=module', '-e', program], { encoding: 'utf8' });
    expect(output).toBe('theirs: the total must be 4 ours\n');
  },
);
