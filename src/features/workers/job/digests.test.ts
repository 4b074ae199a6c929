import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describeUncomparedPrograms, digestBuild, digestProgram, digestSystemFile } from './digests.js';

const root = mkdtempSync(join(tmpdir(), 'touchstone-digests-'));
afterAll(() => rmSync(root, { recursive: true }));

function createFolder(files: Record<string, string>): string {
  const folder = mkdtempSync(join(root, 'program-'));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text, { mode: 0o755 });
  }
  return folder;
}

const filesOf = (...command: string[]): string[] => Object.keys(digestProgram(command).files);
const CLUTTER = { '__pycache__/a.pyc': '', 'runs/x/a.py': '', '.node.py.swp': '', 'node.py~': '', '.venv/a.py': '' };

test('a Python program consists of the local modules that it imports', () => {
  const sources = {
    'node.py': 'import os, a as x\nfrom pkg import (\n  b,  # first\n  name)\ndef f():\n  import pkg.c; import d\n',
    'a.py': 'import node\n',
    'd.py': '',
    'pkg/__init__.py': '',
    'pkg/b.py': 'from . import e\nfrom .deep.f import g\n',
    'pkg/c.py': '',
    'pkg/deep/f.py': 'from ..h import *\n',
    'pkg/e.py': '',
    'pkg/h.py': '',
  };
  const clean = createFolder(sources);
  const used = createFolder({ ...sources, ...CLUTTER, 'plot.py': 'import node' });
  expect(filesOf('python3', `${clean}/node.py`)).toEqual(Object.keys(sources).sort());
  expect(digestProgram(['/usr/bin/python3.11', `${used}/node.py`])).toEqual(
    digestProgram(['python3', `${clean}/node.py`]),
  );
});

test('a TypeScript program consists of its sources and their configuration, without the runner', () => {
  const sources = {
    'a.ts': '',
    'base.json': '{"compilerOptions": {"paths": {"@/*": ["./lib/*"]}}}',
    'lib/b.ts': "export { c } from './c';",
    'lib/c/index.ts': '',
    'node.ts': "import './a.js'; import { c } from '@/b'; import 'nats';",
    'tsconfig.json': '{"extends": "./base"}',
  };
  const folder = createFolder({ ...sources, 'unused.ts': '' });
  expect(filesOf('node_modules/.bin/tsx', '--tsconfig', `${folder}/tsconfig.json`, `${folder}/node.ts`)).toEqual(
    Object.keys(sources),
  );
});

test('modules are found through sys.path, wherever they are placed', () => {
  expect(filesOf('python3', 'examples/paxos-bank/python/node.py')).toEqual([
    'link.py',
    'node.py',
    'paxos.py',
    'replica.py',
  ]);
  const folder = createFolder({
    'app/node.py': "sys.path.insert(0, os.path.join(here, '..', 'common'))\nimport wire\n",
    'common/wire.py': '',
  });
  expect(filesOf('python3', `${folder}/app/node.py`)).toEqual(['node.py', 'wire.py']);
});

test('modules on PYTHONPATH count, unless they are installed packages', () => {
  const folder = createFolder({
    'app/node.py': 'import wire, nats\n',
    'common/wire.py': '',
    'packages/nats/__init__.py': '',
    'packages/nats_py-2.0.dist-info/METADATA': '',
  });
  const before = process.env.PYTHONPATH;
  process.env.PYTHONPATH = `${folder}/packages:${folder}/missing:${folder}/app/node.py:${folder}/common`;
  try {
    expect(filesOf('python3', `${folder}/app/node.py`)).toEqual(['node.py', 'wire.py']);
  } finally {
    if (before === undefined) delete process.env.PYTHONPATH;
    else process.env.PYTHONPATH = before;
  }
});

test('a JavaScript program consists of its relative imports', () => {
  const folder = createFolder({
    'src/node.mjs': "import 'nats';\nimport { a } from '../a.cjs';\nawait import('./b.mjs');\n",
    'a.cjs': "require('./lib'); require('./settings');",
    'lib/index.js': '',
    'settings.json': '{}',
    'src/b.mjs': '// See unused.mjs.',
    'src/unused.mjs': '',
  });
  const files = ['../a.cjs', '../lib/index.js', '../settings.json', 'b.mjs', 'node.mjs'];
  expect(filesOf('node', `${folder}/src/node.mjs`)).toEqual(files);
  symlinkSync(`${folder}/src/node.mjs`, `${folder}/node.mjs`);
  expect(filesOf('node', `${folder}/node.mjs`)).toEqual(files);
});

test('executables, wrappers, file arguments and folders count', () => {
  const folder = createFolder({
    'start.sh': '#!/bin/sh\nexec python3 "$HERE/node.py"\n',
    'node.py': 'import a',
    'a.py': '',
    binary: '\x7fELF',
    'one/settings.toml': 'a',
    'two/settings.toml': 'b',
    ...CLUTTER,
  });
  expect(filesOf(`${folder}/start.sh`)).toEqual(['a.py', 'node.py', 'start.sh']);
  expect(filesOf('go', 'run', folder)).toEqual(['a.py', 'node.py']);
  const { words, files } = digestProgram([
    `${folder}/binary`,
    `--config=${folder}/one/settings.toml`,
    `${folder}/two/settings.toml`,
  ]);
  expect(words).toEqual(['binary', '--config=settings.toml', 'settings.toml']);
  expect(new Set(Object.values(files)).size).toBe(3);
});

test('a login in an argument is not published', () => {
  expect(JSON.stringify(digestProgram(['node', '--db=postgres://me:hunter2@db/bank']))).not.toContain('hunter2');
});

test('a system file includes its checkers', () => {
  expect(Object.keys(digestSystemFile('examples/key-value/store.yaml'))).toEqual([
    'small-values.cjs',
    'store.py',
    'store.yaml',
  ]);
});

test('the digest of a build depends on its code, but not on its path or on files that are not shipped', () => {
  const build = { 'dist/chunks/a.js': 'a', 'links/python/link.py': 'b', 'specs/bank/spec.json': '{}' };
  const digest = digestBuild(createFolder(build));
  expect(digestBuild(createFolder({ ...build, 'dist/tests/a.js': '', 'links/python/__pycache__/a.pyc': '' }))).toBe(
    digest,
  );
  for (const name of Object.keys(build)) expect(digestBuild(createFolder({ ...build, [name]: 'x' }))).not.toBe(digest);
});

function inFolder<Result>(files: Record<string, string>, action: () => Result): Result {
  const previous = process.cwd();
  process.chdir(createFolder(files));
  try {
    return action();
  } finally {
    process.chdir(previous);
  }
}

test.each([
  ['npm start --silent', { start: 'node node.mjs' }],
  ['yarn serve', { serve: 'npm run inner', inner: 'MODE=fast node "./node.mjs"' }],
])('%s consists of the files that its script names', (command, scripts) => {
  const files = { 'package.json': JSON.stringify({ scripts }), 'node.mjs': "import './log.mjs'", 'log.mjs': '' };
  inFolder(files, () => {
    expect(filesOf(...command.split(' '))).toEqual(['log.mjs', 'node.mjs', 'package.json']);
    expect(describeUncomparedPrograms([command.split(' ')])).toEqual([]);
  });
});

test.each<[string[], boolean]>([
  [['make', '-f', 'rules.mk', 'run'], true],
  [['npm', 'start'], true],
  [['./build-and-run'], true],
  [['sh', '-c', 'cd app && exec node .'], true],
  [['./start.sh'], false],
  [['./compiled'], false],
  [['python3', 'node.py'], false],
])('%j causes a warning that its files are not compared: %s', (command, isWarned) => {
  const files = {
    'rules.mk': 'run:',
    'package.json': '{"scripts": {"start": "make run"}}',
    'build-and-run': '#!/bin/sh\ncargo run',
    'start.sh': '#!/bin/sh\npython3 node.py',
    compiled: 'ELF',
    'node.py': '',
  };
  const warnings = inFolder(files, () => describeUncomparedPrograms([command, command]));
  expect(warnings).toEqual(isWarned ? [expect.stringContaining('were not compared')] : []);
});
