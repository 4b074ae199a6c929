import { getOrCreate } from '../../support/collections.js';
import type { AssignmentCommand } from '../../system-api/assignment.js';
import type { OutputFact, OutputFactOf } from '../reader/facts.js';
import { isSameTransferTuple, type TransferTuple } from '../reader/transfer-tuple.js';

/** A command of a script that prints a result. `balances` are the right ones when it starts. All amounts are dollars. */
export type LedgerRequest = { line: number; balances: Readonly<Record<string, number>> } & (
  | ({ kind: 'transfer'; succeeds: boolean; whyInvalid?: string } & TransferTuple)
  | { kind: 'balance'; account: string }
  | { kind: 'table' }
  | { kind: 'chain'; entries: TransferTuple[] }
);

/** Something in an output that may answer a request. */
export type LedgerResponse = { line: number; wording: string; isGuess?: boolean } & (
  | { kind: 'transfer'; succeeded: boolean; isVague: boolean; tuple?: TransferTuple }
  | { kind: 'balance'; account?: string; value: number; when: OutputFactOf<'mention'>['when'] }
  | { kind: 'table'; cells: [account: string, value: number][] }
  | { kind: 'chain'; entries: TransferTuple[] }
);

/** Runs a script from the `initial` balances in cents. Returns its requests, and the balances at its end. */
export function listLedgerRequests(commands: readonly AssignmentCommand[], initial: readonly number[]) {
  const cents = new Map(initial.map((balance, i) => [String(i + 1), balance]));
  const inDollars = () => Object.fromEntries([...cents].map(([account, balance]) => [account, balance / 100]));
  const chain: TransferTuple[] = [];
  const requests = commands.flatMap((command): LedgerRequest[] => {
    const state = { line: command.line, balances: inDollars() };
    if ('print' in command && command.print === 'balance table') return [{ kind: 'table', ...state }];
    if ('print' in command && command.print === 'blockchain' && chain.length > 0)
      return [{ kind: 'chain', entries: [...chain], ...state }];
    if (!('do' in command)) return [];
    const { at, operation, arguments: args } = command.do;
    const [from, to, amount] = [at.slice(1), String(args.to).slice(1), args.amount as number];
    if (operation === 'balance') return [{ kind: 'balance', account: from, ...state }];
    const whyInvalid = explainInvalidTransfer({ from, to, amount }, cents.has(to));
    const succeeds = whyInvalid === undefined && cents.get(from)! >= amount;
    const transfer = { from, to, amount: amount / 100 };
    if (succeeds) {
      cents.set(from, cents.get(from)! - amount).set(to, cents.get(to)! + amount);
      chain.push(transfer);
    }
    return [{ kind: 'transfer', ...transfer, succeeds, whyInvalid, ...state }];
  });
  return { requests, final: inDollars() };
}

function explainInvalidTransfer({ from, to, amount }: TransferTuple, hasReceiver: boolean): string | undefined {
  if (!hasReceiver) return `there is no client ${to}`;
  if (from === to) return 'a client cannot transfer money to itself';
  return amount <= 0 ? 'its amount is not positive' : undefined;
}

/** Collects an output's facts into results, balances, tables and chains. */
export function collectLedgerResponses(
  facts: readonly OutputFact[],
  requests: readonly LedgerRequest[],
): LedgerResponse[] {
  const responses: LedgerResponse[] = [];
  /** Whether nothing but ignored lines has followed the last response. */
  let isOpen = false;
  for (const fact of facts) {
    const { line, wording } = fact;
    const last: LedgerResponse | undefined = isOpen ? responses.at(-1) : undefined;
    isOpen = fact.kind === 'other' ? isOpen : fact.kind !== 'section';
    if (fact.kind === 'entries' || (fact.kind === 'transfer' && fact.result === 'unclear')) {
      // The first block of a chain may be a placeholder.
      const entries = (fact.kind === 'entries' ? fact.entries : [fact]).filter(({ amount }) => amount !== 0);
      const isSameChain = last?.kind === 'chain' && last.wording === wording;
      if (isSameChain) last.entries.push(...entries);
      else responses.push({ kind: 'chain', entries, line, wording });
    } else if ((fact.kind === 'transfer' || fact.kind === 'outcome') && !['unclear', 'queued'].includes(fact.result)) {
      const [succeeded, tuple] = [fact.result === 'done', fact.kind === 'transfer' ? fact : undefined];
      const isVague = fact.kind === 'outcome' && fact.isProvisional === true;
      if (!(isVague && succeeded))
        responses.push({ kind: 'transfer', succeeded, isVague, tuple, isGuess: isVague, line, wording });
    } else if (fact.kind === 'mention')
      responses.push({ ...fact, kind: 'balance', isGuess: fact.when === 'now' || fact.when === 'any' });
    else if (fact.kind === 'balance' && typeof fact.value === 'number') {
      const { account, value, isGuess } = fact;
      const cells =
        last?.kind === 'table'
          ? last.cells
          : last?.kind === 'balance' && last.account
            ? [[last.account, last.value] as [string, number]]
            : [];
      const continues =
        account !== undefined &&
        cells.length > 0 &&
        last!.wording === wording &&
        !cells.some(([other]) => other === account);
      if (continues)
        responses[responses.length - 1] = {
          kind: 'table',
          cells: [...cells, [account, value]],
          isGuess,
          line: last!.line,
          wording,
        };
      else responses.push({ kind: 'balance', account, value, when: 'now', isGuess, line, wording });
    }
  }
  const count = (list: readonly { kind: string }[], kind: string) => list.filter((one) => one.kind === kind).length;
  const transfers = count(requests, 'transfer');
  const definite = responses.filter((response) => response.kind !== 'transfer' || !response.isVague);
  const results = count(definite, 'transfer') === transfers ? definite : responses;
  const distinct = count(results, 'transfer') > transfers ? withoutRepeatedResults(results) : results;
  if (transfers !== count(requests, 'balance')) markTransferBalances(distinct, transfers);
  return distinct;
}

/** A print statement that shows a balance next to every transfer's result, and nowhere else, answers no query. */
function markTransferBalances(responses: readonly LedgerResponse[], transfers: number): void {
  const all = responses.filter(({ kind }) => kind !== 'chain');
  const balances = all.flatMap((response, at) =>
    response.kind === 'balance' && response.when === 'now' ? { response, at } : [],
  );
  const groups = new Map<string, typeof balances>();
  for (const one of balances) getOrCreate(groups, one.response.wording, () => []).push(one);
  for (const group of groups.values()) {
    const side = [1, -1].find((step) => group.every(({ at }) => all[at + step]?.kind === 'transfer'));
    if (side !== undefined && group.length === transfers && transfers > 1)
      for (const { response } of group) response.when = 'any';
  }
}

/** A result may take several lines, such as a reason and "FAILED". The next result starts where a wording repeats. */
function withoutRepeatedResults(responses: readonly LedgerResponse[]): LedgerResponse[] {
  let group: Extract<LedgerResponse, { kind: 'transfer' }>[] = [];
  return responses.filter((response) => {
    if (response.kind !== 'transfer') {
      if (response.kind !== 'balance' || response.when === 'before') group = [];
      return true;
    }
    const { succeeded, wording, tuple } = response;
    const isRepeat =
      group.length > 0 &&
      group.every(
        (other) =>
          other.succeeded === succeeded &&
          other.wording !== wording &&
          !(tuple && other.tuple && !isSameTransferTuple(other.tuple, tuple)),
      );
    if (isRepeat) Object.assign(group[0], { isVague: group[0].isVague && response.isVague });
    group = isRepeat ? [...group, response] : [response];
    return !isRepeat;
  });
}
