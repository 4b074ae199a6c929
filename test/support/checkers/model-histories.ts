import type { CustomModel } from '../../../checkers/base/user-model.js';
import { bindModel } from '../../../checkers/verdict/model-checkers.js';
import { runChecker } from '../../../checkers/verdict/run-checker.js';
import type { Header } from '../../../src/history/header.js';
import type { History } from '../../../src/history/history.js';
import { type HandWrittenEvent, historyFromEvents, minimalHeader } from '../../../src/history/io/hand-written.js';

/** An operation of a run. The times are in ms. By default, each follows the one before it. */
export interface TimedCall {
  client?: string;
  f: string;
  args?: Record<string, unknown>;
  /** Undefined if no reply came. */
  result?: object | undefined;
  start?: number;
  end?: number;
}

/** Returns the history of a system whose operations `peek` and `list` are reads. A call without a reply must be its client's last. */
export function historyOfTimedCalls(calls: readonly TimedCall[], header: Partial<Header> = {}): History {
  const events = calls.flatMap(({ client = 'c1', f, args, result, ...times }, i) => {
    const { start = 2 * i, end = start + 1 } = times;
    const common = { v: 'client', node: client, op: i + 1 };
    const invoke = { ...common, k: 'invoke', t: start * 1e6, body: JSON.stringify({ do: f, at: 'n1', ...args }) };
    return result === undefined
      ? [invoke]
      : [invoke, { ...common, k: 'ok', t: end * 1e6, body: JSON.stringify(result) }];
  });
  const spec = { ...minimalHeader().spec, open: true, readOnly: { peek: true, list: true } };
  return historyFromEvents({ nodes: ['n1'], spec, ...header }, events.sort((a, b) => a.t - b.t) as HandWrittenEvent[]);
}

export function checkAgainstModel(
  name: string,
  model: CustomModel,
  history: History,
  options: Record<string, unknown> = {},
) {
  return runChecker(bindModel(name, { model, label: 'model.ts' }), history, options);
}
