import { readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { CHECKERS } from '../../../checkers/registry.js';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import type { ClientOperation } from '../../system/clients/operation.js';
import { defineSystem, type SystemDefinition } from '../../system/define-system.js';
import type { System } from '../../system/system.js';
import type { FieldPath } from '../validate/field-error.js';
import { guardClientProgram } from './client-program.js';
import { resolveNodeCommand, validateLimits } from './compile.js';
import { guardSetup } from './harness-requests.js';
import { SYSTEM_LIMITS_SCHEMA, SYSTEM_NAME_SCHEMA, SYSTEM_NODE_SCHEMA } from './schema.js';
import { requireKnownName } from './sections.js';
import { isPlainMap, type SystemFileSource } from './source.js';
import { guardUserFunction, JSON_OBJECT, MESSAGE_BODY, type ReturnContract } from './user-code.js';

const BALANCES: ReturnContract = {
  isValid: (value) => isPlainMap(value) && Object.values(value).every(Number.isSafeInteger),
  expected: 'an integer balance for each account',
};

const OUTCOME: ReturnContract = {
  isValid: (value) => value === undefined || (isPlainMap(value) && JSON_OBJECT.isValid(value.result)),
  expected: '{result: {...}} or nothing',
};

/** Validates a module that exports a `System`, and wraps its functions so that their exceptions name the file. */
export function adoptFullSystem(source: SystemFileSource): System {
  validateFullSystem(source);
  source.throwIfInvalid();
  const { file } = source;
  const system = defineSystem(source.value as unknown as SystemDefinition);
  const { setup, node, scenarios, finalRead } = system;
  const entries = Object.entries(system.operations).map(([name, one]) => [name, guardOperation(file, name, one)]);
  const operations = Object.fromEntries(entries);
  const comparable = finalRead?.comparable && guardUserFunction(file, 'finalRead.comparable', finalRead.comparable);
  return {
    ...system,
    operations,
    configure: guardUserFunction(file, 'configure', system.configure, JSON_OBJECT),
    accounts: guardUserFunction(file, 'accounts', system.accounts, BALANCES),
    ...(setup && { setup: guardSetup(file, setup, operations) }),
    ...(comparable && { finalRead: { ...finalRead, comparable } }),
    ...(node && { node: resolveNodeCommand(node, dirname(file)) }),
    ...(scenarios && { scenarios: resolve(dirname(file), scenarios) }),
  };
}

function validateFullSystem(source: SystemFileSource): void {
  const { name, spec, operations, node, limits, finalRead, checkers = [] } = source.value;
  const requireFunction = (value: unknown, path: FieldPath) => {
    if (typeof value !== 'function') source.report({ path, message: 'this is not a function' });
  };
  const { $defs } = JSON.parse(readFileSync(join(PACKAGE_ROOT, 'specs', 'history.schema.json'), 'utf8'));
  const isShaped = source.validate(
    {
      type: 'object',
      required: ['name', 'spec', 'operations'],
      properties: {
        name: SYSTEM_NAME_SCHEMA,
        spec: $defs.spec,
        operations: {
          type: 'object',
          minProperties: 1,
          additionalProperties: { type: 'object', required: ['says', 'arguments'] },
        },
        node: SYSTEM_NODE_SCHEMA,
        limits: SYSTEM_LIMITS_SCHEMA,
        finalRead: { type: 'object', required: ['operations'], properties: { operations: { type: 'array' } } },
        checkers: { type: 'array' },
      },
      $defs,
    },
    Object.fromEntries(
      Object.entries({ name, spec, operations, node, limits, finalRead, checkers }).filter(
        ([, value]) => value !== undefined,
      ),
    ),
    [],
  );
  if (!isShaped) return;
  const system = source.value as unknown as SystemDefinition;
  validateLimits(source, system.limits);
  for (const key of ['configure', 'accounts', 'groups', 'setup', 'program', 'maxIdleMs'] as const)
    if (system[key] !== undefined) requireFunction(system[key], [key]);
  for (const [key, operation] of Object.entries(operations as Record<string, Record<string, unknown>>))
    for (const part of 'program' in operation ? ['draw', 'program'] : ['draw', 'request', 'outcome'])
      requireFunction(operation[part], ['operations', key, part]);
  const checkerNames = [...Object.keys(CHECKERS), ...(system.checkers ?? []).map((checker) => String(checker?.name))];
  for (const [i, check] of system.spec.checks.entries())
    requireKnownName(source, 'checker', check, checkerNames, ['spec', 'checks', i]);
  for (const [i, read] of (system.finalRead?.operations ?? []).entries())
    requireKnownName(source, 'operation', read, Object.keys(system.operations), ['finalRead', 'operations', i]);
}

function guardOperation(file: string, name: string, given: ClientOperation): ClientOperation {
  const { learn: _learn, ...operation } = given;
  const label = `operations.${name}`;
  const draw = guardUserFunction(file, `${label}.draw`, operation.draw, JSON_OBJECT);
  if ('program' in operation)
    return { ...operation, draw, program: guardClientProgram(file, `${label}.program`, operation.program) };
  return {
    ...operation,
    draw,
    request: guardUserFunction(file, `${label}.request`, operation.request, MESSAGE_BODY),
    outcome: guardUserFunction(file, `${label}.outcome`, operation.outcome, OUTCOME),
  };
}
