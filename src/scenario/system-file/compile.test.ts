import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import { resolveNodeCommand } from './compile.js';

const MODULE = join(PACKAGE_ROOT, 'test/features/simulators/wasi/testdata/go');

test('"go run" in a system file starts from the folder of that file', () => {
  const resolveIn = (folder: string, text: string) => resolveNodeCommand({ command: text.split(' ') }, folder).command;
  expect(resolveIn(MODULE, 'go run ./cmd/node')).toEqual(['go', 'run', '-C', MODULE, './cmd/node']);
  expect(resolveIn(join(MODULE, 'cmd'), 'go run ./node')).toContain('-C');
  expect(resolveIn(join(MODULE, 'cmd'), 'go run ./elsewhere')).not.toContain('-C');
  expect(resolveIn(MODULE, 'go run -C sub .')).toEqual(['go', 'run', '-C', 'sub', '.']);
});
