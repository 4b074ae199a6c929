import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CommanderError } from 'commander';
import { UsageError, unknownValueError } from '../app/usage-error.js';
import { AssignmentInputError } from '../features/courses/course/assignment.js';
import { HistoryError } from '../history/io/errors.js';
import { ScenarioError } from '../scenario/scenario-error.js';
import { ConfigError } from '../system/system.js';
import type { CliConsole } from './console.js';
import { handleCliError } from './error-handler.js';

function handle(error: unknown, env: CliConsole['env'] = {}): { code: number; err: string } {
  let err = '';
  const console = { err: (text: string) => void (err += text), env } as CliConsole;
  return { code: handleCliError(error, console), err };
}

const problem = { file: 'x.yaml', line: 3, column: 1, message: 'unknown key "sytem"', nearest: 'system' };

test.each([
  ['a usage error', new UsageError('--mix requires --node.'), '--mix requires --node.\n'],
  [
    'an unknown name',
    unknownValueError('checker', 'lamport-clok', ['lamport-clock', 'progress']),
    'unknown checker "lamport-clok". Did you mean lamport-clock? Available: lamport-clock, progress.\n',
  ],
  ['a scenario error', new ScenarioError([problem]), 'x.yaml:3:1: unknown key "sytem"\n  did you mean system?\n'],
  [
    'a history error',
    new HistoryError('h.jsonl', [2, 9], 'damaged', 'copy it again'),
    'h.jsonl:2-9: damaged; copy it again\n',
  ],
  ['a config error', new ConfigError('initialBalance cannot be negative'), 'initialBalance cannot be negative\n'],
  [
    'an assignment input error',
    new AssignmentInputError('in.txt', 4, 'no such command'),
    'in.txt:4: no such command\n',
  ],
  ['an error with a control sequence', new UsageError('a\u001b[2Jb'), 'a\\x1b[2Jb\n'],
])('prints %s and returns 2', (_, error, err) => expect(handle(error)).toEqual({ code: 2, err }));

test.each([
  ['EACCES', 'mkdir', '/ro/a', 'cannot write /ro/a: permission denied (EACCES). Fix the permissions'],
  [
    'ENOSPC',
    'write',
    'a/history.jsonl',
    'cannot write a/history.jsonl: no space left on device (ENOSPC). Free some space',
  ],
  ['EDQUOT', 'write', undefined, 'cannot write: disk quota exceeded (EDQUOT). Free some space'],
])('explains the write error %s and returns 2', (code, syscall, path, err) => {
  const error = Object.assign(new Error(code), { code, syscall, ...(path !== undefined && { path }) });
  expect(handle(error)).toEqual({ code: 2, err: `${err}, or write elsewhere (see --out).\n` });
});

test("names TMPDIR for a temporary file, but not for the user's output in that directory", () => {
  const fail = (syscall: string, name: string) =>
    handle(Object.assign(new Error('EROFS'), { code: 'EROFS', syscall, path: join(tmpdir(), name) }));
  expect(fail('mkdtemp', 'touchstone-sim-1')).toEqual({
    code: 2,
    err: `cannot write to the temporary directory ${tmpdir()}: read-only file system (EROFS). Make it writable, or set TMPDIR to a writable directory.\n`,
  });
  expect(fail('open', 'out/history.jsonl').err).toContain('see --out');
});

test('prints nothing for an error that commander has already printed', () => {
  expect(handle(new CommanderError(1, 'commander.unknownOption', 'x'))).toEqual({ code: 2, err: '' });
  expect(handle(new CommanderError(0, 'commander.helpDisplayed', 'x'))).toEqual({ code: 0, err: '' });
});

test('reports any other error as an internal error with code 4, and prints the stack only on request', () => {
  const { code, err } = handle(new TypeError('x is not\u001b[2J a function'));
  expect(code).toBe(4);
  expect(err).toMatch(
    /^touchstone: internal error: TypeError: x is not\\x1b\[2J a function\n.*report.*\nSet TOUCHSTONE_DEBUG=1 .*\n$/,
  );
  expect(handle(new Error('x'), { TOUCHSTONE_DEBUG: '1' }).err).toContain('error-handler.test.ts');
  expect(handle('thrown text').err).toContain('thrown text');
});
