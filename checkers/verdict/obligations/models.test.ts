import type { SystemSpec } from '../../../src/history/header.js';
import { historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';
import { isDefect } from '../../base/obligation.js';
import { listModelObligations } from './models.js';
import type { RunFacts } from './run-facts.js';

/** The only request of the run gets an error with this code. Each entry of `coverages` stands for a pass against a model. */
function listObligations(code: number, errorClasses: SystemSpec['errorClasses'] = {}, coverages: object[] = [{}]) {
  const error = JSON.stringify({ type: 'error', code });
  const history = historyFromEvents({ host: 'sim', spec: { ...minimalHeader().spec, open: true, errorClasses } }, [
    { v: 'client', k: 'invoke', node: 'c1', body: '{"do":"order","at":"n1"}' },
    { v: 'relay', k: 'send', node: 'c1', to: 'n1', type: 'order', msgId: 1, body: '{"type":"order"}' },
    { v: 'relay', k: 'deliver', node: 'n1', from: 'c1', fromSeq: 1 },
    { v: 'relay', k: 'send', node: 'n1', to: 'c1', type: 'error', inReplyTo: 1, body: error },
    { v: 'relay', k: 'deliver', node: 'c1', from: 'n1', fromSeq: 1 },
    { v: 'client', k: 'fail', node: 'c1', body: '{}' },
  ]);
  const checks = coverages.map((coverage) => ({ by: { usesModel: true }, verdict: 'pass', coverage }));
  return listModelObligations({ history, checks } as unknown as RunFacts);
}

test.each<[string, Parameters<typeof listObligations>, string[]]>([
  ['an error about the state is hidden from the model', [22], ['the model sees every answer to "order"']],
  ['a row of "errors" declares that error', [22, { order: { 22: 'refused' } }], []],
  ['the node is unavailable', [11], []],
  ['transactions conflict', [30], []],
  ['no check has used a model', [22, {}, []], []],
])('what stays open if %s', (_, run, open) => {
  const defects = listObligations(...run).filter(isDefect);
  expect(defects.map(({ what }) => what)).toEqual(open);
});

test('a suite must show a move of anytime(), and one check that has seen it is enough', () => {
  const [without, withMove] = [{ usedAnytime: false }, { usedAnytime: true }];
  expect(listObligations(11, {}, [without])).toMatchObject([{ state: 'open', isRequiredInSuite: true }]);
  expect(listObligations(11, {}, [without, withMove])).toMatchObject([{ state: 'met' }]);
});
