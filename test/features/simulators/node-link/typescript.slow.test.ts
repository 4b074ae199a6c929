import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { storedEvents, useNodePrograms } from '../../../support/examples/node-programs.js';

// ts-node needs an older TypeScript than this repository's, so test/product/templates/own-system.slow.test.ts tests it.
const { simulate, expectSameAsReal } = useNodePrograms();
const TSX = join(PACKAGE_ROOT, 'node_modules', '.bin', 'tsx');

const PROJECT = {
  'node.ts': `
    import { Color, Shape } from '@/shapes';
    import { size } from './data.json';
    import fromPackage from 'only-esm';
    const logKey = (_: object, key: string) => console.log(key);
    class Box implements Shape {
      constructor(readonly color: Color) {}
      @logKey open() {}
    }
    console.log(new Box(Color.Green), size, fromPackage, process.argv.slice(2), import.meta.url.endsWith('node.ts'));
    import('./lib/shapes/index.js').then((shapes) => console.log(shapes.default, shapes.Color === Color));`,
  'lib/shapes/index.ts': 'export enum Color { Red, Green }\nexport interface Shape {}\nexport default 7;',
  'data.json': '{"size": 3}',
  'node_modules/only-esm/package.json': '{"type": "module", "exports": "./index.js"}',
  'node_modules/only-esm/index.js': "export default 'esm';",
  'base.json': '{"compilerOptions": {"experimentalDecorators": true, "paths": {"@/*": ["./lib/*"]}}}',
  'tsconfig.json': '{"extends": "./base.json" /* a comment */}',
};

test.each(['module', 'commonjs'])('a project of type %s runs as under tsx', (type) => {
  const command = (file: string) => [
    process.execPath,
    TSX,
    '--tsconfig',
    join(file, '../tsconfig.json'),
    file,
    '--flag',
  ];
  const lines = expectSameAsReal({ ...PROJECT, 'package.json': JSON.stringify({ type }) }, { command });
  expect(lines).toEqual(['open', "Box { color: 1 } 3 esm [ '--flag' ] true", '7 true']);
});

/** Returns why the program has exited. The statement is in line 4. */
function runStatement(statement: string, words: string[]): unknown {
  const program = { 'node.ts': `interface Unused {\n  field: number;\n}\n${statement}` };
  return storedEvents(simulate(program, { command: (file) => [...words, file] })).find(({ k }) => k === 'exit')?.why;
}

test.each([
  ['npx', ['npx', 'tsx']],
  ['--import', [process.execPath, '--import', 'tsx']],
  ['a wrapper', ['env', process.execPath, TSX]],
])('an exception has its line in the source, when started by %s', (_, words) => {
  expect(runStatement("throw new Error('no');", words)).toContain('Error: no at node.ts:4');
});

test('a syntax error and a refusal have their lines', () => {
  expect(runStatement('const = 1;', [TSX])).toMatch(/SyntaxError: .* at node\.ts:4/);
  expect(() => runStatement("fetch('data:,');", [TSX])).toThrow('makes an HTTP request at node.ts:4.');
});

test('refuses watch mode and a missing configuration', () => {
  expect(() => runStatement('', [TSX, 'watch'])).toThrow('an option that the simulator cannot apply');
  expect(() => runStatement('', [TSX, '--tsconfig=missing.json'])).toThrow(
    /cannot be compiled for tsx: .*missing\.json/,
  );
});

test('without a runner, Node.js strips the types', () => {
  expect(runStatement("throw new Error('no');", [process.execPath])).toContain('Error: no at node.ts:4');
});
