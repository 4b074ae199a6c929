import { createScriptInputs } from '../../../../test/support/fake-service/script-model.js';
import { describeOmittedReads, scriptClosingReads } from './closing-reads.js';

const inputs = createScriptInputs(
  [
    'book: {http: POST /orders}',
    'tip: {http: POST /tips}',
    'list: {http: GET /orders}',
    'show: {http: "GET /orders/{id}", args: {id: {from: book.id}}}',
    'peek: {http: "GET /peek/{id}", args: {id: {from: list.first}}}',
  ].join(', '),
);

const listReadsAfter = (update: string) =>
  scriptClosingReads(inputs, [{ client: 'c1', at: 'n1', do: update }]).map((step) => Object(step).do);

test('a script reads what the result of its update names', () => {
  expect(listReadsAfter('book')).toEqual(['list', { show: { id: { from: 'book.id' } } }]);
  expect(listReadsAfter('tip')).toEqual(['list']);
});

test('after a race, each of its clients reads', () => {
  const together = ['c1', 'c2'].map((client) => ({ client, at: 'n1', do: 'tip' }));
  expect(scriptClosingReads(inputs, [{ together }])).toEqual([
    { client: 'c1', at: 'n1', do: 'list' },
    { client: 'c2', at: 'n1', do: 'list' },
  ]);
});

test('a read that needs the result of another read is named as not tested', () => {
  expect(describeOmittedReads(inputs)).toEqual([expect.stringMatching(/"peek" .* from the read "list"/)]);
});
