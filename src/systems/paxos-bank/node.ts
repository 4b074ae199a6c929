import { errorBody } from '../../node/errors.js';
import type { Body, Message } from '../../node/message.js';
import type { Handlers, NodeProgram } from '../../node/program.js';
import type { Command } from '../../replicated/accept-log.js';
import { createTransactions } from '../../replicated/two-phase-commit.js';
import { type Accounts, createAccounts, type Payment } from '../sharded/accounts.js';
import { createDirectory, createObjections, type ShardedConfig } from '../sharded/clusters.js';
import { finalAnswers } from '../sharded/final-answers.js';
import type { ReadMode } from './operations.js';

/** A coordinator asks for a vote so often, and aborts. */
const ATTEMPTS = 10;

/** A question of a client, which may have come by another node of the cluster. */
interface Question extends Message {
  by?: string;
}

/** A node of the bank: one replica of its cluster's accounts. */
export const program: NodeProgram<ShardedConfig> = (node, config) => {
  const clusters = Object.fromEntries(Object.entries(config.groups).map(([name, { nodes }]) => [name, nodes]));
  const clusterOf = createDirectory(config);
  const objections = createObjections(node.id, config);
  /** Clients to answer, by transaction: more than one question where a client asks again. */
  const waiting = new Map<string, Question[]>();
  /** Questions that were passed on to a leader, by client and number. */
  const forwarded = new Set<string>();
  /** Payments that others have passed on, likewise. The copy of one that was turned away for good must have no effect. */
  const taken = new Set<string>();
  /** Reads that wait until an item is held by nobody. */
  let readers: (() => void)[] = [];

  const accounts = createAccounts(node, config);
  const store: Accounts = {
    ...accounts,
    execute: (command) => tell(command, accounts.execute(command)),
    commit: (command, share) => tell(command, accounts.commit(command, share)),
    abort: (command) => tell(command, accounts.abort(command)),
    refuse: (command) => tell(command, accounts.refuse(command)),
  };
  const { heartbeatMs, patienceMs, checkpointEvery } = config;
  const { log, outcome, begin, handlers } = createTransactions(
    node,
    { clusters, heartbeatMs, patienceMs, checkpointEvery, resendMs: patienceMs, attempts: ATTEMPTS },
    store,
  );

  function tell({ tx }: Command, result: Body): Body {
    for (const question of waiting.get(tx) ?? []) answer(question, result);
    waiting.delete(tx);
    const due = readers;
    readers = [];
    for (const read of due) read();
    return result;
  }

  /** A question that came by another node is answered by that way, too. */
  function answer({ by, src, body }: Question, result: Body): void {
    if (by === undefined) node.reply({ src, dest: node.id, body }, result);
    else node.send(by, { type: 'ANSWER', to: src, answers: body.msg_id, answer: result });
  }

  /** Whoever does not lead passes a question on to whoever does. */
  function byLeader(serve: (question: Question) => void): (question: Question) => void {
    return (question) => {
      const { by, src, body } = question;
      if (log.serves) serve(question);
      else if (by === undefined && log.leader !== undefined && log.leader !== node.id) {
        forwarded.add(`${src} ${body.msg_id}`);
        node.send(log.leader, { type: 'FORWARD', from: src, question: body });
      } else answer(question, errorBody('temporarilyUnavailable', `nobody is known to lead the cluster of ${node.id}`));
    };
  }

  const transfer = byLeader((question) => {
    const { tx, from, to, amount } = question.body as Body & Payment;
    const known = outcome(tx)?.result;
    if (known !== undefined) return answer(question, known);
    const between = [clusterOf(from)!, clusterOf(to)!] as const;
    const clusters = between[0] === between[1] ? {} : { clusters: between };
    waiting.set(tx, [...(waiting.get(tx) ?? []), question]);
    if (begin({ tx, from, to, amount, ...clusters })) return;
    waiting.delete(tx);
    answer(question, errorBody('txnConflict', `another payment holds ${from} or ${to}`));
  });

  const readAtLeader = byLeader((question) => {
    const { account, read } = question.body as unknown as { account: string; read: ReadMode };
    if (read === 'leader') return tellBalance(question, account);
    const readWhenFree = (): void => {
      // What was prepared may have been committed by the other cluster, and its client told.
      if (accounts.held().some((one) => one.account === account)) readers.push(readWhenFree);
      else tellBalance(question, account);
    };
    log.confirm(readWhenFree);
  });

  function tellBalance(question: Question, account: string): void {
    const told = { type: 'balance_ok', result: 'read', account, ...accounts.read(account) };
    // What a node has told it knows in its next life.
    log.whenSafe(() => answer(question, told));
  }

  function ask(question: Question): void {
    const { type, account, read, since } = question.body as Body & { account: string; read: ReadMode; since?: number };
    const wrong =
      type === 'transfer'
        ? (objections.toPayment(question.body) ?? objections.toItem(question.body.from))
        : objections.toItem(account);
    if (wrong !== undefined) answer(question, errorBody('malformedRequest', wrong));
    else if (type === 'transfer') transfer(question);
    else if (read === 'eventual' || (read === 'own-writes' && accounts.read(account).version >= since!))
      tellBalance(question, account);
    else readAtLeader(question);
  }

  return {
    ...handlers,
    transfer: ask,
    balance: ask,
    FORWARD({ src, body }) {
      const { from, question } = body as Body & { from: string; question: Body };
      if (taken.has(`${from} ${question.msg_id}`)) return;
      if (question.type === 'transfer') taken.add(`${from} ${question.msg_id}`);
      ask({ src: from, dest: node.id, body: question, by: src });
    },
    ANSWER({ body }) {
      const { to, answers, answer } = body as Body & { to: string; answers: number; answer: Body };
      // It may come twice, or have been asked by an earlier life.
      if (forwarded.delete(`${to} ${answers}`))
        node.reply({ src: to, dest: node.id, body: { type: '', msg_id: answers } }, answer);
    },
    ...finalAnswers(node, accounts, outcome),
  } satisfies Handlers;
};
