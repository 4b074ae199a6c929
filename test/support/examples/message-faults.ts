import { runCli } from '../cli/run-cli.js';
import { payFrom, type useServices, WALLET } from './compared-services.js';

/** The tests of lost requests and held replies, which must have the same results on both hosts. */
export function testMessageFaults({ testWith, runOnWallet }: ReturnType<typeof useServices>): void {
  async function runAndShow(fields: object): Promise<{ text: string; traffic: string }> {
    const [, text] = await runOnWallet('lost-update', fields);
    const { out } = await runCli(['show', /\S+history\.jsonl/.exec(text)![0], '--traffic']);
    return { text, traffic: out.replace(/\s+/g, ' ') };
  }

  testWith(WALLET)('a lost request has no effect, and is captured without an arrival', async () => {
    const faults = [{ at: '0ms', 'lose-request': 'store', from: 'n1', only: { message: 'SET total' }, nth: 2 }];
    const pay = payFrom('c1');
    const { text, traffic } = await runAndShow({ faults, steps: [pay, pay, { wait: '1s' }, pay] });
    expect(text).toMatch(/1 of 1 faults? hit/);
    expect(traffic).toMatch(/SET total 10 \[never arrives].*GET total ⇒ 5 /);
  });

  testWith(WALLET)('a held reply is outdated when it arrives', async () => {
    const { text, traffic } = await runAndShow({
      steps: [
        { when: { message: 'GET total', replied: true }, hold: '300ms' },
        { ...payFrom('c1'), background: true },
        { until: { message: 'GET total' } },
        payFrom('c2'),
      ],
    });
    expect(text).toMatch(/1 of 1 faults? hit/);
    expect(traffic.match(/SET total \d+/g)).toEqual(['SET total 5', 'SET total 5']);
  });
}
