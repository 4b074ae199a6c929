import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseHistory } from '../../src/history/io/read.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';
import { runChecker } from '../verdict/run-checker.js';
import { snapshotConsistency } from './checker.js';

test('the loss of a message that is neither a marker nor a transfer does not excuse an incomplete snapshot', () => {
  const file = join(PACKAGE_ROOT, 'checkers/snapshot-consistency/testdata/fail-complete.jsonl');
  const lines = readFileSync(file, 'utf8').trim().split('\n');
  const events = lines.map((line) => JSON.parse(line));
  const seq = events.findLast(({ node, seq }) => node === 'n1' && seq !== undefined).seq + 1;
  const lost = [
    { v: 'relay', k: 'send', node: 'n1', seq, to: 'n2', type: 'PING' },
    { v: 'relay', k: 'drop', node: 'n2', from: 'n1', fromSeq: seq, why: 'loss' },
  ].map((event) => JSON.stringify(event));
  const settled = events.findIndex(({ k }) => k === 'settled');
  const history = parseHistory(Buffer.from(lines.toSpliced(settled, 0, ...lost).join('\n')), file);
  expect(runChecker(snapshotConsistency, history).violations).toMatchObject([{ rule: 'complete' }]);
});
