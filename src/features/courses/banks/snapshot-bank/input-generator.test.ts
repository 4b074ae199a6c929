import { SNAPSHOT_INPUT_GENERATOR } from './input-generator.js';
import { parseSnapshotScript } from './script.js';

const { generate, repair } = SNAPSHOT_INPUT_GENERATOR;
const scripts = Array.from({ length: 200 }, (_, seed) => generate(seed));

/** Runs a script on a bank that throws where the assignment prescribes nothing. `choose` picks among nonempty channels. */
function runStrictly(text: string, choose: (channels: string[]) => string): string[] {
  const balances = new Map<number, number>();
  const channels = new Map<string, number[]>();
  const recorded = new Set<number>();
  const refusals: string[] = [];
  const MARKER = 0;
  const put = (from: number, to: number, amount: number) =>
    channels.set(`${from} ${to}`, [...(channels.get(`${from} ${to}`) ?? []), amount]);
  const listWaiting = (pattern = /./) =>
    [...channels.keys()].filter((key) => pattern.test(key) && channels.get(key)!.length > 0);
  function record(node: number): void {
    if (!recorded.has(node)) for (const to of balances.keys()) if (to !== node) put(node, to, MARKER);
    recorded.add(node);
  }
  function deliver(waiting: string[]): void {
    if (waiting.length === 0) throw new Error(`a Receive finds nothing in:\n${text}`);
    const key = choose(waiting);
    const to = Number(key.split(' ')[1]);
    const amount = channels.get(key)!.shift()!;
    if (amount === MARKER) record(to);
    balances.set(to, balances.get(to)! + amount);
  }
  for (const step of parseSnapshotScript(text, 'input.txt')) {
    if (step.command === 'CreateNode') balances.set(step.node, step.balance);
    else if (step.command === 'BeginSnapshot') record(step.at);
    else if (step.command === 'Receive') deliver(listWaiting(new RegExp(`^${step.from ?? '\\d+'} ${step.at}$`)));
    else if (step.command === 'ReceiveAll') while (listWaiting().length > 0) deliver(listWaiting());
    else if (step.command === 'Send' && step.amount > balances.get(step.from)!) refusals.push(`line ${step.line}`);
    else if (step.command === 'Send') {
      balances.set(step.from, balances.get(step.from)! - step.amount);
      put(step.from, step.to, step.amount);
    } else if (step.command === 'CollectState') {
      if (recorded.size < balances.size || [...channels.values()].flat().includes(MARKER))
        throw new Error(`an incomplete snapshot is collected in:\n${text}`);
      recorded.clear();
    }
  }
  return refusals;
}

function expectPrescribed(text: string): void {
  expect(runStrictly(text, (channels) => channels[0]!)).toEqual(runStrictly(text, (channels) => channels.at(-1)!));
}

test('each seed has its own script, which prints a snapshot and has prescribed results', () => {
  expect(new Set(scripts).size).toBe(scripts.length);
  for (const text of scripts) {
    expect(text).toMatch(/CollectState\nPrintSnapshot\nKillAll\n$/);
    expectPrescribed(text);
  }
  expect(scripts.some((text) => runStrictly(text, (channels) => channels[0]!).length > 0)).toBe(true);
});

test('a script needs no repair, and is repaired after the removal of any line', () => {
  for (const text of scripts.slice(0, 40)) {
    const lines = text.trimEnd().split('\n');
    expect(repair(lines)).toBe(text);
    for (const rest of lines.flatMap((_, i) => repair(lines.toSpliced(i, 1)) ?? [])) expectPrescribed(rest);
  }
  expect(repair(['CreateNode 1 100', 'BeginSnapshot 1'])).toBeUndefined();
});
