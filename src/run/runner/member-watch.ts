import type { NewEvent } from '../../history/event.js';
import type { Header } from '../../history/header.js';
import { parseExactJson } from '../../history/json/exact-json.js';
import { readNamedField } from '../../history/rename.js';
import { sum } from '../../support/numbers.js';
import { textOf } from './invariant-watch.js';
import type { RunContext } from './run-context.js';

/**
 * Members may work on after their last reply, and may sleep between their steps. When the system settles, a deadlock therefore
 * looks like a short sleep. If the members' events show unfinished work, the run waits until the checkers can tell the two apart.
 */
export interface MemberWatch {
  observe(event: NewEvent, now: () => number): void;
  /**
   * Waits until the critical sections that are open now have ended, and until replicas have applied the same transfers. After an
   * incomplete snapshot, it waits for silence instead, because an empty channel need not be reported.
   * `limits.settle` bounds both the silence and the activity before it.
   */
  awaitOpenWork(run: Pick<RunContext, 'host' | 'scenario' | 'phase'>, then: () => void): void;
}

/** Returns the sets of members that apply the same transfers. After lost messages, one may catch up without reporting each transfer. */
function listReplicaSets({ spec, nodes, groups, conditions }: Header): (readonly string[])[] {
  if (conditions.loss) return [];
  if (groups !== undefined) return Object.values(groups).map((group) => group.nodes);
  return spec.members?.shards ? [] : [nodes];
}

/** Whether a replica lacks a transfer of another one. If no two share any, each reports only its own. */
function hasLaggingReplica(applied: readonly ReadonlySet<unknown>[]): boolean {
  const all = applied.reduce((union, own) => union.union(own), new Set<unknown>());
  return all.size < sum(applied.map(({ size }) => size)) && applied.some(({ size }) => size < all.size);
}

export function createMemberWatch(header: Header): MemberWatch {
  const { nodes } = header;
  const { mutualExclusion, snapshots, hashChain, postings } = header.spec;
  const postingKind = hashChain?.append ?? postings?.post;
  /** The IDs of the transfers that each member has reported. */
  const applied = new Map<string, Set<unknown>>();
  // The holder of a lease may renew it forever.
  const lock = mutualExclusion?.lease === undefined ? mutualExclusion : undefined;
  /** The sections that were requested or entered, but not left, by member and lock. */
  const open = new Map<string, { member: string }>();
  /** A lock that nobody has released may be meant to be kept, as by a leader. */
  let hasReleased = false;
  let hasLostMember = false;
  let recordedStates = 0;
  let lastEventAt = 0;

  function addLockEvent(member: string, event: { kind: string }): void {
    if (lock === undefined || ![lock.request, lock.enter, lock.leave].includes(event.kind)) return;
    const id = `${member} ${readNamedField(event, lock.key ?? '')}`;
    hasReleased ||= event.kind === lock.leave;
    if (event.kind === lock.leave) open.delete(id);
    else if (!open.has(id)) open.set(id, { member });
  }

  return {
    observe({ k, body }, now) {
      if (lock === undefined && snapshots?.record === undefined && postingKind === undefined) return;
      if (k !== 'member-event' && k !== 'member-loss' && k !== 'member-exit') return;
      const { member, event } = Object(parseExactJson(textOf(body) || '{}'));
      if (k !== 'member-event') {
        hasLostMember = true;
        for (const [id, section] of open) if (section.member === member) open.delete(id);
      } else if (event !== undefined) {
        lastEventAt = now();
        addLockEvent(member, event);
        if (event.kind === snapshots?.record) recordedStates++;
        if (event.kind === postingKind) applied.getOrInsertComputed(member, () => new Set()).add(event.tx);
      }
    },
    awaitOpenWork({ host, scenario: { limits }, phase }, then) {
      const awaited = hasReleased ? [...open] : [];
      const lacksState = !hasLostMember && recordedStates % nodes.length !== 0;
      const deadline = host.now() + limits.settle;
      const isLagging = () =>
        !hasLostMember &&
        listReplicaSets(header).some((members) =>
          hasLaggingReplica(members.flatMap((member) => applied.get(member) ?? [])),
        );
      const check = (): void => {
        const isOpen = lacksState || isLagging() || awaited.some(([id, section]) => open.get(id) === section);
        const isSilent = host.now() >= lastEventAt + limits.settle;
        if (!isOpen || isSilent || lastEventAt >= deadline) then();
        else host.schedule(host.now() + limits.quiet, () => phase() === 'settling' && check());
      };
      check();
    },
  };
}
