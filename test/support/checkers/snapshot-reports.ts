import { inTimeOrder, type MemberReport } from './member-histories.js';

/** A whole run of the algorithm, in which n2 pays 3 while n1's marker is on its way. */
export function algorithm(
  printed: number | undefined,
  inChannel: unknown = 3,
  name: string | undefined = 's',
): MemberReport[] {
  const marker = { type: 'marker', snapshot: name };
  const pay = { type: 'pay', amount: 3 };
  const reports: MemberReport[] = [
    [1, 'n1', 'record', { snapshot: name, balance: 10 }],
    [2, 'n1', 'send', { to: 'n2', ...marker }],
    [3, 'n2', 'send', { to: 'n1', ...pay }],
    [4, 'n2', 'recv', { from: 'n1', ...marker }],
    [5, 'n2', 'record', { snapshot: name, balance: 7 }],
    [6, 'n2', 'channel', { snapshot: name, from: 'n1', amount: 0 }],
    [7, 'n2', 'send', { to: 'n1', ...marker }],
    [8, 'n1', 'recv', { from: 'n2', ...pay }],
    [9, 'n1', 'recv', { from: 'n2', ...marker }],
    [10, 'n1', 'channel', { snapshot: name, from: 'n2', amount: inChannel }],
  ];
  return reports.map(([ms, member, kind, fields]) => [ms, member, kind, fields, printed]);
}

/** Moves a run of the algorithm after a first one, whose transfer has changed the balances. */
export const runAgain = (reports: MemberReport[]) =>
  reports.map(([ms, member, kind, fields]): MemberReport => {
    const balance = member === 'n1' ? 13 : 4;
    return [ms + 20, member, kind, kind === 'record' ? { ...fields, balance } : fields!];
  });

/** n1 closes its channel before the marker arrives. */
export const closingEarly = (reports: MemberReport[]) =>
  inTimeOrder(reports.slice(0, -1), [reports.at(-1)!.with(0, 7.5) as MemberReport]);
