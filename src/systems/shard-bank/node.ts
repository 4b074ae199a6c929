import { errorBody } from '../../node/errors.js';
import type { Body, Message } from '../../node/message.js';
import type { Handlers, NodeProgram } from '../../node/program.js';
import { createParticipant, type Decision, type Outcome } from '../../replicated/participant.js';
import { createAccounts, type Payment } from '../sharded/accounts.js';
import { createDirectory, createObjections, type ShardedConfig } from '../sharded/clusters.js';
import { finalAnswers } from '../sharded/final-answers.js';

/** A question about a payment, of its client or of another cluster. */
interface Question extends Message {
  body: Body & Payment;
}

/**
 * A node of the bank: one replica of its cluster's accounts, and a contact server for whoever asks it. It comes to lead its
 * cluster for what it is asked. Payments between clusters are coordinated by their clients.
 */
export const program: NodeProgram<ShardedConfig> = (node, config) => {
  const { groups, heartbeatMs, patienceMs, checkpointEvery } = config;
  const clusterOf = createDirectory(config);
  const objections = createObjections(node.id, config);
  const nodes = Object.values(groups).flatMap((group) => group.nodes);
  const members = Object.values(groups).find((group) => group.nodes.includes(node.id))!.nodes;
  /** Questions to answer when something has come of their payments. */
  const waiting = new Map<string, Question[]>();
  /** What is to be done when this node leads. */
  let unserved: (() => void)[] = [];
  let isStanding = false;
  /** Payments that the timer has found in doubt before. */
  let doubted = new Set<string>();
  let isWaiting = false;

  const accounts = createAccounts(node, config);
  const { log, outcome, begin, decide, refuse } = createParticipant(
    node,
    { members, heartbeatMs, patienceMs, checkpointEvery, yields: true },
    {
      ...accounts,
      execute: (command) => tell(command.tx, { state: 'commit', result: accounts.execute(command) }).result!,
      prepare: (command) => tell(command.tx, { state: 'prepared', share: accounts.prepare(command) }).share,
      commit: (command) => tell(command.tx, { state: 'commit', result: accounts.commit(command, undefined) }).result!,
      abort: (command) => tell(command.tx, { state: 'abort', result: accounts.abort(command) }).result!,
      refuse: (command) => tell(command.tx, { state: 'abort', result: accounts.refuse(command) }).result!,
    },
    {
      serves() {
        const due = unserved;
        unserved = [];
        // What one of them does may end this node's lead.
        for (const serve of due) lead(serve);
      },
      prepared: wait,
    },
  );

  function tell(tx: string, news: Outcome<Body>): Outcome<Body> {
    const open = (waiting.get(tx) ?? []).filter((question) => !answer(question, news));
    if (open.length > 0) waiting.set(tx, open);
    else waiting.delete(tx);
    return news;
  }

  /** Answers a question as things stand; false: it has to wait until the payment is decided. */
  function answer(question: Question, { state, result, share }: Outcome<Body>): boolean {
    const { type, tx } = question.body;
    const isVote = type === '2PC-PREPARE';
    if (state === 'prepared' && !isVote) return false;
    if (type === 'transfer' || (isVote && result?.type === 'error')) node.reply(question, result!);
    else if (isVote && state === 'abort') node.reply(question, { ...result!, type: '2PC-REFUSED' });
    else if (isVote) node.reply(question, { type: '2PC-PREPARED', tx, leg: share ?? (result!.legs as unknown[])[0] });
    else if ((type === '2PC-COMMIT') === (state === 'commit')) node.reply(question, { type: '2PC-ACK', tx });
    else node.reply(question, errorBody('preconditionFailed', `payment ${tx} has come to a ${state}`));
    return true;
  }

  /** Does something as the leader of the cluster, which this node becomes where it is not. */
  function lead(serve: () => void): void {
    if (log.serves) return serve();
    unserved.push(serve);
    log.stand();
    standAgain();
  }

  /** Another contact server may have been quicker. What this one was asked is not forgotten. */
  function standAgain(): void {
    if (isStanding) return;
    isStanding = true;
    node.after(patienceMs * (1 + node.random()), () => {
      isStanding = false;
      if (unserved.length === 0) return;
      log.stand();
      standAgain();
    });
  }

  function ask(question: Question): void {
    const { type, tx, from, to } = question.body;
    const isShare = clusterOf(String(from)) !== clusterOf(String(to));
    const wrong = objections.toPayment(question.body) ?? objections.toItem(isOwn(from) ? from : to);
    if (wrong !== undefined) return node.reply(question, errorBody('malformedRequest', wrong));
    if (isShare && type === 'transfer')
      return node.reply(question, errorBody('malformedRequest', 'its client coordinates a payment between clusters'));
    const payment = paymentIn(question.body);
    lead(() => {
      const known = outcome(tx);
      if (known !== undefined && answer(question, known)) return;
      waiting.set(tx, [...(waiting.get(tx) ?? []), question]);
      if (type === '2PC-COMMIT') insist(payment, 'commit');
      else if (type === '2PC-ABORT') insist(payment, 'abort');
      // Whoever finds an item held gives way, for good.
      else if (begin(payment, isShare) === 'held') refuse(payment);
    });
  }

  /**
   * Who was told a decision sees to it that the cluster agrees on it: its client may have fallen, and tells nobody else. That
   * the payment is not known here proves nothing, for this node may have been replaced as leader without knowing it.
   */
  function insist(payment: Payment, decision: Decision): void {
    decide(payment, { decision });
    node.after(patienceMs, () => {
      const { state = 'prepared' } = outcome(payment.tx) ?? {};
      if (state === 'prepared') lead(() => insist(payment, decision));
    });
  }

  const isOwn = (item: string) => objections.toItem(item) === undefined;

  /** Cooperative termination: a client that has fallen decides nothing any more, but the other cluster may know what it had decided. */
  function wait(): void {
    if (isWaiting) return;
    isWaiting = true;
    node.after(patienceMs / 2, () => {
      isWaiting = false;
      if (!log.serves) return;
      const open = [...log.open.values()] as Payment[];
      for (const payment of open.filter(({ tx }) => doubted.has(tx)))
        for (const other of groups[clusterOf(isOwn(payment.from) ? payment.to : payment.from)!]!.nodes)
          node.send(other, { type: '2PC-ASK', ...paymentIn(payment) });
      doubted = new Set(open.map(({ tx }) => tx));
      if (open.length > 0) wait();
    });
  }

  /** What another cluster has heard of a decision. */
  function hear({ body }: Question): void {
    if (outcome(body.tx)?.state !== 'prepared' || !log.serves) return;
    decide(paymentIn(body), { decision: body.type === '2PC-COMMIT' ? 'commit' : 'abort' });
  }

  const decision = (message: Message) => (nodes.includes(message.src) ? hear : ask)(message as Question);

  return {
    ...log.handlers,
    transfer: (message) => ask(message as Question),
    '2PC-PREPARE': (message) => ask(message as Question),
    '2PC-COMMIT': decision,
    '2PC-ABORT': decision,
    '2PC-ASK'({ src, body }) {
      if (!log.serves) return;
      const payment = paymentIn(body as Question['body']);
      const state = outcome(payment.tx)?.state;
      if (state === 'commit' || state === 'abort') node.send(src, { type: `2PC-${state.toUpperCase()}`, ...payment });
      // Who was never asked to prepare it sees to it that it never will. Who has prepared it is in doubt, too.
      else if (state === undefined && !log.isOnItsWay(payment.tx)) refuse(payment);
    },
    balance(message) {
      const { account, read } = message.body as Body & { account: string; read: 'latest' | 'copy' };
      const wrong = objections.toItem(account);
      if (wrong !== undefined) return node.reply(message, errorBody('malformedRequest', wrong));
      const tellBalance = (): void => {
        const told = { type: 'balance_ok', result: 'read', account, ...accounts.read(account) };
        // What a node has told it knows in its next life.
        log.whenSafe(() => node.reply(message, told));
      };
      if (read === 'copy') return tellBalance();
      lead(() =>
        log.confirm(() => {
          // What is held may have been committed by the other cluster, and its client told.
          if (!accounts.held().some((one) => one.account === account)) return tellBalance();
          node.reply(message, errorBody('txnConflict', `a payment holds ${account}`));
        }),
      );
    },
    ...finalAnswers(node, accounts, outcome),
  } satisfies Handlers;
};

/** A payment as its messages tell it, without what else stands in them, or in the log. */
function paymentIn({ tx, from, to, amount }: Payment): Payment {
  return { tx, from, to, amount };
}
