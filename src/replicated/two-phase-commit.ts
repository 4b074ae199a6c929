import type { Body, Message } from '../node/message.js';
import type { Handlers, NodeContext } from '../node/program.js';
import type { Command } from './accept-log.js';
import { createParticipant, type Decision, type Outcome, type Participant, type Store } from './participant.js';
import type { LogOptions } from './replicated-log.js';

/** A transaction that changes items of two clusters. */
export interface Spanning extends Command {
  clusters: readonly [coordinator: string, participant: string];
}

export interface Transactions<Result> extends Pick<Participant<Result>, 'log' | 'outcome'> {
  /** Begins a transaction where this node serves, unless it is on its way; false: another one holds one of its items. */
  begin(command: Command | Spanning): boolean;
  handlers: Handlers;
}

export interface TransactionOptions extends Omit<LogOptions, 'members'> {
  /** All clusters, by name. */
  clusters: Readonly<Record<string, readonly string[]>>;
  /** Time until what is not answered is sent again, in ms. */
  resendMs: number;
  /** So often a coordinator asks for a vote before it aborts. */
  attempts: number;
}

/**
 * Two-phase commit between clusters, of which the first coordinates. Whoever leads a cluster speaks for it. A participant
 * that has prepared tells so until it hears the decision, which is also how it asks for one.
 */
export function createTransactions<Result>(
  node: NodeContext,
  options: TransactionOptions,
  store: Store<Result>,
): Transactions<Result> {
  const { clusters, resendMs, attempts } = options;
  const clusterOf = (id: string) => Object.keys(clusters).find((name) => clusters[name]!.includes(id))!;
  const own = clusterOf(node.id);
  /** Who spoke last for each other cluster. */
  const speakers = new Map(Object.entries(clusters).map(([name, members]) => [name, members[0]!]));
  /** How often the timer has found a transaction open. */
  const waited = new Map<string, number>();
  /** Decisions that the participant has not acknowledged. */
  const unacknowledged = new Map<string, { type: string; command: Spanning; isOld: boolean }>();
  let isWaiting = false;

  const coordinates = ({ clusters: [coordinator] }: Spanning) => coordinator === own;
  const otherOf = ({ clusters }: Spanning) => clusters.find((name) => name !== own)!;

  const participant = createParticipant(node, { ...options, members: clusters[own]! }, store, {
    serves() {
      waited.clear();
      // What was left open has waited long enough.
      for (const { tx } of log.open.values()) waited.set(tx, 1);
      unacknowledged.clear();
    },
    prepared(command, share) {
      wait();
      if (!coordinates(command as Spanning)) say('2PC-PREPARED', command as Spanning, share);
    },
    decided(command, decision) {
      isDecided(command as Spanning, decision);
    },
    refused(command) {
      if ('clusters' in command && !coordinates(command as Spanning)) say('2PC-ABORT', command as Spanning);
    },
  });
  const { log, outcome, decide, refuse } = participant;

  function say(type: string, command: Spanning, share?: unknown): void {
    node.send(speakers.get(otherOf(command))!, { type, command: asAsked(command), share });
  }

  /** The speaker may have changed: whoever leads now is among them all. */
  function sayAgain(type: string, command: Spanning, share?: unknown): void {
    for (const member of clusters[otherOf(command)]!) node.send(member, { type, command: asAsked(command), share });
  }

  function isDecided(command: Spanning, decision: Decision): void {
    waited.delete(command.tx);
    if (!coordinates(command)) return say('2PC-ACK', command);
    const type = decision === 'commit' ? '2PC-COMMIT' : '2PC-ABORT';
    unacknowledged.set(command.tx, { type, command, isOld: false });
    say(type, command);
    wait();
  }

  /** One timer for all, which runs as long as anything is open or unacknowledged. */
  function wait(): void {
    if (isWaiting) return;
    isWaiting = true;
    node.after(resendMs, () => {
      isWaiting = false;
      if (!log.serves) return;
      for (const command of log.open.values()) askAgain(command as Spanning);
      for (const one of unacknowledged.values()) {
        if (one.isOld) sayAgain(one.type, one.command);
        one.isOld = true;
      }
      if (log.open.size > 0 || unacknowledged.size > 0) wait();
    });
  }

  function askAgain(command: Spanning): void {
    const times = waited.get(command.tx) ?? 0;
    waited.set(command.tx, times + 1);
    if (times === 0) return;
    if (!coordinates(command)) sayAgain('2PC-PREPARED', command, outcome(command.tx)!.share);
    else if (times > attempts) decide(command, { decision: 'abort' });
    else sayAgain('2PC-PREPARE', command);
  }

  /** Only who serves speaks for the cluster, and hears for it. */
  function fromOther(hear: (command: Spanning, state: Outcome<Result>['state'] | undefined, share: unknown) => void) {
    return ({ src, body }: Message): void => {
      speakers.set(clusterOf(src), src);
      if (!log.serves) return;
      const { command, share } = body as Body & { command: Spanning; share?: unknown };
      hear(command, outcome(command.tx)?.state, share);
    };
  }

  const handlers: Handlers = {
    '2PC-PREPARE': fromOther((command, state) => {
      if (state === 'abort') say('2PC-ABORT', command);
      else if (state !== undefined) say('2PC-PREPARED', command, outcome(command.tx)!.share);
      else if (!begin(command)) refuse(command);
    }),
    '2PC-PREPARED': fromOther((command, state, share) => {
      if (state === 'commit') say('2PC-COMMIT', command);
      else if (state === 'abort') say('2PC-ABORT', command);
      else decide(command, { decision: 'commit', share });
    }),
    '2PC-COMMIT': fromOther((command, state) => {
      if (state === 'prepared') decide(command, { decision: 'commit' });
      else if (state === 'commit') say('2PC-ACK', command);
    }),
    '2PC-ABORT': fromOther((command, state) => {
      if (state === 'abort') say('2PC-ACK', command);
      else decide(command, { decision: 'abort' });
    }),
    '2PC-ACK': fromOther(({ tx }) => void unacknowledged.delete(tx)),
  };

  function begin(command: Command | Spanning): boolean {
    const isSpanning = 'clusters' in command;
    const beginning = participant.begin(command, isSpanning);
    if (beginning === 'begun' && isSpanning && coordinates(command as Spanning))
      say('2PC-PREPARE', command as Spanning);
    return beginning !== 'held';
  }

  return { log, outcome, begin, handlers: { ...log.handlers, ...handlers } };
}

/** A transaction without what one cluster's log says of it. */
function asAsked({ prepares: _prepares, never: _never, on: _on, ...command }: Spanning): Command {
  return command;
}
