import type { MutualExclusionSpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { readNamedField } from '../../src/history/rename.js';
import { getOrCreate } from '../../src/support/collections.js';
import { isExactNumber } from '../../src/support/exact-numbers.js';
import { rowsOfKind } from '../analysis/event-index.js';
import { formatIncarnation, nodeAt } from '../analysis/incarnations.js';
import { isAdapterEvent, mayBeReordered } from '../analysis/member-order.js';
import { oncePerHistory } from '../analysis/once-per-history.js';
import { type FindingsBuilder, step } from '../core/findings.js';
import { formatLock, lockAt } from './sections.js';

/**
 * A fencing token lets a resource reject a holder that does not know that it has been replaced. That takes two things: each
 * holder's token is higher than those of all earlier holders, and the resource never goes back to a lower one. A node counts
 * as a resource if it reports a guarded event with the token of another node.
 */

export type Token = number | bigint;

interface TokenUse {
  row: number;
  node: string;
  lock: string;
  token: Token | undefined;
}

/** Returns the token of an event or a message, if it is a number or a string of digits. */
export function tokenAt(history: History, row: number): Token | undefined {
  const field = history.header.spec.mutualExclusion!.token;
  if (field === undefined) return undefined;
  const value = readNamedField(history.body(row), field);
  if (typeof value === 'string' && /^\d+$/.test(value)) return Number.isSafeInteger(+value) ? +value : BigInt(value);
  if (!isExactNumber(value)) return undefined;
  return typeof value === 'object' ? Number(value) : value;
}

function readUses(history: History, kinds: readonly string[]): TokenUse[] {
  const spec = history.header.spec.mutualExclusion!;
  return kinds
    .flatMap((kind) => [...rowsOfKind(history, 'node', kind)])
    .filter((row) => !isAdapterEvent(history, row))
    .sort((a, b) => a - b)
    .map((row) => ({
      row,
      node: nodeAt(history, row),
      lock: lockAt(history, spec, row),
      token: tokenAt(history, row),
    }));
}

/** The guarded events in which a resource reports that it has accepted a token, by their index. */
const fencedEventsOf = oncePerHistory((history): ReadonlyMap<number, TokenUse> => {
  const { token, enter, guards } = history.header.spec.mutualExclusion!;
  if (token === undefined) return new Map();
  const holders = new Map<string, Set<string>>();
  const keyOf = (use: TokenUse) => `${use.lock} ${use.token}`;
  for (const use of readUses(history, [enter])) getOrCreate(holders, keyOf(use), () => new Set()).add(use.node);
  const granted = readUses(history, guards?.events ?? []).filter((use) => holders.has(keyOf(use)));
  const resources = new Set(granted.filter((use) => !holders.get(keyOf(use))!.has(use.node)).map(({ node }) => node));
  return new Map(granted.filter(({ node }) => resources.has(node)).map((use) => [use.row, use]));
});

/** Whether the event is that of a resource, which need not be inside. */
export function isFencedEvent(history: History, row: number): boolean {
  return fencedEventsOf(history).has(row);
}

/** Rule `token`. Each use is compared with the previous one, so a counter that starts again is reported once. */
export function checkTokens(findings: FindingsBuilder, spec: MutualExclusionSpec): void {
  if (spec.token === undefined) return;
  const { history } = findings;
  const latest = new Map<string, TokenUse>();
  for (const use of readUses(history, [spec.enter])) {
    const before = latest.get(use.lock);
    if (use.token === undefined) {
      findings.unjudged('token', 'unsupported', `the field "${spec.token}" of event ${use.row} is not a number`);
      continue;
    }
    latest.set(use.lock, use);
    if (before === undefined || use.token > before.token! || (use.token === before.token && use.node === before.node))
      continue;
    if (use.token < before.token! && mayBeReordered(history, before.row, use.row)) {
      const why = `${before.node} and ${use.node} reported their tokens too close together to be ordered (event ${use.row})`;
      findings.unjudged('token', 'ambiguous', why);
    } else reportStaleToken(findings, spec, before, use);
  }
  checkResources(findings, spec);
}

function reportStaleToken(findings: FindingsBuilder, spec: MutualExclusionSpec, before: TokenUse, use: TokenUse): void {
  const { history } = findings;
  const [a, b] = [before, use].map(({ row }) => formatIncarnation(history, history.process[row]));
  findings.lazyViolation('token', () => [
    `${b} entered the critical section${formatLock(use)} with ${spec.token} ${use.token}, after ${a} had entered with ${before.token}. A fencing token must grow from holder to holder.`,
    step(`${a} enters with ${spec.token} ${before.token}`, before.row),
    step(`${b} enters with ${spec.token} ${use.token}`, use.row),
  ]);
}

function checkResources({ history, lazyViolation }: FindingsBuilder, { token: field }: MutualExclusionSpec): void {
  const latest = new Map<string, TokenUse>();
  const kindOf = ({ row }: TokenUse) => history.kinds[history.kind[row]].k;
  for (const use of fencedEventsOf(history).values()) {
    const { node, lock, token, row } = use;
    const before = latest.get(`${node} ${lock}`) ?? use;
    latest.set(`${node} ${lock}`, use);
    if (token! < before.token! && !mayBeReordered(history, before.row, row))
      lazyViolation('token', () => [
        `${node} reported "${kindOf(use)}" with ${field} ${token} after it had accepted ${before.token}. A resource must reject the token of an earlier holder.`,
        ...[before, use].map((one) => step(`${node} reports "${kindOf(one)}" with ${field} ${one.token}`, one.row)),
      ]);
  }
}
