import { countDecimals, normalizeAmount, parseMinorUnits } from '../../assignments/decimal.js';
import { type AssignmentFile, AssignmentInputError } from '../../system.js';
import {
  describeTolerantValue,
  lookupField,
  lookupValue,
  parseTolerantJson,
  type TolerantField,
  type TolerantValue,
} from './tolerant-json.js';

/** The phases of the original: replication; logical clocks; read your writes. Each has its own keys. */
export type BranchPhase = 1 | 2 | 3;

const INTERFACES = ['query', 'deposit', 'withdraw'] as const;
type Interface = (typeof INTERFACES)[number];

/** What an original input file says. Lines are its lines, from 1; ids are as they stand there. */
export interface BankFile {
  phase: BranchPhase;
  /** Digits of the minor unit: as many as the longest fraction in the file has. */
  decimals: number;
  /** In the order of the file. */
  customers: BankFileCustomer[];
  branches: BankFileBranch[];
}

export interface BankFileCustomer {
  id: number;
  line: number;
  /** In the order in which they are done. */
  events: BankFileEvent[];
}

export interface BankFileEvent {
  line: number;
  /** `id`, or in phase 2 `customer-request-id`. In phases 1 and 3 it may be missing, or be another's too. */
  id: number | undefined;
  interface: Interface;
  /** Minor units, above 0; undefined for a query. */
  amount: number | undefined;
  /** Id of the branch it goes to. */
  branch: number;
}

export interface BankFileBranch {
  id: number;
  line: number;
  /** Minor units; the same for all. */
  balance: number;
}

const REQUEST_ID_KEYS = ['customer-request-id', 'customer-requests', 'customer-request', 'request-id'];
const TARGET_KEYS = ['branch', 'dest'];
const BALANCE_KEYS = ['balance', 'money'];
const AMOUNT_KEYS = ['money', 'amount'];

/**
 * Reads an input of the original, whichever its phase and dialect. Throws InputError, with the line, for everything that
 * cannot be run. Events of a customer are done in the order of their ids, where each has one of its own, else as they
 * stand.
 */
export function readBankFile(input: AssignmentFile): BankFile {
  const inputError = (line: number, reason: string) => new AssignmentInputError(input.file, line, reason);
  const members = parseTolerantJson(input).flatMap((value) => (value.kind === 'array' ? value.items : [value]));
  if (members.length === 0) throw inputError(1, 'nothing in it: expected a list of customers and branches');
  const entries = members.map((member) => parseEntry(member, inputError));
  const branches = entries.filter(({ type }) => type === 'branch');
  const customers = entries.filter(({ type }) => type === 'customer');
  if (branches.length === 0)
    throw inputError(1, 'no branch in it: expected {"id": 1, "type": "branch", "balance": 400}');
  if (customers.length === 0)
    throw inputError(1, 'no customer in it: expected {"id": 1, "type": "customer", "events": [...]}');
  rejectDuplicateIds(branches, inputError);
  const context = { inputError, phase: detectPhase(customers), decimals: detectDecimals(entries), branches };
  const parsed = customers.map((entry) => parseCustomer(entry, context));
  if (context.phase === 2) rejectDuplicateRequestIds(parsed, inputError);
  return {
    phase: context.phase,
    decimals: context.decimals,
    customers: parsed,
    branches: parseBranches(context),
  };
}

type CreateError = (line: number, reason: string) => AssignmentInputError;

interface RawEntry {
  type: 'customer' | 'branch';
  id: number;
  value: TolerantValue;
  events: TolerantValue[];
}

interface ParseContext {
  inputError: CreateError;
  phase: BranchPhase;
  decimals: number;
  branches: RawEntry[];
}

function parseEntry(value: TolerantValue, inputError: CreateError): RawEntry {
  if (value.kind !== 'object')
    throw inputError(value.line, `expected a customer or a branch, found ${describeTolerantValue(value)}`);
  const type = lookupValue(value, 'type');
  const written = type?.kind === 'string' ? type.text.trim().toLowerCase() : '';
  const word = written === 'client' ? 'customer' : written;
  if (word !== 'customer' && word !== 'branch' && word !== 'bank') {
    const found = type === undefined ? 'there is none' : `found ${describeTolerantValue(type)}`;
    throw inputError(type?.line ?? value.line, `the "type" must be "customer" or "branch": ${found}`);
  }
  const id = parseInteger(lookupValue(value, 'id'));
  if (id === undefined) throw inputError(value.line, `a ${word} needs an "id" that is a whole number`);
  if (word !== 'customer') return { type: 'branch', id, value, events: [] };
  const list = lookupField(value, 'events', 'customer-requests', 'customer-request', 'requests');
  if (list === undefined)
    throw inputError(value.line, `customer ${id} has no "events" (phases 1 and 3) or "customer-requests" (phase 2)`);
  if (list.value.kind !== 'array')
    throw inputError(list.line, `"${list.key}" must be a list, found ${describeTolerantValue(list.value)}`);
  return { type: 'customer', id, value, events: list.value.items };
}

function rejectDuplicateIds(entries: readonly RawEntry[], inputError: CreateError): void {
  const lines = new Map<number, number>();
  for (const { type, id, value } of entries) {
    const first = lines.get(id);
    if (first !== undefined) throw inputError(value.line, `${type} ${id} stands on line ${first} already`);
    lines.set(id, value.line);
  }
}

/** The number of a request goes into every event that it causes, and must name it alone. */
function rejectDuplicateRequestIds(customers: readonly BankFileCustomer[], inputError: CreateError): void {
  const lines = new Map<number, number>();
  for (const { id, line } of customers.flatMap(({ events }) => events)) {
    const first = lines.get(id!);
    if (first !== undefined)
      throw inputError(line, `request ${id} stands on line ${first} already: expected a number of its own`);
    lines.set(id!, line);
  }
}

/** Each phase has its keys: requests have a number in phase 2, events a branch in phase 3. */
function detectPhase(customers: readonly RawEntry[]): BranchPhase {
  const requests = customers.some(
    ({ value }) => lookupField(value, 'customer-requests', 'customer-request') !== undefined,
  );
  const events = customers.flatMap((customer) => customer.events);
  if (requests || events.some((event) => lookupField(event, ...REQUEST_ID_KEYS) !== undefined)) return 2;
  return events.some((event) => lookupField(event, ...TARGET_KEYS) !== undefined) ? 3 : 1;
}

/** The longest fraction of an amount that counts. */
function detectDecimals(entries: readonly RawEntry[]): number {
  const amounts = entries.flatMap(({ value, events }) => [
    lookupValue(value, ...BALANCE_KEYS),
    ...events.map((event) => lookupValue(event, ...AMOUNT_KEYS)),
  ]);
  return amounts.reduce((max, amount) => Math.max(max, countDecimals(amountText(amount) ?? '')), 0);
}

function parseBranches({ branches, decimals, inputError }: ParseContext): BankFileBranch[] {
  const parsed = branches.map(({ id, value }) => {
    const balance = lookupField(value, ...BALANCE_KEYS);
    if (balance === undefined) throw inputError(value.line, `branch ${id} has no "balance"`);
    const units = parseMoney(balance, decimals, inputError);
    if (units < 0)
      throw inputError(
        balance.line,
        `branch ${id} begins with ${describeTolerantValue(balance.value)}: expected 0 or more`,
      );
    return { id, line: value.line, balance: units, written: balance };
  });
  const [first] = parsed;
  for (const { id, balance, written } of parsed) {
    if (balance === first!.balance) continue;
    const [expected, actual] = [describeTolerantValue(first!.written.value), describeTolerantValue(written.value)];
    throw inputError(
      written.line,
      `branch ${id} begins with ${actual}, branch ${first!.id} with ${expected}: all branches hold the same account, so they must begin alike`,
    );
  }
  return parsed.map(({ id, line, balance }) => ({ id, line, balance }));
}

function parseCustomer({ id, value, events }: RawEntry, context: ParseContext): BankFileCustomer {
  const parsed = events.map((event) => parseEvent(event, id, context));
  const ids = new Set(parsed.map((event) => event.id));
  const numbered = ids.size === parsed.length && !ids.has(undefined);
  if (numbered && context.phase !== 2) parsed.sort((a, b) => a.id! - b.id!);
  return { id, line: value.line, events: parsed };
}

function parseEvent(value: TolerantValue, customer: number, context: ParseContext): BankFileEvent {
  const { inputError, phase, decimals } = context;
  const { line } = value;
  if (value.kind !== 'object')
    throw inputError(line, `expected an event of customer ${customer}, found ${describeTolerantValue(value)}`);
  const id = parseInteger(phase === 2 ? lookupValue(value, ...REQUEST_ID_KEYS, 'id') : lookupValue(value, 'id'));
  if (phase === 2 && id === undefined)
    throw inputError(line, 'a request needs a "customer-request-id" that is a whole number');
  const name = lookupValue(value, 'interface');
  const kind = INTERFACES.find((candidate) => name?.kind === 'string' && candidate === name.text.trim().toLowerCase());
  if (kind === undefined) {
    const found = name === undefined ? 'there is none' : `found ${describeTolerantValue(name)}`;
    throw inputError(name?.line ?? line, `the "interface" must be one of ${INTERFACES.join(', ')}: ${found}`);
  }
  const branch = parseTarget(value, customer, context);
  if (kind === 'query') return { line, id, interface: kind, amount: undefined, branch };
  const money = lookupField(value, ...AMOUNT_KEYS);
  if (money === undefined) throw inputError(line, `a ${kind} needs "money"`);
  const amount = parseMoney(money, decimals, inputError);
  if (amount <= 0)
    throw inputError(money.line, `a ${kind} of ${describeTolerantValue(money.value)}: expected more than 0`);
  return { line, id, interface: kind, amount, branch };
}

function parseTarget(value: TolerantValue, customer: number, { branches, phase, inputError }: ParseContext): number {
  const target = lookupField(value, ...TARGET_KEYS);
  if (target === undefined && phase === 3)
    throw inputError(value.line, 'this event says no "branch", and others of this file do');
  const id = target === undefined ? customer : parseInteger(target.value);
  if (branches.some((branch) => branch.id === id)) return id!;
  const available = `there are ${branches.map((branch) => branch.id).join(', ')}`;
  if (target !== undefined)
    throw inputError(target.line, `there is no branch ${describeTolerantValue(target.value)}: ${available}`);
  throw inputError(
    value.line,
    `customer ${customer} asks the branch of the same number, and there is none: ${available}`,
  );
}

/** Some put their numbers in quotes. */
function amountText(value: TolerantValue | undefined): string | undefined {
  return value?.kind === 'number' || value?.kind === 'string' ? normalizeAmount(value.text) : undefined;
}

function parseMoney({ key, line, value }: TolerantField, decimals: number, inputError: CreateError): number {
  const units = parseMinorUnits(amountText(value) ?? '', decimals);
  if (units !== undefined) return units;
  throw inputError(
    line,
    `"${key}" is ${describeTolerantValue(value)}: expected a number that can be kept exactly, such as 400 or 12.5`,
  );
}

function parseInteger(value: TolerantValue | undefined): number | undefined {
  if (value?.kind !== 'number' && value?.kind !== 'string') return undefined;
  const text = value.text.trim();
  const number = /^-?\d+(\.0+)?$/.test(text) ? Number(text) : undefined;
  return Number.isSafeInteger(number) ? number : undefined;
}
