import { mutexLedger } from '../../../banks/mutex-ledger/system.js';
import { noArgumentOperation } from '../../../system/clients/operation-builders.js';
import { defineSystem } from '../../../system/define-system.js';
import { completeShellLine } from './completion.js';
import { createOperationPrompt } from './operation-prompt.js';

const put = {
  ...noArgumentOperation('put', 'applied', 'store a value'),
  arguments: {
    required: ['key', 'value'],
    properties: { ttl: { type: 'integer' }, key: { type: 'string' }, value: {} },
  },
};
const operations = { put, status: noArgumentOperation('status', 'read', 'read the status') };
const prompt = createOperationPrompt(defineSystem({ name: 'store', spec: mutexLedger.spec, operations }));
const { parse } = prompt.open(prompt.defaultDeployment);

test.each([
  ['put 1 2', { at: 'n1', client: 'c1', operation: 'put', arguments: { key: '1', value: 2 } }],
  ['PUT value=[1, "a ]"] k 5 # comment', { arguments: { key: 'k', value: [1, 'a ]'], ttl: 5 } }],
  ['put "a b" word @n2', { at: 'n2', client: 'c2', arguments: { key: 'a b', value: 'word' } }],
  ['do status @c7 @n3', { at: 'n3', client: 'c7', operation: 'status' }],
])('parses %s', (line, operation) => {
  expect(parse(line).commands).toMatchObject([{ do: operation }]);
});

test.each([
  ['put k', 'usage: put KEY VALUE [ttl=VALUE]'],
  ['put k 1 2 3', 'usage: put KEY VALUE [ttl=VALUE]'],
  ['put k [1,', 'is not valid JSON'],
  ['put key=a key=b', 'key is given twice'],
  ['get k', 'unknown command "get"'],
  ['do', 'usage: do OPERATION'],
])('rejects %s', (line, message) => {
  expect(() => parse(line)).toThrow(message);
});

test.each([
  ['put k v t', ['ttl=']],
  ['put k v @', ['@n1', '@n2']],
  ['do st', ['status ']],
  ['do put k', ['key=']],
])('completes %s', (line, completions) => {
  expect(completeShellLine(line, prompt.commands, ['n1', 'n2', 'leader'])[0]).toEqual(completions);
});
