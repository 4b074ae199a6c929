import { CommanderError } from 'commander';
import { UsageError, unknownNameError } from '../app/usage-error.js';
import { HistoryError } from '../history/io/errors.js';
import { ScenarioError } from '../scenario/scenario-error.js';
import { AssignmentInputError, ConfigError } from '../systems/system.js';
import type { CliConsole } from './console.js';
import { handleCliError } from './error-handler.js';

function handle(error: unknown, env: CliConsole['env'] = {}): { code: number; err: string } {
  let err = '';
  const console = { err: (text: string) => void (err += text), env } as CliConsole;
  return { code: handleCliError(error, console), err };
}

const problem = { file: 'x.yaml', line: 3, column: 1, message: 'there is no key "sytem"', nearest: 'system' };

test.each([
  ['usage', new UsageError('--sim goes without --nats.'), '--sim goes without --nats.\n'],
  [
    'a word',
    unknownNameError('checker', 'lamport-clok', ['lamport-clock', 'progress']),
    'no checker is called "lamport-clok". Did you mean lamport-clock? There are: lamport-clock, progress.\n',
  ],
  ['a scenario', new ScenarioError([problem]), 'x.yaml:3:1: there is no key "sytem"\n  did you mean system?\n'],
  [
    'a history',
    new HistoryError('h.jsonl', [2, 9], 'damaged', 'copy it again'),
    'h.jsonl:2-9: damaged; copy it again\n',
  ],
  ['a configuration', new ConfigError('initialBalance cannot be negative'), 'initialBalance cannot be negative\n'],
  ['an input', new AssignmentInputError('in.txt', 4, 'no such command'), 'in.txt:4: no such command\n'],
  ['what a terminal must not see', new UsageError('a\u001b[2Jb'), 'a\\x1b[2Jb\n'],
])('%s: 2, and how to mend it', (_, error, err) => expect(handle(error)).toEqual({ code: 2, err }));

test.each([
  ['EACCES', 'mkdir', '/ro/a', 'cannot write /ro/a: you may not write there.'],
  ['ENOSPC', 'write', 'a/history.jsonl', 'cannot write a/history.jsonl: there is no space left on that disk.'],
  ['EDQUOT', 'write', undefined, 'cannot write: your share of that disk is used up.'],
])("a machine that lets nobody write is nobody's fault, and can be mended: %s", (code, syscall, path, err) => {
  const error = Object.assign(new Error(code), { code, syscall, ...(path !== undefined && { path }) });
  expect(handle(error)).toEqual({ code: 2, err: `${err} Mend that, or name another place, as with --out.\n` });
});

test('commander has spoken already', () => {
  expect(handle(new CommanderError(1, 'commander.unknownOption', 'x'))).toEqual({ code: 2, err: '' });
  expect(handle(new CommanderError(0, 'commander.helpDisplayed', 'x'))).toEqual({ code: 0, err: '' });
});

test('anything else is our fault: 4, an apology, and no stack unless asked for', () => {
  const { code, err } = handle(new TypeError('x is not\u001b[2J a function'));
  expect(code).toBe(4);
  expect(err).toMatch(
    /^touchstone: something broke that should not have: TypeError: x is not\\x1b\[2J a function\n.*report.*\nTOUCHSTONE_DEBUG=1 .*\n$/,
  );
  expect(handle(new Error('x'), { TOUCHSTONE_DEBUG: '1' }).err).toContain('failure.test.ts');
  expect(handle('thrown text').err).toContain('thrown text');
});
