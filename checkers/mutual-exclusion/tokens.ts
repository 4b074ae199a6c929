import type { History } from '../../src/history/history.js';
import type { MutualExclusionSpec } from '../../src/history/lock-spec.js';
import { readNamedField } from '../../src/history/rename.js';
import { isExactNumber } from '../../src/support/exact-numbers.js';
import { type FindingsBuilder, step } from '../base/findings.js';
import { oncePerHistory } from '../base/once-per-history.js';
import { rowsOfKind } from '../evidence/events/event-index.js';
import { formatIncarnation, nodeAt } from '../evidence/events/incarnations.js';
import { isAdapterEvent, mayBeReordered } from '../evidence/members/member-order.js';
import { createGrantFinder, listCarriers, type TokenNeed } from './grants.js';
import { formatLock, lockAt } from './sections.js';

/**
 * A fencing token lets a resource reject a holder that does not know that it has been replaced. That takes two things: each
 * holder's token is higher than those of all earlier holders, and the resource never goes back to a lower one. A node counts
 * as a resource if it reports a guarded event with the token of another node. So does the only holder of a run, for a token that it
 * has sent to itself.
 *
 * Holders are ordered by their grants. One that pauses while its grant is in flight enters late, and is a former holder from the start.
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
  const { token, enter = '', guards } = history.header.spec.mutualExclusion!;
  if (token === undefined) return new Map();
  /** For each lock and token: the first entry of each node with it. */
  const holders = new Map<string, Map<string, number>>();
  const keyOf = (use: TokenUse) => `${use.lock} ${use.token}`;
  const entries = readUses(history, [enter]);
  const hasOneHolder = new Set(entries.map(({ node }) => node)).size === 1;
  for (const use of entries) holders.getOrInsertComputed(keyOf(use), () => new Map()).getOrInsert(use.node, use.row);
  const granted = readUses(history, guards?.events ?? []).filter((use) => holders.has(keyOf(use)));
  const resources = new Set(granted.filter((use) => !holders.get(keyOf(use))!.has(use.node)).map(({ node }) => node));
  const isFenced = (use: TokenUse) =>
    resources.has(use.node) ||
    (hasOneHolder && hasSentTokenToItself(history, use, holders.get(keyOf(use))!.get(use.node)!));
  return new Map(granted.filter(isFenced).map((use) => [use.row, use]));
});

/** A node may be both a holder and the resource. If no other node gets the lock, only its own messages show that. */
function hasSentTokenToItself(history: History, { row, node, token }: TokenUse, entered: number): boolean {
  return listCarriers(history, { row, token: token!, since: entered })
    .flatMap(({ deliveries }) => deliveries.map((delivery) => history.ref[delivery]))
    .some((send) => send > entered && nodeAt(history, send) === node);
}

/** Whether the event is that of a resource, which need not be inside. */
export function isFencedEvent(history: History, row: number): boolean {
  return fencedEventsOf(history).has(row);
}

interface Entry extends TokenUse {
  /** The send of the message that granted its token, if there is one. */
  grant: number | undefined;
  /** True if that message may have had the token's number by chance. */
  isGuessed: boolean;
}

/** Lists the entries whose token differs from their holder's previous one. */
function listNewTokens(uses: readonly TokenUse[]): TokenNeed[] {
  const previous = new Map<string, TokenUse>();
  return uses.flatMap((use) => {
    const { row, token, node, lock } = use;
    const own = previous.get(`${node} ${lock}`);
    previous.set(`${node} ${lock}`, use);
    return token === undefined || token === own?.token ? [] : { row, token, since: own?.row ?? -1 };
  });
}

/** The entries into the critical section. */
const entriesOf = oncePerHistory((history): Entry[] => {
  const { token: field, enter = '' } = history.header.spec.mutualExclusion!;
  if (field === undefined) return [];
  const uses = readUses(history, [enter]);
  const findGrant = createGrantFinder(history, listNewTokens(uses));
  const previous = new Map<string, Entry>();
  function addGrant(use: TokenUse, own: Entry | undefined): Entry {
    const { row, token } = use;
    if (own !== undefined && token === own.token) return { ...own, row };
    // Several grants may arrive together, before the holder enters with the first.
    const found = token === undefined ? undefined : findGrant({ row, token, since: own?.grant ?? own?.row ?? -1 });
    // One message grants one token.
    const grant = found?.send === own?.grant ? undefined : found;
    return { ...use, grant: grant?.send, isGuessed: grant?.isGuessed ?? false };
  }
  return uses.map((use) => {
    const entry = addGrant(use, previous.get(`${use.node} ${use.lock}`));
    previous.set(`${use.node} ${use.lock}`, entry);
    return entry;
  });
});

/** A holder that entered after a later one. The fields are the send of its grant, and the later holder's entry. */
export interface LateEntry {
  grant: number;
  replaced: number;
}

/**
 * The late entries, by their events.
 *
 * For example, n1 is granted token 1 and pauses, n2 is granted token 2 and enters, and then n1 enters with token 1. The tokens were
 * granted in order, so this entry is late and not wrong. If n2's grant is unknown or guessed, its entry stands in for it.
 */
export const lateEntriesOf = oncePerHistory((history): ReadonlyMap<number, LateEntry> => {
  const late = new Map<number, LateEntry>();
  const latest = new Map<string, Entry>();
  for (const entry of entriesOf(history)) {
    const { row, lock, token, grant = Infinity } = entry;
    const before = latest.get(lock);
    const replacedAt = before?.isGuessed ? before.row : (before?.grant ?? before?.row);
    if (before !== undefined && token! < before.token! && grant < replacedAt!)
      late.set(row, { grant, replaced: before.row });
    else if (token !== undefined) latest.set(lock, entry);
  }
  return late;
});

/** Whether the node reports the tokens that it accepts. */
export function isFencedResource(history: History, node: string): boolean {
  return fencedEventsOf(history)
    .values()
    .some((use) => use.node === node);
}

/** Rule `token`. Each use is compared with the previous one, so a counter that starts again is reported once. */
export function checkTokens(findings: FindingsBuilder, spec: MutualExclusionSpec): void {
  if (spec.token === undefined) return;
  const { history } = findings;
  const latest = new Map<string, TokenUse>();
  const reported = new Set<number>();
  for (const use of entriesOf(history)) {
    if (lateEntriesOf(history).has(use.row)) {
      if (use.isGuessed)
        findings.unjudged('token', 'ambiguous', describeGuessedGrant(spec, use), 'unstated-assumption');
      continue;
    }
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
    } else {
      reportStaleToken(findings, spec, before, use);
      reported.add(use.row);
    }
  }
  checkGrants(findings, spec, reported);
  checkResources(findings, spec);
}

function describeGuessedGrant({ token: field }: MutualExclusionSpec, { node, token, row, grant }: Entry): string {
  return `${node} entered with ${field} ${token} after a holder with a higher one (event ${row}). That is right only if event ${grant} granted it, which may have that number by chance. Send each token in a field that holds nothing else`;
}

/** A node that has not got its tokens from elsewhere must grant them in ascending order, and each to one holder. */
function checkGrants({ history, violation }: FindingsBuilder, spec: MutualExclusionSpec, reported: Set<number>): void {
  const granted = entriesOf(history)
    .filter(({ grant, isGuessed }) => grant !== undefined && !isGuessed)
    .sort((a, b) => a.grant! - b.grant!);
  const latest = new Map<string, (typeof granted)[number]>();
  for (const entry of granted) {
    const grantor = nodeAt(history, entry.grant!);
    const before = latest.get(`${grantor} ${entry.lock}`) ?? entry;
    latest.set(`${grantor} ${entry.lock}`, entry);
    if (
      entry.token! > before.token! ||
      entry.node === before.node ||
      reported.has(entry.row) ||
      reported.has(before.row)
    )
      continue;
    // The grantor had received this token itself, so it may only have passed it on.
    if (listCarriers(history, { row: entry.grant!, token: entry.token!, since: -1 }).length > 0) continue;
    violation(
      'token',
      `${grantor} granted the critical section${formatLock(entry)} to ${entry.node} with ${spec.token} ${entry.token}, after it had granted ${before.token} to ${before.node}. A fencing token must grow from holder to holder.`,
      ...[before, entry].map((one) =>
        step(`${grantor} grants ${spec.token} ${one.token}, with which ${one.node} enters`, one.grant, one.row),
      ),
    );
  }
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
