import { type BankRun, createRandomChoices, type RandomChoices } from './bank-run.js';
import type { PrintFormat, PrintStyle } from './print-format.js';

const PREFIXES = [
  '',
  '',
  '',
  '',
  '2025/11/03 14:02:11 ',
  '2025/11/03 14:02:11.482913 client.go:87: ',
  'INFO:root:',
  '2025-11-03 14:02:11,482 - bank - INFO - ',
  '14:02:11.482 [main] INFO  edu.bank.Client - ',
  '[2025-11-03T14:02:11Z INFO  bank::client] ',
  'I1103 14:02:11.482913  7731 client.cc:87] ',
  '[client] ',
];
const OUTCOMES = [
  ['success', 'failed'],
  ['COMMITTED', 'ABORTED'],
  ['OK', 'FAILED (insufficient funds)'],
  ['succeeded', 'rejected: not enough money'],
  ['✅', '❌'],
  ['SUCCESS', 'INSUFFICIENT_BALANCE'],
  ['true', 'false'],
];
const SET_HEADINGS = ['Set #', '=== Processing set # ===', '--- Test Set # ---', 'Running set number #...'];
const BANNERS = [
  '',
  'Starting 9 nodes in 3 clusters\nNode 1 listening on 127.0.0.1:5001\nNode 1 elected leader for term 1',
  'Menu:\n1. PrintBalance\n2. PrintDB\n3. Performance\n4. Next set\n5. Exit',
  'Commands: PrintBalance <id>, PrintDB, Performance, quit',
];
const FOOTERS = [
  '',
  'Throughput: 412.50 tx/s\nAverage latency: 2.41 ms',
  'Performance\n  transactions: 6\n  throughput = 380.2\n  p99 latency = 8ms',
  'Press Enter to continue...',
];

function drawStyle({ oneOf }: RandomChoices): PrintStyle {
  const node = oneOf(['n#', 'n#', 'S#', 'Node #', 'Server S#', 'node_#', 'Server #']);
  const account = oneOf(['account #', 'Client #', 'item #', 'Account: #']);
  const money = oneOf(['#', '#', '#', '$#', '#.0', '# units', '$#.00']);
  const down = oneOf(['DOWN', 'N/A', 'unreachable', 'ERROR', '(disconnected)']);
  const outcomes = oneOf(OUTCOMES);
  const fill = (template: string, value: unknown) => template.split('#').join(String(value));
  return {
    node: (number) => fill(node, number),
    account: (name) => fill(account, name),
    money: (balance) => (balance === undefined ? down : fill(money, balance)),
    is: oneOf([': ', ' : ', '=', ' = ', ' -> ', ' => ']),
    and: oneOf([', ', '; ', ' | ', '  ']),
    empty: oneOf(['(no modified items)', 'empty', '{}', 'no changes']),
    outcome: (isApplied) => outcomes[isApplied ? 0 : 1],
  };
}

/** Prints a run in a format, with a random prefix, style, order of nodes, headings and encoding. */
export function renderBankRun({ steps }: BankRun, format: PrintFormat, seed: number): Uint8Array {
  const choices = createRandomChoices(seed, 'style');
  const { oneOf, upTo } = choices;
  const style = drawStyle(choices);
  const prefix = oneOf(PREFIXES);
  const heading = oneOf(SET_HEADINGS);
  const footer = oneOf(FOOTERS);
  const prompt = oneOf([undefined, undefined, '', '> ', 'bank> ', 'Enter command: ']);
  const isReversed = upTo(3) === 0;
  const isColored = upTo(3) === 0;
  const ordered = <T>(list: readonly T[]) => (isReversed ? list.toReversed() : list);
  const echo = (command: string) => (prompt === undefined ? '' : `${prompt}${command}\n`);
  let ordinal = 0;
  const parts = steps.map((step) => {
    if (step.kind === 'set') return `${step.number > 1 ? footer : ''}\n${heading.replace('#', String(step.number))}`;
    if (step.kind === 'fail')
      return prompt === undefined ? `${style.node(step.node)} disconnected` : `F(n${step.node})`;
    if (step.kind === 'transfer') return format.transfer(step, style, ++ordinal);
    if (step.kind === 'read') return format.read(step.account, step.balance, style);
    if (step.kind === 'db') return echo('PrintDB') + format.db(ordered(step.rows), style);
    return echo(`PrintBalance(${step.account})`) + format.balance(step.account, ordered(step.replicas), style);
  });
  const lines = [oneOf(BANNERS), ...parts, footer].join('\n').split('\n');
  const text = lines
    .map((line) => (line === '' ? '' : prefix + (isColored ? `\u001b[32m${line}\u001b[0m` : line)))
    .join('\n');
  // PowerShell's `>` writes UTF-16.
  return upTo(5) === 0 ? Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le') : Buffer.from(text);
}
