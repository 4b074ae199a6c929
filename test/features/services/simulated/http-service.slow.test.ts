import { join } from 'node:path';
import { useServices } from '../../../support/examples/compared-services.js';
import { copyTemplate } from '../../../support/examples/copy-example.js';

// ../service.slow.test.ts runs the template's example without a bug, and with its third one.

const { out, testWith, touchstone, conform } = useServices('simulated');
const pathInShop = (bug: string, path: string) => join(copyTemplate(out, 'http-service', bug), path);
const testShop = testWith(pathInShop('no bug', 'system.yaml'));

const VERDICTS = Object.entries({
  SKIP_ROW_LOCK: /^FAIL rules\/no-item-is-oversold/,
  SKIP_CONFIRMATION: /^FAIL .*order 3 was shipped 0 times/,
});

for (const [bug, verdict] of VERDICTS)
  testShop(`the template's example gets its verdict with ${bug}`, async () => {
    expect(await touchstone('run', pathInShop(bug, 'failures'))).toEqual([1, expect.stringMatching(verdict)]);
  });

testShop('conform with rules finds the step that a worker does not survive', async () => {
  const title = 'order: crash of worker1 at MSG orders.placed and before INSERT shipments';
  const system = pathInShop('SKIP_CONFIRMATION', 'with-rules.yaml');
  expect(await conform(system, '--no-shrink', '--only', title)).toEqual([1, expect.stringMatching(/shipped 0 times/)]);
});

const COMPARISONS: [bug: string, only: string, code: number, text: RegExp][] = [
  ['no bug', 'compare', 0, /All scenarios passed/],
  ['SKIP_ROW_LOCK', 'order + order', 1, /no-serial-order/],
  ['IGNORE_IDEMPOTENCY_KEY', 'order + fault', 1, /not-atomic.*lost reply/],
  ['SKIP_CONFIRMATION', 'order + fault', 1, /not-atomic.*shipments lacks a row/],
];

for (const [bug, only, code, text] of COMPARISONS)
  testShop(`the comparison needs no rules for ${bug}`, async () => {
    expect(await conform(pathInShop(bug, 'system.yaml'), '--only', only)).toEqual([code, expect.stringMatching(text)]);
  });
