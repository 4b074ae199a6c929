import { startRaft } from '../../../../../src/banks/bank/raft.js';
import { openRaftStorage } from '../../../../../src/banks/bank/raft-storage.js';
import { ERROR_CODES } from '../../../../../src/history/error-codes.js';
import type { NodeContext } from '../../../../../src/hosts/node-api/program.js';
import { isRead } from '../blueprint.js';
import { type Command, type Outcome, repeatUntil, type StartService } from './service.js';
import { createStateMachine } from './state-machine.js';

const RETRY_MS = 200;

/** The data on the bank's Raft. With the longest timers, an election takes 10 to 20 s. */
export const startFailover: StartService = (host, system, balances) => {
  const factor = Math.min(Math.max(system.timerMs / 250, 1), 40);
  const node: NodeContext = { ...host, after: (ms, action) => host.after(ms * factor, action) };
  const machine = createStateMachine(system, balances);
  const raft = startRaft(node, openRaftStorage<Command>(node.disk), machine);
  const pending = new Map<string, (outcome: Outcome) => void>();

  function executeAsLeader(command: Command, respond: (outcome: Outcome) => void): void {
    if (isRead(command.kind)) raft.confirmRead(() => respond(machine(command)));
    else raft.propose(command, respond);
  }

  function finish(id: string, outcome: Outcome): void {
    pending.get(id)?.(outcome);
    pending.delete(id);
  }

  function attempt(command: Command): void {
    const leader = raft.leader();
    if (leader === node.id) executeAsLeader(command, (outcome) => finish(command.id, outcome));
    else if (leader !== undefined) node.send(leader, { type: 'forward', command });
  }

  return {
    execute(command, respond) {
      if (raft.leader() === undefined) return respond({ code: ERROR_CODES.temporarilyUnavailable.code });
      pending.set(command.id, respond);
      repeatUntil(
        node,
        RETRY_MS,
        () => !pending.has(command.id),
        () => attempt(command),
      );
    },
    handlers: {
      ...raft.handlers,
      forward({ src, body }) {
        const command = body.command as Command;
        if (raft.leader() === node.id)
          executeAsLeader(command, (outcome) => node.send(src, { type: 'outcome', id: command.id, outcome }));
      },
      outcome: ({ body }) => finish(body.id as string, body.outcome as Outcome),
    },
  };
};
