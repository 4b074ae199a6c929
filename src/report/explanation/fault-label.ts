import { describeExitCause } from '../../../checkers/more/protocol/exit-summary.js';
import { findFaultKind, isOperatorKind } from '../../history/fault-kinds.js';
import { describeOperatorStep, readOperatorStep } from '../../history/operator-steps.js';
import type { DescribableHistory } from '../describe-event.js';

/** What a fault event says about its fault. Histories may be hand-written, so every field is checked. */
export interface FaultDescription {
  name: string;
  nodes: string[];
  /** The sides of a partition. */
  sides: string[][];
  /** The user's action or group, or the command or proxy of an outside system. */
  target?: string;
}

/** Describes the fault of a fault event. An `end` event has no body, so its `begin` event is read instead. */
export function describeFaultEvent(history: DescribableHistory, row: number): FaultDescription {
  const { name, options } = history.body(findFaultBegin(history, row));
  const groups = field(field(options, 'form'), 'groups');
  const target = field(options, 'name');
  return {
    ...(typeof target === 'string' && { target }),
    name: typeof name === 'string' ? name : `fault ${history.seq[row]}`,
    nodes: strings(field(options, 'nodes')),
    sides: Array.isArray(groups) ? groups.map(strings) : [],
  };
}

/** Returns a label such as `partition n1 | n2, n3`, `pause of n1 ends`, `command wipe-disk` or `loss of ACCEPT from n1`. */
export function labelFault(history: DescribableHistory, row: number): string {
  const { k } = history.kinds[history.kind[row]!]!;
  const { name, nodes, sides, target } = describeFaultEvent(history, row);
  const body = history.body(findFaultBegin(history, row));
  const only = field(body.entry, 'only') ?? (name === 'hold' ? body.options : body);
  const clause = (word: string, names: string[]) => (names.length === 0 ? [] : [`${word} ${names.join(', ')}`]);
  const skew = field(body.options, 'skew');
  const { aims } = findFaultKind(name) ?? {};
  const miss = isOperatorKind(name) ? 'does not succeed' : 'has no target';
  return [
    ...(name === 'restart' ? ['graceful'] : []),
    field(body.options, 'rolling') === true ? `rolling ${name}` : name,
    ...(target === undefined ? [] : aims === 'group' ? ['of', target] : [target]),
    ...(sides.length === 0 ? [] : [sides.map((side) => side.join(', ')).join(' | ')]),
    ...(field(field(body.options, 'form'), 'oneWay') === true ? ['(one way, cut from left to right)'] : []),
    ...(field(body.options, 'replied') === true ? ['of the reply'] : []),
    ...clause(field(body.options, 'replied') === true ? 'to' : aims === 'on' ? aims : 'of', [
      ...(aims === 'group' ? [] : nodes),
      ...strings(field(only, 'message')),
    ]),
    ...clause('from', strings(field(only, 'from') ?? field(body.options, 'from'))),
    ...clause('to', strings(field(only, 'to') ?? field(body.options, 'to'))),
    ...(typeof field(skew, 'drift') === 'number' && field(skew, 'drift') !== 0
      ? [`(clock drift ${field(skew, 'drift')})`]
      : []),
    ...(k === 'end' ? ['ends'] : k === 'missed' ? [miss] : []),
  ].join(' ');
}

export function labelOperatorStep(history: DescribableHistory, row: number): string {
  const step = readOperatorStep(history, row);
  const why = history.why(row);
  return describeOperatorStep(step, step.step === 'exit' ? describeExitCause(why) : why);
}

/** Returns the `begin` event for an `end` event. Any other event is returned as it is. */
export function findFaultBegin(history: DescribableHistory, row: number): number {
  const kindOf = (name: string) => history.kinds.findIndex(({ v, k }) => v === 'fault' && k === name);
  if (history.kind[row] !== kindOf('end')) return row;
  const begin = kindOf('begin');
  for (let earlier = row - 1; earlier >= 0; earlier--)
    if (history.kind[earlier] === begin && history.seq[earlier] === history.seq[row]) return earlier;
  return row;
}

function field(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>)[name] : undefined;
}

function strings(value: unknown): string[] {
  return [value].flat().filter((element) => typeof element === 'string');
}
