import { resolveLedgerConfig } from '../../../../banks/mutex-ledger/config.js';
import type { PrintedDamage } from '../../../../history/printed-damage.js';
import { readSystemSpec } from '../../../../system/spec-file.js';
import { type AssignmentFile, AssignmentInputError, type InputSettings } from '../../course/assignment.js';
import type { OutputFact } from '../../reader/facts.js';
import { tokenizeOutput } from '../../reader/logical-lines.js';
import { createOutputReader } from '../../reader/output-reader.js';
import type { OutputContext } from '../../reader/tokens.js';
import { type TransferTuple, transferTupleKey } from '../../reader/transfer-tuple.js';
import { createDamageFinder } from '../common/damage-finder.js';
import { createOutputHeader } from '../common/output-header.js';
import { describeIgnoredLines, formatUnreadLines } from '../common/unread-lines.js';
import { readLedgerInput } from './input.js';
import { describeBrokenLink } from './output-links.js';
import {
  collectLedgerValues,
  type LedgerRequest,
  type LedgerResponse,
  type LedgerValue,
  listLedgerRequests,
} from './output-responses.js';
import { matchLedgerOutput } from './output-statements.js';

const CENTS = 100;
const EXAMPLES = {
  transfer: 'Transaction SUCCESS!',
  balance: 'Balance: $6',
  table: 'Client 1: $6, Client 2: $14, Client 3: $10',
  chain: 'Client 1 pays Client 2 $4',
};

const clientName = (account: string) => `client-${account}`;

/** Converts a program's output for a script to a history, up to the first response that is wrong or was not found. */
export function readLedgerOutput(
  input: AssignmentFile,
  outputs: readonly AssignmentFile[],
  warn: (text: string) => void = () => {},
  onCompared: (values: number, draft?: readonly string[], doubtfulLines?: readonly string[]) => void = () => {},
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
  const initial = Object.values(resolveLedgerConfig(config, nodes).balances);
  const { requests, final } = listLedgerRequests(commands, initial);
  const transfers = new Set(requests.filter((request) => request.kind === 'transfer').map(transferTupleKey));
  const context: OutputContext = {
    nodes: 0,
    clusters: 0,
    initialBalance: Number.NaN,
    usesLetters: true,
    accounts: new Set(Object.keys(final)),
    holdersOf: () => [],
    findAmount: () => undefined,
    countTransfers: (from, to, amount) => Number(transfers.has(transferTupleKey({ from, to, amount }))),
  };
  const sources = tokenizeOutput(output.text, context);
  const facts = sources.flatMap(createOutputReader(context).read);
  const values = collectLedgerValues(facts, sources);
  const match = matchLedgerOutput(requests, values, final, findEchoes(requests, facts));
  const { wrong } = match;
  const used = new Set(
    [
      ...match.answers,
      ...values.filter((value) => !value.isGuess || (value.kind === 'balance' && value.isLabeled)),
    ].map(({ line }) => line),
  );
  const ignored = [
    ...facts.filter((fact) => fact.kind === 'other'),
    ...values.filter(({ kind }) => kind !== 'block'),
  ].filter(({ line }) => !used.has(line));
  if (values.length === 0 && !facts.some((fact) => fact.kind === 'other' && fact.risk !== undefined)) {
    const why = `the output has no balance and no transfer result: expected lines such as "${EXAMPLES.balance}" or "${EXAMPLES.transfer}"`;
    throw new AssignmentInputError(output.file, 1, why);
  }

  const pairs = match.answers
    .filter(({ line }) => wrong === undefined || line <= wrong[1].line)
    .map((answer, i): [LedgerRequest, LedgerResponse] => [requests[i], answer]);
  if (wrong !== undefined) pairs.push(wrong);
  const suspects = new Set(match.conflict === undefined ? [] : [match.conflict.line]);
  const { draft, doubtfulLines } = describeIgnoredLines([{ ...output, sources, ignored }], context, warn, suspects);
  onCompared(
    pairs.reduce((sum, [, response]) => sum + Math.max(1, amountsIn(response).length), 0),
    draft,
    doubtfulLines,
  );

  if (requests.some(({ kind }) => kind === 'chain') && /hash|prev/i.test(output.text))
    warn('the hashes of the blockchain are not recomputed');

  // If all amounts are whole dollars, messages show the same numbers as the output.
  const later = match.readLater?.() ?? [];
  const amounts = [...initial.map((cents) => cents / CENTS), ...[...pairs.flat(), ...later].flatMap(amountsIn)];
  const scale = amounts.every(Number.isInteger) ? 1 : CENTS;
  if (scale === CENTS) warn('amounts in this report are in cents');
  const toUnits = (dollars: number) => Math.round(dollars * scale);
  const lines = output.text.split('\n');
  const events = pairs.flatMap(([request, response]) => toEvents(request, response, toUnits, lines));
  const unread = explainUnknown(requests[match.answers.length], match.conflict, facts, values, requests, output.text);
  if (unread !== undefined)
    events.push(...toOperation('1', { do: 'balance' }, { unread, ...(values.length > 0 && { line: values[0].line }) }));
  const spec = { ...readSystemSpec('mutex-ledger'), promises: [] };
  const clients = Object.keys(final).map(clientName);
  const checks = [
    { name: 'linearizability', options: { model: 'bank' }, named: true },
    { name: 'protocol', options: {}, named: false },
  ];
  const accounts = Object.fromEntries(clients.map((client, i) => [client, (initial[i] * scale) / CENTS]));
  const responses = [...match.answers, ...(wrong && match.readLater ? [wrong[1], ...later] : [])];
  const damage = findDamage(requests, responses, accounts, toUnits);
  const header = createOutputHeader({ spec, accounts, nodes: [], clients, checks, damage });
  return [header, ...events].map((line) => JSON.stringify(line));
}

/** `responses[i]` answers `requests[i]`. Each client is a replica of all accounts. */
function findDamage(
  requests: readonly LedgerRequest[],
  responses: readonly LedgerResponse[],
  initial: Readonly<Record<string, number>>,
  toUnits: (dollars: number) => number,
): PrintedDamage {
  const damage = createDamageFinder((account) => initial[clientName(account)], clientName);
  for (const [i, response] of responses.entries()) {
    const request = requests[i];
    const add = (account: string, dollars: number, client: string | undefined) =>
      damage.addBalance({
        account,
        balance: toUnits(dollars),
        line: response.line,
        replica: client && clientName(client),
      });
    if (request.kind === 'transfer' && clientName(request.to) in initial) damage.addTransfer(request);
    if (request.kind === 'balance' && response.kind === 'balance')
      add(request.account, response.value, request.account);
    if (request.kind === 'table' && response.kind === 'table')
      for (const [account, value] of response.cells) add(account, value, request.client);
  }
  return damage.finish();
}

/** Returns the line that repeats each balance or table command, if the output repeats all of that kind. */
function findEchoes(requests: readonly LedgerRequest[], facts: readonly OutputFact[]): Map<LedgerRequest, number> {
  return new Map(
    Object.entries({ balance: 'balance', table: 'db' }).flatMap(([kind, section]) => {
      const own = requests.filter((request) => request.kind === kind);
      const echoes = facts.filter((fact) => fact.kind === 'section' && fact.isCommand && fact.section === section);
      return own.length === echoes.length ? own.map((request, i) => [request, echoes[i].line] as const) : [];
    }),
  );
}

/** Returns why the output cannot pass, if a response is missing or an extra value is not right. */
function explainUnknown(
  missing: LedgerRequest | undefined,
  conflict: LedgerValue | undefined,
  facts: readonly OutputFact[],
  values: readonly LedgerValue[],
  requests: readonly LedgerRequest[],
  text: string,
): string | undefined {
  const quote = (line: number, why: string) => formatUnreadLines([{ line, why, text: text.split('\n')[line - 1] }]);
  const contradiction = conflict && quote(conflict.line, 'does not fit the script at that point');
  if (missing?.kind === 'chain' && conflict !== undefined)
    return quote(
      conflict.line,
      `may start the blockchain for line ${missing.line} of the input, but its blocks are not the successful transfers`,
    );
  if (missing !== undefined) {
    const name =
      missing.kind === 'balance'
        ? `balance of client ${missing.account}`
        : { transfer: 'result of the transfer', table: 'balance table with every client', chain: 'blockchain' }[
            missing.kind
          ];
    return `found no ${name} for line ${missing.line} of the input: expected a line such as "${EXAMPLES[missing.kind]}"${contradiction ? `. Instead, ${contradiction}` : ''}`;
  }
  if (contradiction !== undefined) return contradiction;
  const results = facts.filter(({ kind }) => kind !== 'other' && kind !== 'outcome');
  const unanswered = results.find(
    (fact, i) =>
      fact.kind === 'section' &&
      fact.section === 'balance' &&
      fact.isCommand &&
      !['balance', 'mention'].includes(results[i + 1]?.kind),
  );
  if (unanswered !== undefined) return quote(unanswered.line, 'asks for a balance, but none was found below it');
  // A program that prints the balance before or after a transfer does so for each one that succeeds.
  const applied = requests.filter((request) => request.kind === 'transfer' && request.succeeds).length;
  for (const when of ['before', 'after']) {
    const count = values.filter(
      (response) => response.kind === 'balance' && response.when === when && response.statement.includes(when),
    ).length;
    if (count > 0 && count < applied)
      return `found the balance ${when} only ${count} of the ${applied} successful transfers`;
  }
  return undefined;
}

function amountsIn(entry: LedgerRequest | LedgerResponse): number[] {
  if ('amount' in entry) return [entry.amount];
  if ('value' in entry) return [entry.value];
  if ('entries' in entry) return entry.entries.map(({ amount }) => amount);
  return 'cells' in entry ? entry.cells.map(([, value]) => value) : [];
}

function toOperation(account: string, request: object, reply: object): object[] {
  const node = clientName(account);
  return [
    { v: 'client', k: 'invoke', node, body: request },
    { v: 'client', k: 'ok', node, body: reply },
  ];
}

function toEvents(
  request: LedgerRequest,
  response: LedgerResponse,
  toUnits: (dollars: number) => number,
  lines: readonly string[],
): object[] {
  const { line } = response;
  const misprint = (why: string) => [{ v: 'run', k: 'misprint', why, body: { line } }];
  if (request.kind === 'transfer' && response.kind === 'transfer') {
    const { from, to, amount, whyInvalid } = request;
    if (whyInvalid !== undefined)
      return response.succeeded
        ? misprint(`a transfer from client ${from} to client ${to} is printed as successful, but ${whyInvalid}`)
        : [];
    const body = { do: 'transfer', from: clientName(from), to: clientName(to), amount: toUnits(amount), line };
    return toOperation(from, body, { result: response.succeeded ? 'applied' : 'refused' });
  }
  if (request.kind === 'balance' && response.kind === 'balance') {
    const account = clientName(request.account);
    return toOperation(
      request.account,
      { do: 'balance', account },
      { result: 'read', account, balance: toUnits(response.value), line },
    );
  }
  if (response.kind === 'table') {
    const balances = Object.fromEntries(
      response.cells.map(([account, value]) => [clientName(account), toUnits(value)]),
    );
    return toOperation('1', { do: 'balance' }, { result: 'read', balances, line });
  }
  if (request.kind !== 'chain' || response.kind !== 'chain') return [];
  const format = (all: readonly TransferTuple[]) =>
    all.map(({ from, to, amount }) => `${from} → ${to} ($${amount})`).join(', ');
  const printed = format(response.entries);
  const expected = format(request.entries);
  const whose = request.client === undefined ? '' : ` of client ${request.client}`;
  if (![expected, format(request.entries.toReversed())].includes(printed))
    return misprint(`the printed blockchain${whose} has ${printed}, but the successful transfers were ${expected}`);
  const brokenLink = describeBrokenLink(
    lines,
    response.entries.map((block) => ({ line: block.line, transfer: format([block]) })),
  );
  return brokenLink === undefined ? [] : misprint(brokenLink);
}
