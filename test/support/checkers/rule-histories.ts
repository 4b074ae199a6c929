import { adaptCustomChecker } from '../../../checkers/verdict/custom-checker.js';
import type { Rules } from '../../../checkers/verdict/rules/types.js';
import { runChecker } from '../../../checkers/verdict/run-checker.js';
import { WHOLE_RESULT } from '../../../src/history/event.js';
import type { Header } from '../../../src/history/header.js';
import { type HandWrittenEvent, historyFromEvents } from '../../../src/history/io/hand-written.js';

export interface Call {
  type: string;
  args?: object;
  result?: unknown;
  /** An `open` call never completes. */
  outcome?: 'fail' | 'info' | 'open';
  at?: string;
  /** The code of the node's error reply. */
  code?: number;
}

/** Returns a history in which the calls follow each other, one each millisecond, and then come the rounds of final reads. */
export function historyOfCalls(calls: readonly Call[], rounds: readonly Call[][] = [], header: Partial<Header> = {}) {
  const lives = new Map<string, number>();
  let op = 0;
  function perform({ type, args, result = {}, outcome, code, at = 'n1' }: Call, node: string): object[] {
    const life = lives.get(node) ?? 1;
    const common = { v: 'client', node, life, op: ++op, t: op * 1e6 };
    const invoke = { ...common, k: 'invoke', body: JSON.stringify({ do: type, at, ...args }) };
    if (outcome === 'info') lives.set(node, life + 1);
    const body = JSON.stringify(outcome ? {} : { [WHOLE_RESULT]: result });
    const error = {
      v: 'relay',
      k: 'send',
      node: at,
      to: node,
      t: common.t,
      type: 'error',
      body: JSON.stringify({ code }),
    };
    return outcome === 'open'
      ? [invoke]
      : [invoke, ...(code === undefined ? [] : [error]), { ...common, k: outcome ?? 'ok', body }];
  }
  const mark = (k: string) => ({ v: 'run', k, t: op * 1e6 });
  const events = [
    ...calls.flatMap((call, i) => perform(call, call.outcome === 'open' ? `c${i + 2}` : 'c1')),
    mark('healed'),
    ...rounds.flatMap((round) => [mark('settled'), ...round.flatMap((call) => perform(call, 'harness'))]),
    mark('done'),
  ];
  return historyFromEvents({ nodes: ['n1', 'n2'], ...header }, events as HandWrittenEvent[]);
}

export function checkWithRules(rules: Rules, ...run: Parameters<typeof historyOfCalls>) {
  return runChecker(adaptCustomChecker(rules, 'rules.ts'), historyOfCalls(...run));
}
