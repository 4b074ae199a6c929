import type { BranchPhase } from '../../../../banks/branch-bank/config.js';
import { type AssignmentFile, AssignmentInputError } from '../../course/assignment.js';
import { countDecimals, normalizeAmount, parseMinorUnits } from '../common/decimal.js';
import {
  describeTolerantValue,
  lookupField,
  lookupValue,
  parseTolerantJson,
  type TolerantField,
  type TolerantValue,
} from './tolerant-json.js';

const INTERFACES = ['query', 'deposit', 'withdraw'] as const;
type Interface = (typeof INTERFACES)[number];

/** A parsed assignment input. Line numbers start at 1, and IDs are those in the file. */
export interface BankFile {
  phase: BranchPhase;
  /** Decimal places of the minor unit: the length of the longest fraction in the file. */
  decimals: number;
  /** In file order. */
  customers: BankFileCustomer[];
  branches: BankFileBranch[];
}

export interface BankFileCustomer {
  id: number;
  line: number;
  /** In execution order. */
  events: BankFileEvent[];
}

export interface BankFileEvent {
  line: number;
  /** `id`, or `customer-request-id` in phase 2. In phases 1 and 3 it may be missing or not unique. */
  id: number | undefined;
  interface: Interface;
  /** A positive amount in minor units, or undefined for a query. */
  amount: number | undefined;
  /** ID of the branch that receives the request. */
  branch: number;
}

export interface BankFileBranch {
  id: number;
  line: number;
  /** In minor units. All branches have the same balance. */
  balance: number;
}

const REQUEST_ID_KEYS = ['customer-request-id', 'customer-requests', 'customer-request', 'request-id'];
const TARGET_KEYS = ['branch', 'dest'];
const BALANCE_KEYS = ['balance', 'money'];
const AMOUNT_KEYS = ['money', 'amount'];

/**
 * Parses an assignment input of any phase and format variant. Throws AssignmentInputError, with the line number, if the
 * input cannot be run. A customer's events are sorted by ID if each has a unique ID, and otherwise stay in file order.
 */
export function readBankFile(input: AssignmentFile): BankFile {
  const inputError = (line: number, reason: string) => new AssignmentInputError(input.file, line, reason);
  const members = parseTolerantJson(input).flatMap((value) => (value.kind === 'array' ? value.items : [value]));
  if (members.length === 0) throw inputError(1, 'the file is empty: expected a list of customers and branches');
  const entries = members.map((member) => parseEntry(member, inputError));
  const branches = entries.filter(({ type }) => type === 'branch');
  const customers = entries.filter(({ type }) => type === 'customer');
  if (branches.length === 0)
    throw inputError(
      1,
      'the file has no branch: expected an entry such as {"id": 1, "type": "branch", "balance": 400}',
    );
  if (customers.length === 0)
    throw inputError(
      1,
      'the file has no customer: expected an entry such as {"id": 1, "type": "customer", "events": [...]}',
    );
  rejectDuplicateIds(branches, inputError);
  const context = { inputError, phase: detectPhase(customers), decimals: detectDecimals(entries), branches };
  const parsed = customers.map((entry) => parseCustomer(entry, context));
  if (context.phase === 2) rejectDuplicateRequestIds(parsed, inputError);
  return {
    phase: context.phase,
    decimals: context.decimals,
    customers: parsed,
    branches: parseBranches(branches, context),
  };
}

type CreateError = (line: number, reason: string) => AssignmentInputError;

interface RawEntry {
  type: 'customer' | 'branch';
  id: number;
  value: TolerantValue;
  events: TolerantValue[];
}

export interface BankFileContext {
  inputError: CreateError;
  phase: BranchPhase;
  decimals: number;
  branches: readonly { id: number }[];
}

function parseEntry(value: TolerantValue, inputError: CreateError): RawEntry {
  if (value.kind !== 'object')
    throw inputError(value.line, `expected a customer or a branch, found ${describeTolerantValue(value)}`);
  const type = lookupValue(value, 'type');
  const written = type?.kind === 'string' ? type.text.trim().toLowerCase() : '';
  const word = written === 'client' ? 'customer' : written;
  if (word !== 'customer' && word !== 'branch' && word !== 'bank') {
    const found = type === undefined ? 'but it is missing' : `found ${describeTolerantValue(type)}`;
    throw inputError(type?.line ?? value.line, `"type" must be "customer" or "branch", ${found}`);
  }
  const id = parseInteger(lookupValue(value, 'id'));
  if (id === undefined) throw inputError(value.line, `a ${word} needs an integer "id"`);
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
    if (first !== undefined) throw inputError(value.line, `${type} ${id} is already defined on line ${first}`);
    lines.set(id, value.line);
  }
}

/** A request's ID appears in every event that the request causes, so it must be unique. */
function rejectDuplicateRequestIds(customers: readonly BankFileCustomer[], inputError: CreateError): void {
  const lines = new Map<number, number>();
  for (const { id, line } of customers.flatMap(({ events }) => events)) {
    const first = lines.get(id!);
    if (first !== undefined)
      throw inputError(line, `request ID ${id} is already used on line ${first}: request IDs must be unique`);
    lines.set(id!, line);
  }
}

/** Detects the phase from the keys: requests have a request ID in phase 2, and events name a branch in phase 3. */
function detectPhase(customers: readonly RawEntry[]): BranchPhase {
  const requests = customers.some(
    ({ value }) => lookupField(value, 'customer-requests', 'customer-request') !== undefined,
  );
  const events = customers.flatMap((customer) => customer.events);
  if (requests || events.some((event) => lookupField(event, ...REQUEST_ID_KEYS) !== undefined)) return 2;
  return events.some((event) => lookupField(event, ...TARGET_KEYS) !== undefined) ? 3 : 1;
}

/** Returns the largest number of significant decimal places in any amount or balance. */
function detectDecimals(entries: readonly RawEntry[]): number {
  const amounts = entries.flatMap(({ value, events }) => [
    lookupValue(value, ...BALANCE_KEYS),
    ...events.map((event) => lookupValue(event, ...AMOUNT_KEYS)),
  ]);
  return amounts.reduce((max, amount) => Math.max(max, countDecimals(amountText(amount) ?? '')), 0);
}

function parseBranches(branches: readonly RawEntry[], { decimals, inputError }: BankFileContext): BankFileBranch[] {
  const parsed = branches.map(({ id, value }) => {
    const balance = lookupField(value, ...BALANCE_KEYS);
    if (balance === undefined) throw inputError(value.line, `branch ${id} has no "balance"`);
    const units = parseMoney(balance, decimals, inputError);
    if (units < 0)
      throw inputError(
        balance.line,
        `branch ${id} has the initial balance ${describeTolerantValue(balance.value)}: expected 0 or more`,
      );
    return { id, line: value.line, balance: units, written: balance };
  });
  const [first] = parsed;
  for (const { id, balance, written } of parsed) {
    if (balance === first!.balance) continue;
    const expected = describeTolerantValue(first!.written.value);
    const actual = describeTolerantValue(written.value);
    throw inputError(
      written.line,
      `branch ${id} starts with ${actual}, but branch ${first!.id} starts with ${expected}: all branches replicate the same account, so their initial balances must be equal`,
    );
  }
  return parsed.map(({ id, line, balance }) => ({ id, line, balance }));
}

function parseCustomer({ id, value, events }: RawEntry, context: BankFileContext): BankFileCustomer {
  const parsed = events.map((event) => parseBankEvent(event, id, context));
  const ids = new Set(parsed.map((event) => event.id));
  const numbered = ids.size === parsed.length && !ids.has(undefined);
  if (numbered && context.phase !== 2) parsed.sort((a, b) => a.id! - b.id!);
  return { id, line: value.line, events: parsed };
}

/** Parses one event of a customer. */
export function parseBankEvent(value: TolerantValue, customer: number, context: BankFileContext): BankFileEvent {
  const { inputError, phase, decimals } = context;
  const { line } = value;
  if (value.kind !== 'object')
    throw inputError(line, `expected an event of customer ${customer}, found ${describeTolerantValue(value)}`);
  const id = parseInteger(phase === 2 ? lookupValue(value, ...REQUEST_ID_KEYS, 'id') : lookupValue(value, 'id'));
  if (phase === 2 && id === undefined) throw inputError(line, 'a request needs an integer "customer-request-id"');
  const name = lookupValue(value, 'interface');
  const kind = INTERFACES.find((candidate) => name?.kind === 'string' && candidate === name.text.trim().toLowerCase());
  if (kind === undefined) {
    const found = name === undefined ? 'but it is missing' : `found ${describeTolerantValue(name)}`;
    throw inputError(name?.line ?? line, `"interface" must be one of ${INTERFACES.join(', ')}, ${found}`);
  }
  const branch = parseTarget(value, customer, context);
  if (kind === 'query') return { line, id, interface: kind, amount: undefined, branch };
  const money = lookupField(value, ...AMOUNT_KEYS);
  if (money === undefined) throw inputError(line, `a ${kind} event needs "money"`);
  const amount = parseMoney(money, decimals, inputError);
  if (amount <= 0)
    throw inputError(
      money.line,
      `the amount of a ${kind} event must be positive, found ${describeTolerantValue(money.value)}`,
    );
  return { line, id, interface: kind, amount, branch };
}

function parseTarget(value: TolerantValue, customer: number, { branches, phase, inputError }: BankFileContext): number {
  const target = lookupField(value, ...TARGET_KEYS);
  if (target === undefined && phase === 3)
    throw inputError(value.line, 'this event has no "branch", although other events in the file have one');
  const id = target === undefined ? customer : parseInteger(target.value);
  if (branches.some((branch) => branch.id === id)) return id!;
  const available = `the branches are ${branches.map((branch) => branch.id).join(', ')}`;
  if (target !== undefined)
    throw inputError(target.line, `there is no branch ${describeTolerantValue(target.value)}: ${available}`);
  throw inputError(
    value.line,
    `customer ${customer} uses the branch with the same ID, but there is no branch ${customer}: ${available}`,
  );
}

/** Also accepts a quoted number, which some inputs use. */
function amountText(value: TolerantValue | undefined): string | undefined {
  return value?.kind === 'number' || value?.kind === 'string' ? normalizeAmount(value.text) : undefined;
}

function parseMoney({ key, line, value }: TolerantField, decimals: number, inputError: CreateError): number {
  const units = parseMinorUnits(amountText(value) ?? '', decimals);
  if (units !== undefined) return units;
  throw inputError(
    line,
    `"${key}" is ${describeTolerantValue(value)}: expected a number that can be represented exactly, such as 400 or 12.5`,
  );
}

function parseInteger(value: TolerantValue | undefined): number | undefined {
  if (value?.kind !== 'number' && value?.kind !== 'string') return undefined;
  const text = value.text.trim();
  const number = /^-?\d+(\.0+)?$/.test(text) ? Number(text) : undefined;
  return Number.isSafeInteger(number) ? number : undefined;
}
