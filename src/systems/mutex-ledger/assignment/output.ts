import { createOutputHeader } from '../../assignments/output-header.js';
import { readSystemSpec } from '../../spec-file.js';
import { type AssignmentCommand, type AssignmentFile, AssignmentInputError } from '../../system.js';
import { readLedgerInput } from './input.js';
import { type LedgerOutputEntry, type PrintedTransfer, parseLedgerOutput } from './output-lines.js';

/** Amounts in scripts have cents. */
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
 * Turns what somebody's program printed for a script into a history: its commands are carried out one after the other, so that every
 * result, balance and table has one right value. What is printed less often than it was asked for is a misprint.
 */
export function readLedgerOutput(
  input: AssignmentFile,
  outputs: readonly AssignmentFile[],
  warn: (text: string) => void = () => {},
): string[] {
  const { nodes, config, commands } = readLedgerInput(input.text, input.file);
  const [output, ...extraOutputs] = outputs;
  if (output === undefined || extraOutputs.length > 0)
    throw new AssignmentInputError(
      extraOutputs[0]?.file ?? input.file,
      1,
      'a script has one output: give one file after --output',
    );
  const printed = parseLedgerOutput(output.text, DECIMALS);
  if (printed.length === 0) {
    const why =
      'nothing in it is a balance or a result: expected lines such as "Balance: $6.0" or "Transaction SUCCESS!"';
    throw new AssignmentInputError(output.file, 1, why);
  }
  const initial = config.initialBalance as number;
  const requests = commands.flatMap(toRequests);
  // Where it is all about whole dollars, what is said of it has the numbers of the output.
  const amounts = [initial, ...[...requests, ...printed].flatMap(amountsIn)];
  const unit = amounts.every((amount) => Number.isNaN(amount) || amount % DOLLAR === 0) ? DOLLAR : 1;
  if (unit === 1) warn('amounts are told in cents');
  const events = buildEvents(requests, printed, nodes.length, unit);
  const spec = { ...readSystemSpec('mutex-ledger'), promises: [] };
  const clients = nodes.map((_, i) => clientName(i + 1));
  const checks = [
    { name: 'linearizability', options: { model: 'bank' }, named: true },
    { name: 'protocol', options: {}, named: false },
  ];
  const accounts = Object.fromEntries(clients.map((client) => [client, initial / unit]));
  const header = createOutputHeader({ spec, accounts, nodes: [], clients, checks });
  return [header, ...events].map((line) => JSON.stringify(line));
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

/** What was printed in answer to the commands, kind by kind and in their order; undefined: there is not one for each. */
interface Responses {
  /** The balances that the original begins with, one for each client. */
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
    what: string,
  ): T[] | undefined => {
    const expected = count(kind);
    if (found.length === expected) return found;
    return void reportFormatError(
      `the output has ${found.length} ${what} for ${expected} in the script`,
      found.at(-1)?.line,
    );
  };
  const now = entriesOf('balance').filter(({ when }) => when === 'now');
  const initialBalances = now.length === count('balance') + clients ? now.splice(0, clients) : [];
  const results = requireCount(entriesOf('result'), 'transfer', 'results of transfers');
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

/** The events of the history, each command done before the next. Amounts in it are in `unit`. */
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
        reportFormatError(`a transfer from client ${from} to client ${to} is told as done, and ${why}`, line);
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
      reportFormatError(`the balance table tells of ${known.length} of ${clients} clients`, line);
    const observed = Object.fromEntries(known.map(([client, amount]) => [clientName(client), amount / unit]));
    emitOperation(1, { do: 'balance' }, { result: 'read', balances: observed, line });
  }

  for (const [i, balance] of responses.initialBalances.entries()) emitRead(i + 1, balance);
  // Without all results nobody knows what the rest should be.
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
  if (from === to) return 'nobody can pay himself';
  return amount <= 0 ? 'its amount is not above 0' : undefined;
}

/** The chain has what was told as done, in that order. */
function checkChain(
  found: EntryOf<'chain'> | undefined,
  acknowledged: readonly PrintedTransfer[],
  reportFormatError: ReportFormatError,
): void {
  const format = (all: readonly PrintedTransfer[]) =>
    all.map(({ from, to, amount }) => `${from} pays ${to} ${amount / DOLLAR}`).join(', ');
  if (found === undefined) return reportFormatError('the output has fewer blockchains than the script asks for');
  if (format(found.transfers) === format(acknowledged)) return;
  reportFormatError(
    `the blockchain has ${format(found.transfers)}; told as done were ${format(acknowledged)}`,
    found.line,
  );
}
