import { BANKS } from '../../banks/registry.js';
import { ADMIN_CLIENT } from '../../history/event.js';
import { findMigrationOperation, type MigrationArguments } from '../../system/clients/migration.js';
import type { MoveRequest, ReshardRequest } from '../../system/resharding.js';
import type { System } from '../../system/system.js';
import type { ScenarioDocument } from '../document.js';
import type { ReshardingStep } from '../scenario.js';
import type { FieldPath } from '../validate/field-error.js';
import { unknownNameFields } from '../validate/unknown-name.js';

type RawMap = Record<string, unknown>;

/** The keys of a `reshard` that matches its schema. */
export type ReshardFields = Omit<ReshardRequest, 'imbalance'> & { imbalance?: number | string };

export interface ReshardingContext {
  document: ScenarioDocument;
  // biome-ignore lint/suspicious/noExplicitAny: the configuration type differs per system.
  system: System<any> | undefined;
  /** Both are empty if the configuration has errors. */
  accounts: readonly string[];
  groups: Readonly<Record<string, unknown>>;
}

/** Resolves a `move` or `reshard` step. */
export function resolveReshardingStep(context: ReshardingContext, step: RawMap, path: FieldPath): ReshardingStep {
  const common = {
    ...(step.background === true && { background: true }),
    ...(step.expect !== undefined && { mustSucceed: true }),
    where: context.document.where(path),
  };
  requireMigration(context, [...path, 'move' in step ? 'move' : 'reshard']);
  if ('reshard' in step) return { reshard: resolveReshardRequest(step.reshard as ReshardFields), ...common };
  return { move: resolveMove(context, step.move as MoveRequest, [...path, 'move']), ...common };
}

/** Converts a percentage such as `10%` to a fraction. */
export function resolveReshardRequest(fields: ReshardFields | null): ReshardRequest {
  const { imbalance, ...rest } = fields ?? {};
  if (imbalance === undefined) return rest;
  return { ...rest, imbalance: typeof imbalance === 'number' ? imbalance : Number.parseFloat(imbalance) / 100 };
}

function resolveMove(
  { document, accounts, groups }: ReshardingContext,
  raw: MoveRequest,
  path: FieldPath,
): MoveRequest {
  const move = { ...raw, accounts: raw.accounts.map(String) };
  if (accounts.length === 0 || !document.isValid(path)) return move;
  const known = new Set(accounts);
  for (const [i, account] of move.accounts.entries())
    if (!known.has(account))
      document.report({ path: [...path, 'accounts', i], ...unknownNameFields('account', account, accounts) });
  if (!Object.hasOwn(groups, move.to))
    document.report({ path: [...path, 'to'], ...unknownNameFields('cluster', move.to, Object.keys(groups)) });
  return move;
}

/** Rejects the key at `path` if the system cannot migrate accounts. */
export function requireMigration(
  { document, system }: Pick<ReshardingContext, 'document' | 'system'>,
  path: FieldPath,
): void {
  if (system === undefined || (system.createResharder && findMigrationOperation(system.operations))) return;
  const message = `${path.at(-1)} needs a system that can migrate accounts, and ${system.name} cannot`;
  const able = BANKS.filter((bank) => bank.createResharder).map(({ name }) => name);
  document.report({ path, key: true, message, expected: `system: ${able.join(' or ')}` });
}

/** Rejects a migration that every node must refuse. `path` locates its arguments. */
export function checkMigration(document: ScenarioDocument, migration: MigrationArguments, path: FieldPath): void {
  const { accounts = [], from, to } = migration;
  if (from !== undefined && from === to)
    document.report({ path: [...path, 'to'], message: `from and to are both ${to}`, expected: 'another cluster' });
  const repeated = accounts.findIndex((account, i) => accounts.indexOf(account) < i);
  if (repeated >= 0)
    document.report({
      path: [...path, 'accounts', repeated],
      message: `account ${accounts[repeated]} is listed twice`,
    });
}

/** Rejects a client that has the name of the one that performs `move` and `reshard`. */
export function rejectAdminName(document: ScenarioDocument, client: string, path: FieldPath): void {
  if (client !== ADMIN_CLIENT) return;
  const message = `"${ADMIN_CLIENT}" is reserved for the client that performs move and reshard`;
  document.report({ path, message, expected: 'another name, such as c1' });
}
