import {
  type AssignmentCommand,
  type AssignmentFile,
  AssignmentInputError,
  type InputSettings,
} from '../../system-api/assignment.js';
import { resolveLedgerConfig } from '../../systems/mutex-ledger/config.js';
import { readSystemSpec } from '../../systems/spec-file.js';
import { createOutputHeader } from '../output-header.js';
import { historyOfUnreadLines } from '../unread-lines.js';
import { readLedgerInput } from './input.js';
import {
  findUnreadLedgerLines,
  type LedgerOutputEntry,
  type PrintedTransfer,
  parseLedgerOutput,
} from './output-lines.js';

/** Scripts use dollars, and the minor unit is a cent. */
const DECIMALS = 2;
const DOLLAR = 10 ** DECIMALS;

const clientName = (number: number) => `client-${number}`;
const numberOf = (node: string) => Number(node.slice(1));

type ScriptRequest = { line: number } & (
  | ({ kind: 'transfer' } & PrintedTransfer)
  | { kind: 'balance'; client: number }
  | { kind: 'table' | 'chain' }
);

/**
 * Converts a program's output for a script to a history. The commands run sequentially, so every result, balance and table
 * has exactly one correct value. Missing output becomes a `misprint` event.
 */
export function readLedgerOutput(
  input: AssignmentFile,
  outputs: readonly AssignmentFile[],
  warn: (text: string) => void = () => {},
  onCompared: (values: number) => void = () => {},
  settings: InputSettings = {},
): string[] {
  const { nodes, config, commands } = readLedgerInput(input.text, input.file, settings);
  const [output, ...extraOutputs] = outputs;
  if (output === undefined || extraOutputs.length > 0)
    throw new AssignmentInputError(
      extraOutputs[0]?.file ?? input.file,
      1,
      'a script has exactly one output: pass one file after --output',
    );
  const printed = parseLedgerOutput(output.text, DECIMALS);
  const requests = commands.flatMap(toRequests);
  const unread = findUnreadLedgerLines(output.text, printed, lacksResponses(requests, printed));
  if (unread.length > 0) return historyOfUnreadLines('mutex-ledger', unread, printed.length > 0);
  onCompared(printed.reduce((sum, entry) => sum + Math.max(1, amountsIn(entry).length), 0));
  if (printed.length === 0) {
    const why =
      'the output has no balance and no transfer result: expected lines such as "Balance: $6.0" or "Transaction SUCCESS!"';
    throw new AssignmentInputError(output.file, 1, why);
  }
  const initial = Object.values(resolveLedgerConfig(config, nodes).balances);
  // If all amounts are whole dollars, use dollars as the unit, so that messages show the same numbers as the output.
  const amounts = [...initial, ...[...requests, ...printed].flatMap(amountsIn)];
  const unit = amounts.every((amount) => Number.isNaN(amount) || amount % DOLLAR === 0) ? DOLLAR : 1;
  if (unit === 1) warn('amounts in this report are in cents');
  const events = buildEvents(requests, printed, nodes.length, unit);
  const spec = { ...readSystemSpec('mutex-ledger'), promises: [] };
  const clients = nodes.map((_, i) => clientName(i + 1));
  const checks = [
    { name: 'linearizability', options: { model: 'bank' }, named: true },
    { name: 'protocol', options: {}, named: false },
  ];
  const accounts = Object.fromEntries(clients.map((client, i) => [client, initial[i] / unit]));
  const header = createOutputHeader({ spec, accounts, nodes: [], clients, checks });
  return [header, ...events].map((line) => JSON.stringify(line));
}

/** Whether the output has fewer results, balances or tables than the script requests. */
function lacksResponses(requests: readonly ScriptRequest[], printed: readonly LedgerOutputEntry[]): boolean {
  const responses = printed.filter((entry) => entry.kind !== 'balance' || entry.when === 'now');
  const count = (list: readonly { kind: string }[], kind: string) => list.filter((one) => one.kind === kind).length;
  return Object.entries({ transfer: 'result', balance: 'balance', table: 'table' }).some(
    ([request, response]) => count(responses, response) < count(requests, request),
  );
}

function toRequests(command: AssignmentCommand): ScriptRequest[] {
  const { line } = command;
  if ('print' in command) {
    if (command.print === 'message log') return [];
    return [{ kind: command.print === 'blockchain' ? 'chain' : 'table', line }];
  }
  if (!('do' in command)) return [];
  const { at, operation, arguments: args } = command.do;
  if (operation === 'balance') return [{ kind: 'balance', client: numberOf(at), line }];
  return [
    { kind: 'transfer', from: numberOf(at), to: numberOf(args.to as string), amount: args.amount as number, line },
  ];
}

function amountsIn(entry: ScriptRequest | LedgerOutputEntry): number[] {
  if ('amount' in entry) return [entry.amount];
  if ('transfers' in entry) return entry.transfers.map(({ amount }) => amount);
  return 'balances' in entry ? [...entry.balances.values()] : [];
}

type EntryOf<T extends LedgerOutputEntry['kind']> = Extract<LedgerOutputEntry, { kind: T }>;

/** The output entries, grouped by kind and in order. A group is undefined if its size does not match the script. */
interface Responses {
  /** The balances that the assignment prints at startup, one per client. */
  initialBalances: EntryOf<'balance'>[];
  results: EntryOf<'result'>[] | undefined;
  balances: EntryOf<'balance'>[] | undefined;
  tables: EntryOf<'table'>[] | undefined;
  chains: EntryOf<'chain'>[];
}

function groupResponses(
  printed: readonly LedgerOutputEntry[],
  requests: readonly ScriptRequest[],
  clients: number,
  reportFormatError: ReportFormatError,
): Responses {
  const entriesOf = <T extends LedgerOutputEntry['kind']>(kind: T) =>
    printed.filter((entry): entry is EntryOf<T> => entry.kind === kind);
  const count = (kind: ScriptRequest['kind']) => requests.filter((request) => request.kind === kind).length;
  const requireCount = <T extends LedgerOutputEntry>(
    found: T[],
    kind: ScriptRequest['kind'],
    label: string,
  ): T[] | undefined => {
    const expected = count(kind);
    if (found.length === expected) return found;
    return void reportFormatError(
      `wrong number of ${label}: the output has ${found.length}, but the script requires ${expected}`,
      found.at(-1)?.line,
    );
  };
  const now = entriesOf('balance').filter(({ when }) => when === 'now');
  const initialBalances = now.length === count('balance') + clients ? now.splice(0, clients) : [];
  const results = requireCount(entriesOf('result'), 'transfer', 'transfer results');
  const balances = requireCount(now, 'balance', 'balances');
  return {
    initialBalances,
    results,
    balances,
    tables: requireCount(entriesOf('table'), 'table', 'balance tables'),
    chains: entriesOf('chain'),
  };
}

type ReportFormatError = (why: string, line?: number) => void;

/** Builds the history's events, with each command completing before the next starts. Amounts are divided by `unit`. */
function buildEvents(
  requests: readonly ScriptRequest[],
  printed: readonly LedgerOutputEntry[],
  clients: number,
  unit: number,
): object[] {
  const events: object[] = [];
  const acknowledged: PrintedTransfer[] = [];
  const reportFormatError: ReportFormatError = (why, line) =>
    void events.push({ v: 'run', k: 'misprint', why, ...(line !== undefined && { body: { line } }) });
  const responses = groupResponses(printed, requests, clients, reportFormatError);

  function emitOperation(client: number, body: object, reply: object): void {
    events.push({ v: 'client', k: 'invoke', node: clientName(client), body });
    events.push({ v: 'client', k: 'ok', node: clientName(client), body: reply });
  }

  function emitRead(client: number, { amount: balance, line }: EntryOf<'balance'>): void {
    const account = clientName(client);
    emitOperation(client, { do: 'balance', account }, { result: 'read', account, balance: balance / unit, line });
  }

  function emitTransfer({ from, to, amount }: PrintedTransfer, { succeeded, line }: EntryOf<'result'>): void {
    const why = whyInvalid(from, to, amount, clients);
    if (why !== undefined) {
      if (succeeded)
        reportFormatError(`a transfer from client ${from} to client ${to} is printed as successful, but ${why}`, line);
      return;
    }
    const at = printed.findIndex((entry) => entry.line === line);
    const [before, after] = [printed[at - 1], printed[at + 1]];
    if (before?.kind === 'balance' && before.when === 'before') emitRead(from, before);
    const args = { from: clientName(from), to: clientName(to), amount: amount / unit };
    emitOperation(from, { do: 'transfer', ...args, line }, { result: succeeded ? 'applied' : 'refused' });
    if (succeeded) acknowledged.push({ from, to, amount });
    if (after?.kind === 'balance' && after.when === 'after') emitRead(from, after);
  }

  function emitTable({ balances, line }: EntryOf<'table'>): void {
    const known = [...balances].filter(([client]) => client >= 1 && client <= clients);
    if (known.length !== clients)
      reportFormatError(`the balance table lists ${known.length} of ${clients} clients`, line);
    const observed = Object.fromEntries(known.map(([client, amount]) => [clientName(client), amount / unit]));
    emitOperation(1, { do: 'balance' }, { result: 'read', balances: observed, line });
  }

  for (const [i, balance] of responses.initialBalances.entries()) emitRead(i + 1, balance);
  // If transfer results are missing, the correct values of the remaining output are unknown.
  for (const request of responses.results === undefined ? [] : requests) {
    if (request.kind === 'transfer') emitTransfer(request, responses.results!.shift()!);
    else if (request.kind === 'balance' && responses.balances !== undefined)
      emitRead(request.client, responses.balances.shift()!);
    else if (request.kind === 'table' && responses.tables !== undefined) emitTable(responses.tables.shift()!);
    else if (request.kind === 'chain' && acknowledged.length > 0)
      checkChain(responses.chains.shift(), acknowledged, reportFormatError);
  }
  return events;
}

function whyInvalid(from: number, to: number, amount: number, clients: number): string | undefined {
  if (to < 1 || to > clients) return `there is no client ${to}`;
  if (from === to) return 'a client cannot transfer money to itself';
  return amount <= 0 ? 'its amount is not positive' : undefined;
}

/** The printed chain must consist of the successful transfers, in order. */
function checkChain(
  found: EntryOf<'chain'> | undefined,
  acknowledged: readonly PrintedTransfer[],
  reportFormatError: ReportFormatError,
): void {
  const format = (all: readonly PrintedTransfer[]) =>
    all.map(({ from, to, amount }) => `${from} → ${to} ($${amount / DOLLAR})`).join(', ');
  if (found === undefined) return reportFormatError('the output has fewer blockchains than the script prints');
  if (format(found.transfers) === format(acknowledged)) return;
  reportFormatError(
    `the printed blockchain has ${format(found.transfers)}, but the successful transfers were ${format(acknowledged)}`,
    found.line,
  );
}
