/**
 * Derives invalid requests. Each has one flaw in one field of a valid body, or an unknown type.
 *
 * A generator says which values a workload sends, not which ones are valid. So a value counts as a flaw only if a schema or the
 * meaning of the field excludes it, or if a mark of the specification names it.
 */

import { BASIC_CHECKS } from '../../../checkers/registry.js';
import { ERROR_CODES } from '../../history/error-codes.js';
import { isMoneyOperation, meaningOf } from '../../history/meaning.js';
import { readReference, sourceOfReference } from '../../history/references.js';
import { readFieldPath, withFieldPath } from '../../history/rename.js';
import type { Requirement } from '../../history/requirement.js';
import type { Body } from '../../hosts/node-api/message.js';
import { TX_ARGUMENT } from '../../system/clients/operation-builders.js';
import { boundaryOf } from '../../system/clients/transactions.js';
import { FLAWS, type Flaw } from '../../system/edge-kinds.js';
import {
  argumentSchemasOf,
  buildFirstRequest,
  drawCall,
  type Edge,
  type EdgeBasis,
  type EdgeCall,
  type EdgeMark,
  type Fields,
  findMarked,
  listArgumentNames,
  listEdgeMarks,
  withSourceOperations,
} from './basis.js';
import { findLedger, listBasicMoves } from './moves.js';
import { createScript, type Script } from './script.js';

interface RequestField {
  /** Its name for the checks, and its path in the body. */
  name: string;
  path: string;
  schema: Fields;
  isRequired: boolean;
  isMoney: boolean;
}

interface InvalidRequest {
  at: string;
  body: Fields;
  /** The same request without its flaw. */
  control?: Fields;
  requirement: Requirement;
  codes: readonly number[];
  /** Whether it is a move that no ledger can make sense of, so that no balance may change. */
  isImpossibleMove?: boolean;
}

/** Returns the value that gives a field this flaw. The type of a reference is not known, but it is hardly a list. */
function makeFlawed(flaw: Flaw, valid: unknown): unknown {
  const ofOtherType =
    typeof valid === 'string' ? 7 : typeof valid === 'number' ? '1' : readReference(valid) ? [] : 'nonsense';
  const values = {
    missing: undefined,
    mistyped: ofOtherType,
    // Python takes it for an integer.
    boolean: true,
    fractional: 1.5,
    negative: -1,
    zero: 0,
    empty: '',
    unknown: 'nonsense',
  };
  return values[flaw];
}

/** Returns the flaws that a mark adds if it names a field, but no flaw. A built-in protocol has a schema that lists them. */
function listFlawsOfField({ isExact }: EdgeBasis, valid: unknown): Flaw[] {
  return isExact || typeof valid === 'boolean' ? ['missing', 'mistyped'] : ['missing', 'mistyped', 'boolean'];
}

/** Returns the flaws that are invalid whatever the specification says. */
function listCertainFlaws({ name, schema, isRequired, isMoney }: RequestField): Flaw[] {
  // The schemas allow any integer as an amount, because a scenario may send one.
  const isPositive = (isMoney && name === 'amount') || schema.minimum === 1;
  const applies: Record<Flaw, boolean> = {
    missing: isRequired,
    mistyped: schema.type !== undefined,
    boolean: false,
    fractional: schema.type === 'integer',
    negative: isPositive,
    zero: isPositive,
    empty: schema.minLength === 1,
    unknown: schema.enum !== undefined,
  };
  return FLAWS.filter((flaw) => applies[flaw]);
}

/** A built-in system has a schema for each request. For a system file, the arguments of the operation stand in for it. */
function listFields(basis: EdgeBasis, { operation }: EdgeCall, body: Body): RequestField[] {
  const { spec, operations } = basis.system;
  const { meaning, constants, arguments: argumentSchema } = operations[operation];
  const written = Object(spec.messages[body.type]?.body);
  const { properties = {}, required = [] } = written.properties ? written : Object(argumentSchema);
  const isMoney = isMoneyOperation(meaningOf(spec, operation)) && Object.keys(basis.balances).length > 0;
  // A client's library sets the other fields, such as a clock, whatever its caller asks for.
  const isChosen = ([name, schema]: [string, Fields]) =>
    name in argumentSchemasOf(basis, operation) || 'enum' in schema;
  return Object.entries<Fields>(properties)
    .filter(isChosen)
    .map(([name, schema]) => {
      // A node need not look at a transaction ID that no schema of a request describes.
      const isUnspecified = schema === TX_ARGUMENT;
      const path = meaning?.rename?.[name] ?? name;
      return {
        name,
        path,
        schema: isUnspecified ? {} : schema,
        isRequired: required.includes(name) || readReference(constants?.[name]) !== undefined,
        isMoney,
      };
    })
    .filter(({ path }) => readFieldPath(body, path) !== undefined);
}

/**
 * A user's operation may be left out of the mix, as a final read often is. Those of a built-in protocol then need other settings.
 * A raw request belongs to no transaction, so the steps of one are left out.
 */
export function listTestedOperations({ system: { operations }, isExact, updates, reads }: EdgeBasis): string[] {
  return isExact
    ? [...updates, ...reads]
    : Object.keys(operations).filter(
        (name) =>
          operations[name].feature === undefined && !operations[name].joinsTransaction && !boundaryOf(operations[name]),
      );
}

/** Returns a valid call of each operation, with one for each type of request that moves money. */
function listValidCalls(basis: EdgeBasis, at: string): EdgeCall[] {
  const ledger = findLedger(basis);
  const moves = ledger === undefined ? [] : listBasicMoves(ledger, 1);
  const others = listTestedOperations(basis).filter((name) => !ledger?.operations.includes(name));
  return [
    ...moves.map(({ from, to }) => ledger!.move({ from, to, amount: 1 }, at)),
    ...others.map((name) => drawCall(basis, name, at, { round: 0 })),
  ];
}

/** A move means nothing without these. A node may well do without any other argument, such as a memo. */
const MOVE_ARGUMENTS = ['from', 'to', 'account', 'amount', 'legs'];

/** The mark that says most about a flaw decides. */
const rankOf = ({ field, flaw }: EdgeMark) => Number(field !== undefined) + Number(flaw !== undefined);

function listFlawedRequests(basis: EdgeBasis, call: EdgeCall, nextTx: () => string): InvalidRequest[] {
  const sample = buildFirstRequest(basis, call, 't')!;
  const marks = listEdgeMarks(basis, 'invalid').sort((a, b) => rankOf(a) - rankOf(b));
  return listFields(basis, call, sample).flatMap((field) => {
    const names = listArgumentNames(basis.system, call.operation, field.name);
    const own = marks.filter((mark) => mark.field === undefined || names.includes(mark.field));
    const named = own.filter((mark) => mark.field !== undefined);
    const valid = readFieldPath(sample, field.path);
    const asked = named.flatMap(({ flaw }): Flaw[] =>
      flaw === undefined ? listFlawsOfField(basis, valid) : [flaw as Flaw],
    );
    const isAccount = argumentSchemasOf(basis, call.operation)[field.name]?.format === 'account';
    return [...new Set([...listCertainFlaws(field), ...asked])].flatMap((flaw) => {
      const { requirement } = own.findLast((mark) => (mark.flaw ?? flaw) === flaw) ?? {};
      if (requirement === undefined) return [];
      const usual = [ERROR_CODES.malformedRequest.code, ...(isAccount ? [ERROR_CODES.keyDoesNotExist.code] : [])];
      const isImpossible = MOVE_ARGUMENTS.includes(field.name) && ['missing', 'negative', 'fractional'].includes(flaw);
      const value = makeFlawed(flaw, valid);
      const control = buildFirstRequest(basis, call, nextTx())!;
      return {
        at: call.at,
        body: withFieldPath(control, field.path.split('.'), value),
        ...(!basis.isExact && { control }),
        requirement,
        codes: requirement.codes ?? usual,
        isImpossibleMove: field.isMoney && isImpossible && basis.updates.includes(call.operation),
      };
    });
  });
}

function listInvalidRequests(basis: EdgeBasis): InvalidRequest[] {
  let count = 0;
  const nextTx = () => `bad-${++count}`;
  const requirement = findMarked(basis, 'unknown-type').at(-1);
  const codes = requirement?.codes ?? [ERROR_CODES.notSupported.code];
  return basis.contacts.flatMap((at) => {
    const calls = listValidCalls(basis, at).filter((call) => buildFirstRequest(basis, call, 't') !== undefined);
    const byType = Map.groupBy(calls, (call) => buildFirstRequest(basis, call, 't')!.type);
    // A table of handlers must not take the properties of every object for types.
    const unknownTypes = requirement === undefined ? [] : ['nonsense', 'constructor'];
    return [
      ...unknownTypes.map((type) => ({ at, body: { type }, requirement: requirement!, codes })),
      ...[...byType.values()].flatMap(([call]) => listFlawedRequests(basis, call, nextTx)),
    ];
  });
}

const MAX_CLIENTS = 50;

/** The requests have different clients, so that none depends on another. */
function toSteps({ isExact, system }: EdgeBasis, requests: readonly InvalidRequest[]): Fields[] {
  const mayBeUnavailable = !isExact || system.groups !== undefined;
  const steps = requests.map(({ at, body, control, requirement, codes }, i) => {
    const allowed = [...codes, ...(mayBeUnavailable ? [ERROR_CODES.temporarilyUnavailable.code] : [])];
    const expect = { code: allowed.length === 1 ? allowed[0] : { oneOf: allowed } };
    return { client: `r${(i % MAX_CLIENTS) + 1}`, at, raw: body, expect, control, requirement: requirement.name };
  });
  // A node of an unknown design may ignore them all, and the clients must not wait for it one after the other.
  return isExact ? steps : [{ together: steps }];
}

/** A request must have only one flaw, so its references need results that are still valid. */
function callSources(basis: EdgeBasis, script: Script): void {
  const references = listTestedOperations(basis).flatMap((name) => basis.system.operations[name].references ?? []);
  for (const [i, at] of basis.contacts.entries())
    for (const source of withSourceOperations(basis, references.map(sourceOfReference)))
      script.call(drawCall(basis, source, at, { round: 2 * basis.contacts.length + i }));
}

/** Valid requests before the invalid ones give a node some state, and those after them show that it still works. */
export function rejectInvalidRequests(basis: EdgeBasis): Edge[] {
  const { system, isExact, contacts } = basis;
  const hasKnownBalances = !isExact && findLedger(basis) && system.finalRead && !system.setup && !system.given;
  const isApart = ({ isImpossibleMove }: InvalidRequest) => Boolean(hasKnownBalances && isImpossibleMove);
  const all = listInvalidRequests(basis);
  const byLevel = Map.groupBy(
    all.filter((one) => !isApart(one) || one.requirement.level === 'must'),
    ({ requirement }) => requirement.level,
  );
  const edges = Array.from(byLevel, ([level, requests]): Edge => {
    const script = createScript(basis);
    for (const [round, at] of contacts.entries()) script.round(at, { round });
    callSources(basis, script);
    for (const step of toSteps(basis, requests)) script.add(step);
    for (const [round, at] of contacts.entries()) script.round(at, { round: contacts.length + round });
    return {
      name: 'invalid',
      title: level === 'must' ? 'invalid requests get their error codes' : 'malformed requests get error 12',
      comment: 'Each raw request has one flaw. It gets an error and changes nothing.',
      requirements: [...new Set(requests.map(({ requirement }) => requirement))],
      keys: script.finish({ losesRequests: true }),
    };
  });
  const impossible = all.filter((one) => isApart(one) && one.requirement.level === 'should');
  return impossible.length === 0 ? edges : [...edges, keepBalances(basis, impossible)];
}

/** No checker knows what an invalid request does if a node accepts it. But if nothing else is sent, the balances are known. */
function keepBalances(basis: EdgeBasis, requests: readonly InvalidRequest[]): Edge {
  const script = createScript(basis, 10, { sendsNoUpdates: true });
  for (const step of toSteps(
    basis,
    requests.map(({ control: _, ...one }) => one),
  ))
    script.add(step);
  const balance = 10 * findLedger(basis)!.scale;
  const balances = Object.fromEntries(Object.keys(basis.balances).map((account) => [account, balance]));
  // No update takes effect, so the system's checks may have nothing to examine. They can still fail.
  const idle = basis.system.spec.checks.filter(
    (name) => !BASIC_CHECKS.includes(name) && (basis.system.isDefaultCheck?.(name, basis.settings) ?? true),
  );
  const checks = ['default', ...idle.map((name) => ({ [name]: { optional: true } }))];
  return {
    name: 'invalid-moves',
    title: 'invalid requests move no money',
    comment: 'Each raw request lacks an account or a valid amount. Whatever its reply is, no balance may change.',
    requirements: [],
    keys: { ...script.finish({ losesRequests: true }), checks, finally: { balances } },
  };
}
