import type { History } from '../src/history/history.js';
import { whyBehind } from './causes/behind.js';
import { loggedBy, onceOnLeader } from './causes/logged.js';
import { whyStuck } from './causes/stuck.js';
import { answersOf, isTurnedAway, resultsOf } from './evidence/answers.js';
import { concerns } from './evidence/concerned.js';
import { finalPhase, type OutcomeAnswer } from './evidence/final-phase.js';
import { grouped, isNew, kept } from './evidence/kept.js';
import { reportingNodes } from './evidence/left-out.js';
import { isAlive, livingNodes, nameOf, nodeAt, runCourse } from './evidence/lives.js';
import { operationsOf } from './evidence/operations.js';
import { changeOf, deniedAt, type Order, ordersOf, spellOrder, spellTerms } from './evidence/orders.js';
import { entryOf, type Posting, postingsOf } from './evidence/postings.js';
import { rowsOf, txAt } from './evidence/rows.js';
import { type Checker, type Findings, liveness, safety } from './verdict/checker.js';
import { createFindings, type FindingsBuilder, step, unsupported, withCause } from './verdict/findings.js';
import { whyNotFinal } from './verdict/preconditions.js';
import type { Step } from './verdict/verdict.js';

/**
 * Whatever a client was told is done is done once wherever its accounts are held, and nothing else: in ledgers, in sets of
 * writes, in copies of accounts. O(operations x nodes + postings).
 */
export const exactlyOnce: Checker = {
  name: 'exactly-once',
  says: 'a transfer is in the ledger once if its client was told so, never if it was refused, and never uninvited',
  rules: {
    ...safety({
      lost: 'a transfer that the client was told is done is in the ledger of the node that said so',
      twice: 'no transfer is in a ledger twice',
      ghost: 'a transfer that was refused or failed is in no ledger',
      uninvited: 'every transfer in a ledger was asked for by a client, in these very terms',
      identity: 'a write has one name, and no two writes bear the same',
      outcome: 'what nodes say at the end about a transfer agrees with the ledger and among them',
    }),
    ...liveness({ everywhere: 'at rest, a transfer that is done is in the ledger of every living node' }),
  },
  needs: { decided: 'a transfer whose client was told how it ended' },
  check,
};

function check(history: History): Findings {
  const { spec } = history.header;
  const { writeSets, postings, hashChain } = spec;
  if (writeSets === undefined && postings === undefined && hashChain === undefined) {
    const why = `the spec of ${spec.name} does not say which of its events put a transfer in a ledger`;
    return unsupported(exactlyOnce, why);
  }
  const findings = createFindings(history);
  const held = readHeld(findings);
  if (writeSets !== undefined) judgeNames(findings);
  const counts = { decided: 0, applied: 0, refused: 0, failed: 0, undecided: 0, answers: 0 };
  for (const order of ordersOf(history).values()) {
    const end = order.applied !== undefined ? 'applied' : order.refused !== undefined ? 'refused' : 'failed';
    counts[end === 'failed' && deniedAt(order) === undefined ? 'undecided' : end]++;
    judgeOrder(findings, held, order);
  }
  counts.decided = counts.applied + counts.refused + counts.failed;
  counts.answers = finalPhase(history).outcomes.length;
  judgeTurnedAway(findings, held);
  judgeDenials(findings, held);
  judgeOutcomes(findings, held);
  const byReports = ['lost', 'twice', 'ghost', 'uninvited', ...(writeSets === undefined ? [] : ['identity'])];
  const silence = counts.decided === 0 ? undefined : whySilent(history, counts.applied > 0);
  if (silence !== undefined) findings.unjudged([...byReports, 'everywhere'], ...silence);
  judgeEverywhere(findings, held);
  const { malformed } = postingsOf(history);
  const why = `event ${malformed} does not have the fields of ${hashChain === undefined ? 'an applied write' : 'a block'}`;
  if (malformed >= 0) findings.unjudged(byReports, 'unsupported', why);
  return findings.done(counts);
}

/** Why what nodes report does not say what they hold, if so. Where nothing was done, there is nothing that they could report. */
function whySilent(history: History, isDone: boolean): ['unsupported' | 'vacuous', string] | undefined {
  const { all, reporting, malformed } = postingsOf(history);
  if (!isDone && all.length === 0 && malformed < 0 && reportingNodes(history).size > 0)
    return ['vacuous', 'no client was told that a transfer was done, and no node reports one'];
  const silent = history.header.nodes.filter((node) => !reporting.has(node) && !isIdle(history, node));
  return silent.length === 0 ? undefined : ['unsupported', `no event tells what ${silent.join(', ')} carried out`];
}

/** Whether nothing has happened to any account of a node, nor should have: it had nothing to report. */
function isIdle(history: History, node: string): boolean {
  const dump = finalPhase(history).dumps.find((each) => each.node === node);
  const isUntouched = dump?.whole === true && [...dump.accounts.values()].every(({ version }) => version === 0);
  return (
    isUntouched && ![...ordersOf(history).values()].some((o) => o.applied !== undefined && concerns(history, o, node))
  );
}

/**
 * By node and transaction: the first report that the node has carried it out, with the process of the last; and of each
 * account the posting that counts.
 */
type Held = ReadonlyMap<string, Map<string, { row: number; process: number; parts: Posting[] }>>;

/** Reads what each node has carried out; tells what it did twice, and what nobody had asked for in these terms. */
function readHeld(findings: FindingsBuilder): Held {
  const { history, told } = findings;
  const held: Held = new Map(history.header.nodes.map((node) => [node, new Map()]));
  const orders = ordersOf(history);
  for (const posting of postingsOf(history).all) {
    const { node, tx, account, change, row, process } = posting;
    const order = orders.get(tx);
    const known = kept(held.get(node)!, tx, () => ({ row, process, parts: [posting] }));
    known.process = process;
    const place = known.parts.findIndex((part) => part.account === account);
    const before = place < 0 ? posting : known.parts[place];
    // A later life may learn the same again.
    const isAgain = before !== posting && (before.process === process || entryOf(before) !== entryOf(posting));
    if (!isAgain) known.parts[place < 0 ? known.parts.length : place] = posting;
    else if (isNew(told, `twice ${tx}`))
      findings.tell('twice', () =>
        withCause(
          onceOnLeader(history, posting),
          `${nameOf(history, process)} applied ${order === undefined ? tx : spellTerms(order)} twice: events ${before.row} and ${row}`,
          step(`applied as ${spellEntry(before)}`, before.row),
          step(`applied again as ${spellEntry(posting)}`, row),
        ),
      );
    const why = whyUninvited(posting, order);
    if (why === undefined || !isNew(told, `uninvited ${tx}`)) continue;
    findings.tell('uninvited', () => {
      const asked = order?.row ?? invokeOf(history, tx);
      const but = order === undefined && asked >= 0 ? 'its client had named no "amount"' : why;
      return [
        `${nameOf(history, process)} changed ${account} by ${change} for ${tx}, but ${but}`,
        step('what the client asked for', asked),
        step(`${node} applied a change of ${change}`, row),
      ];
    });
  }
  return held;
}

/** Row at which a client first asked for anything under this name, or -1. */
function invokeOf(history: History, tx: string): number {
  const { invoke, isHarness } = operationsOf(history);
  return invoke.find((row, operation) => !isHarness(operation) && txAt(history, row) === tx) ?? -1;
}

function spellEntry({ by, seq, account, version, balance }: Posting): string {
  const name =
    by !== '' ? `write ${by} ${seq}` : Number.isNaN(seq) ? `version ${version} of ${account}` : `block ${seq}`;
  return Number.isNaN(balance) ? name : `${name}: the balance is ${balance}`;
}

/** What is wrong with a change as it was made, compared with what its client had asked for; undefined: nothing. */
function whyUninvited({ row, change, account }: Posting, order: Order | undefined): string | undefined {
  if (order === undefined) return 'no client ever asked for it';
  if (order.row > row) return `its client asked for ${spellTerms(order)} only later`;
  const due = order.account === '' ? order.change : changeOf(order, account);
  if (due === change || (due === undefined && Math.abs(change) === order.amount)) return undefined;
  const where = order.to === '' && order.account !== '' ? ` in ${order.account}` : '';
  return `its client had asked for ${spellTerms(order)}${where}`;
}

/** One write has one name and one name has one write, whoever speaks of them. */
function judgeNames({ history, told, tell }: FindingsBuilder): void {
  const known = new Map<string, { is: string; row: number }>();
  const bind = (one: string, is: string, row: number) => {
    const before = kept(known, one, () => ({ is, row }));
    if (before.is === is || !isNew(told, `identity ${one}`)) return;
    tell('identity', () => [
      `${one} is both ${before.is} and ${is}`,
      step(`here it is ${before.is}`, before.row),
      step(`here it is ${is}`, row),
    ]);
  };
  const bindBoth = (name: string, tx: string, row: number) => {
    bind(`write ${name}`, tx, row);
    bind(tx, `write ${name}`, row);
  };
  for (const posting of postingsOf(history).all) bindBoth(entryOf(posting), posting.tx, posting.row);
  for (const { tx, write, applied } of ordersOf(history).values())
    if (Array.isArray(write)) bindBoth(write.join(' '), tx, applied!);
}

/** What a client was told, against what nodes hold of it. */
function judgeOrder(findings: FindingsBuilder, held: Held, order: Order): void {
  const { history } = findings;
  const { tx, applied, refused, row } = order;
  const denied = deniedAt(order);
  if (applied !== undefined) return judgeDone(findings, held, order, applied);
  const [node, known] = [...held].find(([, transactions]) => transactions.has(tx)) ?? [];
  if (denied === undefined || node === undefined) return;
  const said = denied === refused ? 'had been refused' : 'had failed';
  const why = history.why(denied);
  findings.tell('ghost', () =>
    withCause(
      loggedBy(history, tx, { node, row: denied }),
      `a client was told that ${spellOrder(order)} ${said}, but ${node} has applied it`,
      step('the client asked', row),
      step(`and was told that it ${said}${why === '' ? '' : `: ${why}`}`, denied),
      step(`${node} applied it`, known!.get(tx)!.row),
    ),
  );
}

/** Whoever says that it is done has done it. Where there are groups, nobody says who that was: at rest, some node has. */
function judgeDone({ history, tell }: FindingsBuilder, held: Held, order: Order, applied: number): void {
  const { groups, nodes } = history.header;
  const by = groups === undefined ? applied : runCourse(history).settled;
  const concerned = groups === undefined ? [order.appliedAt] : nodes.filter((node) => concerns(history, order, node));
  if (!concerned.every((node) => postingsOf(history).reporting.has(node))) return;
  if (groups !== undefined && whyNotFinal(history) !== undefined) return;
  const reports = (groups === undefined ? concerned : nodes).map(
    (node) => held.get(node)?.get(order.tx)?.row ?? Infinity,
  );
  const first = Math.min(...reports);
  if (first < by) return;
  const who = groups === undefined ? `${order.appliedAt} had not` : 'at the end no node has';
  tell('lost', () =>
    withCause(
      whyStuck(history, order.tx),
      `a client was told that ${spellOrder(order)} was done, but ${who} applied it`,
      step('the client asked', order.row),
      step('and was told that it was applied', applied),
      first === Infinity ? step('it never was') : step('it was applied only later', first),
    ),
  );
}

/**
 * A definite error speaks for its request, also where the client asks again: whatever is carried out follows from a request that
 * was not turned away. Where the network repeats messages, a copy may have done what the first one was refused.
 */
function judgeTurnedAway({ history, tell }: FindingsBuilder, held: Held): void {
  const errors = answersOf(history).filter((answer) => isTurnedAway(history, answer));
  if (errors.length === 0 || history.header.conditions.duplication) return;
  const errorTo = new Map(errors.map(({ request, row }) => [request, row]));
  const isRequest = (row: number) => history.tx[row] >= 0 && history.processes[history.process[row]].role === 'client';
  for (const [key, requests] of grouped(rowsOf(history, 'relay', 'send').filter(isRequest), (row) => history.tx[row])) {
    const order = errorTo.has(requests[0]) ? ordersOf(history).get(history.txName(key)) : undefined;
    // What has failed for good is told by its order.
    if (order === undefined || (order.applied === undefined && deniedAt(order) !== undefined)) continue;
    const done = Math.min(...Array.from(held.values(), (known) => known.get(order.tx)?.row ?? Infinity));
    const before = requests.filter((row) => row < done);
    if (done === Infinity || before.length === 0 || !before.every((row) => errorTo.has(row))) continue;
    const error = errorTo.get(before.at(-1)!)!;
    tell('ghost', () => [
      `${nodeAt(history, done)} applied ${spellOrder(order)}, although all requests for it until then were answered by errors that promise no effect, the last by error ${history.body(error).code} of ${nodeAt(history, error)}`,
      step('the client asked', before.at(-1)),
      step('and was told that this has no effect', error),
      step(`${nodeAt(history, done)} applied it`, done),
    ]);
  }
}

/** Asked again for what it has carried out, a node answers as before. */
function judgeDenials({ history, told, tell }: FindingsBuilder, held: Held): void {
  const { asked, invoke } = operationsOf(history);
  for (const { operation, row, node, result } of resultsOf(history)) {
    const order = result.result === 'refused' ? ordersOf(history).get(String(asked(operation).tx)) : undefined;
    // What is refused and done nowhere else is told by its order.
    if (order?.applied === undefined) continue;
    // Where there are groups, nobody says which node it was that answered: what a client was told there binds them all.
    const isGrouped = history.header.groups !== undefined;
    const known = isGrouped ? { row: order.applied, process: -1 } : held.get(node)?.get(order.tx);
    if (known === undefined || known.row > invoke[operation]) continue;
    // A later life may have to learn it again.
    const isKept = isGrouped || (history.processes[known.process].life === 1 && isAlive(history, known.process, row));
    if (!isKept || !isNew(told, `denied ${order.tx}`)) continue;
    const why = isGrouped ? 'its client had been told that it was done' : `${node} has applied it`;
    tell('ghost', () => [
      `asked again, ${node || 'a node'} refused ${spellOrder(order)}, but ${why}`,
      step(why, known.row),
      step('a client asked again', invoke[operation]),
      step('and was told that it had been refused', row),
    ]);
  }
}

/** What nodes say at the end about a transaction agrees with what is held, and among them. */
function judgeOutcomes({ history, told, tell }: FindingsBuilder, held: Held): void {
  const first = new Map<string, OutcomeAnswer>();
  for (const answer of finalPhase(history).outcomes) {
    const { tx, node, outcome, row } = answer;
    if (outcome === 'unknown') continue;
    const other = kept(first, tx, () => answer);
    const disagreement = other.outcome === outcome ? undefined : step(`${other.node} says the contrary`, other.row);
    const contradiction = contradictionTo(history, answer, held) ?? disagreement;
    if (contradiction === undefined || !isNew(told, `outcome ${tx}`)) continue;
    tell('outcome', () => [
      `at the end ${node} says that ${tx} was ${outcome === 'applied' ? 'done' : 'never done'}, but ${contradiction.why}`,
      contradiction,
      step(`${node} answers "${outcome}"`, row),
    ]);
  }
}

/** What speaks against an answer, if anything. */
function contradictionTo(history: History, { tx, node, outcome }: OutcomeAnswer, held: Held): Step | undefined {
  const order = ordersOf(history).get(tx);
  if (outcome === 'applied') {
    if (order?.refused !== undefined && order.applied === undefined)
      return step('its client was told that it was refused', order.refused);
    const owesIt = postingsOf(history).reporting.has(node) && (order === undefined || concerns(history, order, node));
    return owesIt && !held.get(node)?.has(tx) ? step(`${node} never applied it`) : undefined;
  }
  if (order?.applied !== undefined) return step('its client was told that it was done', order.applied);
  const report = [...held.values()].find((known) => known.has(tx))?.get(tx);
  return report && step(`${nameOf(history, report.process)} has applied it`, report.row);
}

/** At rest every living node that holds an account has what clients were told is done with it. */
function judgeEverywhere(findings: FindingsBuilder, held: Held): void {
  const { history } = findings;
  const reason = whyNotFinal(history);
  if (reason !== undefined) return findings.unjudged('everywhere', ...reason);
  // What nobody holds is lost, which is told once.
  const somewhere = new Set([...held.values()].flatMap((known) => [...known.keys()]));
  const done = [...ordersOf(history).values()].filter(({ applied, tx }) => applied !== undefined && somewhere.has(tx));
  for (const node of livingNodes(history)) {
    if (!postingsOf(history).reporting.has(node)) continue;
    const [first, ...others] = done.filter((order) => !held.get(node)?.has(order.tx) && concerns(history, order, node));
    if (first === undefined) continue;
    const more = others.length === 0 ? '' : ` and ${others.length} more`;
    findings.tell('everywhere', () =>
      withCause(
        whyBehind(history, node, first.tx),
        `${node} ended without ${spellOrder(first)}${more}, although clients had been told "applied"`,
        step('the client was told that it was done', first.applied),
        step(`the system came to rest, and ${node} never applied it`, runCourse(history).settled),
      ),
    );
  }
}
