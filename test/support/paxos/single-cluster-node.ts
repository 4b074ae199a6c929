import type { Body, Message } from '../../../src/runtime/node-api/message.js';
import type { ReplicatedStateMachine } from '../../../src/systems/paxos/executor.js';
import {
  createReplicatedLog,
  type ReplicatedLog,
  type ReplicatedLogOptions,
} from '../../../src/systems/paxos/replicated-log.js';
import type { TrialProgram } from './simulated-network.js';

/**
 * `places` is the transaction's index in the list of each of its items. `decided` is set if it went through a decision.
 */
export interface WriteResult {
  places: Record<string, number>;
  decided?: 'commit' | 'abort';
}

/** A client's request to append a transaction to the lists of some items. */
export interface WriteRequest {
  tx: string;
  items: string[];
  prepares?: true;
}

export const TRIAL_LOG_OPTIONS = { heartbeatMs: 10, patienceMs: 40, checkpointEvery: 4 };

/**
 * A test node for the replicated log. It keeps a list of transactions for each item. The leader decides each prepared
 * transaction at random, so two leaders may propose different decisions.
 */
export const singleClusterNode = createListProgram({});

/** A variant that becomes the leader when it receives a request, instead of redirecting the client. */
export const contactServerNode = createListProgram({ preemptive: true });

function createListProgram(electionOptions: Pick<ReplicatedLogOptions, 'preemptive'>): TrialProgram {
  return (node, { clusters }) => {
    const members = Object.values(clusters)[0]!;
    const lists = new Map<string, string[]>();
    const waiting = new Map<string, Message[]>();
    let log: ReplicatedLog | undefined;
    const machine: ReplicatedStateMachine<WriteResult> = {
      execute(command, number) {
        if (String(command.expects) !== String(lengths(Object.keys(command.on!))))
          node.record('surprise', { what: `${command.tx} expected ${command.expects}` });
        const places = Object.fromEntries(Object.keys(command.on!).map((item) => [item, append(item, command.tx)]));
        if (!command.prepares) reply(command.tx, { places });
        else if (log?.isServing) decide(number, command.tx);
        return { places };
      },
      decide({ tx, on }, { decision }) {
        const places = Object.fromEntries(Object.keys(on!).map((item) => [item, append(item, `${tx} ${decision}`)]));
        const outcome: WriteResult = { places, decided: decision as 'commit' | 'abort' };
        reply(tx, outcome);
        return outcome;
      },
      save: () => [...lists],
      load(saved) {
        const restored = new Map(saved as [string, string[]][]);
        for (const [item, list] of lists)
          if ((restored.get(item)?.length ?? 0) < list.length)
            node.record('surprise', { what: `a checkpoint rolled back ${item}` });
        lists.clear();
        for (const [item, list] of saved as [string, string[]][]) lists.set(item, [...list]);
      },
    };

    const lengths = (items: readonly string[]) => items.map((item) => lists.get(item)?.length ?? 0);

    function append(item: string, tx: string): number {
      if (!lists.has(item)) lists.set(item, []);
      return lists.get(item)!.push(tx) - 1;
    }

    function reply(tx: string, outcome: WriteResult): void {
      for (const message of waiting.get(tx) ?? []) node.reply(message, { type: 'write_ok', tx, ...outcome });
      waiting.delete(tx);
    }

    function decide(number: number, tx: string): void {
      log?.decide(number, { tx, decision: node.random() < 0.5 ? 'commit' : 'abort' });
    }

    /** Requests that arrived while this node was not serving. */
    let deferred: Message[] = [];
    const onServing = () => {
      for (const [number, { tx }] of log!.open) decide(number, tx);
      const pending = deferred;
      deferred = [];
      for (const message of pending) write(message);
    };
    log = createReplicatedLog(node, { members, ...TRIAL_LOG_OPTIONS, ...electionOptions }, machine, { onServing });
    const { handlers, propose, result } = log;

    function write(message: Message): void {
      const { tx, items, prepares } = message.body as Body & WriteRequest;
      const known = result(tx) as WriteResult | undefined;
      if (!log!.isServing && electionOptions.preemptive) {
        deferred.push(message);
        log!.campaign();
      } else if (!log!.isServing) node.reply(message, { type: 'elsewhere', leader: log!.leader });
      else if (known !== undefined && !(prepares && known.decided === undefined))
        node.reply(message, { type: 'write_ok', tx, ...known });
      else if (propose({ tx, expects: lengths(items), ...(prepares && { prepares }) }, items))
        waiting.set(tx, [...(waiting.get(tx) ?? []), message]);
      else node.reply(message, { type: 'locked' });
    }

    return {
      ...handlers,
      write,
      dump: (message) => node.reply(message, { type: 'dump_ok', state: [...lists].sort(), locks: log!.open.size }),
    };
  };
}
