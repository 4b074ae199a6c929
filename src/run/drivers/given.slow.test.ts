import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readRecordedOperations } from '../../../checkers/verdict/rules/operations.js';
import { runCli } from '../../../test/support/cli/run-cli.js';
import { shrink } from '../../features/search/shrink/shrink.js';
import { openScenario } from '../open-scenario.js';
import { isFailedGiven } from '../scenario-obligations.js';
import { runInSimulation } from '../simulate-in-memory.js';

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'given-')));
afterAll(() => rmSync(folder, { recursive: true }));

const token = { from: 'login.token' };
const OPERATIONS = {
  login: { args: { user: { const: 'ann' } }, weight: 0 },
  book: { args: { seat: { int: [1, 9] }, token } },
  cancel: { args: { id: { from: 'book.body.id' } } },
  list: { args: { token }, readOnly: true, weight: 0 },
};
const CODE = `
  program(node) {
    const refunds = {};
    const handlers = {
      login: ({ user }) => (user === 'ann' ? { token: 'secret' } : { status: 401 }),
      book: ({ seat }) => (seat > 0 ? { body: { id: 'b' + node.random(), seat } } : { status: 409, body: { id: 'none' } }),
      cancel: ({ id }) => ({ refunds: (refunds[id] = (refunds[id] ?? 0) + 1) }),
      list: () => ({}),
    };
    const serve = (request) => {
      const { type, user } = request.body;
      if (user !== 'mute') node.reply(request, { ...handlers[type](request.body), type: type + '_ok' });
    };
    return { login: serve, book: serve, cancel: serve, list: serve };
  },
  checks: [{ always: { once: ({ result }) => require('node:assert')(!(result?.refunds > 1)) } }],`;

let files = 0;
function write(fields: object, changes: object = {}): string {
  const [system, file] = ['cjs', 'yaml'].map((extension) => join(folder, `file-${++files}.${extension}`));
  const document = { name: 'bookings', operations: OPERATIONS, given: ['login'], finalRead: 'list', ...changes };
  writeFileSync(system, `module.exports = { ...${JSON.stringify(document)}, ${CODE} };`);
  writeFileSync(file, JSON.stringify({ scenario: 'test', system, nodes: { count: 1 }, given: ['login'], ...fields }));
  return file;
}

function run(fields: object, changes?: object) {
  const { verdict, log, unmet } = runInSimulation(openScenario(write(fields, changes)));
  return { ...verdict, unmet, sent: readRecordedOperations(log!) };
}

const withCancel = (id: object) => ({ operations: { ...OPERATIONS, cancel: { args: { id } } } });

test('steps and final reads use the latest result, or that of a named step', () => {
  const steps = [
    { book: 4, as: 'first' },
    { book: { seat: { from: 'book.body.seat' } } },
    { book: 0 },
    'cancel',
    { cancel: { id: { text: ['/', { from: 'first.body.id' }] } } },
  ];
  const { verdict, sent } = run({ steps });
  const [first, second] = sent.slice(1).map(({ result }) => Object(result.body).id);
  expect(sent.slice(2, 7).map((one) => one.arguments)).toEqual([
    { seat: 4, token: 'secret' },
    { seat: 0, token: 'secret' },
    { id: second },
    { id: `/${first}` },
    { token: 'secret' },
  ]);
  expect(verdict).toBe('pass');
});

test('a step waits for a source that is still running', () => {
  const { verdict, sent } = run({ steps: [{ together: [{ book: 1, after: '1s' }, 'cancel'] }] });
  expect([verdict, sent[2].name]).toEqual(['pass', 'cancel']);
});

test('a step without its value is skipped, and later expectations keep their steps', () => {
  const steps = [{ book: 0 }, { do: 'cancel', expect: { refunds: 1 } }, { book: 0, expect: { status: 409 } }];
  expect(run({ steps })).toMatchObject({
    verdict: 'unknown',
    unmet: [],
    because: expect.stringContaining('no "book" had succeeded'),
  });
});

test('data in the form of a reference stays as it is', () => {
  expect(run({ steps: [{ login: { user: { from: 'example.org' } } }] }).sent[1].arguments).toEqual({
    user: { from: 'example.org' },
  });
});

test.each(['ann', 'book'])('the constant {from: %s} is data', (from) => {
  expect(run({ steps: ['cancel'] }, withCancel({ const: { from } })).sent[1].arguments).toEqual({ id: { from } });
});

test('a workload sends the source first, and reports a path that no result has', () => {
  const { verdict, because } = run(
    { workload: { operations: 5, mix: { cancel: 1 } } },
    withCancel({ from: 'book.body.key' }),
  );
  expect([verdict, because]).toEqual([
    'unknown',
    expect.stringContaining('The latest had book.body.id, book.body.seat'),
  ]);
});

test.each([
  ['bob', 'returned {"status":401}'],
  ['mute', 'ended with: timeout'],
])('a failure of "given" leaves the run undecided: %s', (user, ending) => {
  const { verdict, because, sent, obligations } = run({ given: [{ login: { user } }], steps: [{ book: 1 }] });
  expect(obligations.filter(isFailedGiven)).toHaveLength(1);
  expect([verdict, because, sent.length]).toEqual([
    'unknown',
    `"given" failed, so nothing was tested: "login" ${ending}`,
    1,
  ]);
});

test('faults neither hit nor count the requests of "given", whose success tests nothing', () => {
  const { verdict, sent } = run({
    given: ['login', 'book'],
    steps: [{ book: 1 }],
    faults: [{ when: { message: 'book', nth: 1 }, loss: 1 }],
  });
  expect([verdict, ...sent.slice(0, 3).map(({ kind }) => kind)]).toEqual(['unknown', 'ok', 'ok', 'info']);
});

test.each<[string, object, object]>([
  ['no operation "logon"', {}, { given: ['logon'] }],
  ['book needs {from: login.token}', {}, { given: ['book', 'login'] }],
  ['"sead"', {}, { given: ['login', { book: { sead: 1 } }] }],
  ['a final read needs {from: login.token}', {}, { given: undefined }],
  ['no operation "bok"', {}, withCancel({ from: 'bok.id' })],
  ['this is not a path', {}, withCancel({ from: 'book.ids[0]' })],
  ['needs its own result (cancel → cancel)', {}, withCancel({ from: 'cancel.id' })],
  ['no earlier step sends book', { steps: ['cancel'] }, {}],
  ['no operation or step "bok"', { steps: [{ book: { seat: { from: 'bok.seat' } } }] }, {}],
  ['no operation or step "bok"', { steps: [{ cancel: { id: { from: 'bok.ids' } } }] }, withCancel({ list: { of: 1 } })],
  ['integer', { given: ['login', { book: { seat: { from: 'logon.seat' } } }] }, {}],
])('rejects bad input: %s', (text, fields, changes) => {
  expect(() => openScenario(write({ steps: ['list'], ...fields }, changes))).toThrow(text);
});

test('shrinking keeps "given" and the step that is referred to', async () => {
  const { document } = (await shrink(openScenario(write({ workload: { operations: 30, clients: 3 } })), 'rules/once'))!;
  const steps = (document.steps as { as?: string; together?: [] }[]).flatMap((step) => step.together ?? step);
  const cancel = { do: { cancel: { id: { from: `${steps[0].as}.body.id` } } } };
  expect([document.given, steps]).toMatchObject([['login'], [{ do: { book: {} } }, cancel, cancel]]);
});

test('a history with references can be checked and replayed', async () => {
  const file = write({ host: 'sim', steps: [{ book: 1 }, 'cancel'] });
  const history = join(folder, 'history.jsonl');
  writeFileSync(history, runInSimulation(openScenario(file)).bytes!);
  for (const command of ['check', 'replay'])
    expect(
      await runCli([
        command,
        history,
        '--system',
        openScenario(file).definition.file!,
        ...(command === 'replay' ? ['--out', folder] : []),
      ]),
    ).toMatchObject({
      code: 0,
      err: '',
    });
});
