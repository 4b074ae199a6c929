import { createFindings, historyOf, step } from './exports.js';

test('createFindings keeps the aliases tell and told', () => {
  const history = historyOf([
    { process: 0, type: 'invoke', f: 'write', value: 1 },
    { process: 0, type: 'ok', f: 'write', value: 1 },
  ]);
  const findings = createFindings(history);
  findings.told.add('key');
  findings.tell('rule', () => ['a summary.', step('a step', 0)]);
  expect(findings.reportedKeys.has('key')).toBe(true);
  expect(findings.done({}).violations).toMatchObject([{ rule: 'rule', summary: 'a summary.', events: [0] }]);
});
