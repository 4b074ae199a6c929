import type { History } from '../../src/history/history.js';
import { finalPhase } from '../evidence/final-phase.js';
import { firstAbove } from '../evidence/numbers.js';
import { toldSet, withSingle, writeOf } from '../evidence/told-set.js';
import type { Findings } from '../verdict/checker.js';
import { step } from '../verdict/findings.js';
import { type Claim, type Due, firstMissing, followSessions, highest, type Session } from './due.js';
import { lastShown, type SessionLog, type State, type Step, sessionLog, type Write } from './log.js';
import { clientOf, createSessionFindings, nodeOf, spellAsked, spellTold, spellWrite } from './tell.js';

export const ORDER = 'order';
export const ELSEWHERE = 'elsewhere';

/**
 * Judges what every state must hold along with a session's write: at the node that accepts it (`order`), and wherever
 * anybody is told of a state that contains it (`elsewhere`).
 */
export function checkWrites(history: History, claim: Claim): Findings {
  const log = sessionLog(history);
  const { end } = log.operations;
  const findings = createSessionFindings(log);
  const judge = createStateJudge(log, claim, (told, holder, missing) =>
    findings.lacks(ELSEWHERE, holder, missing, () => {
      const { lacked, steps } = spellDue(log, claim, holder, missing);
      const [where, write] = [spellState(log, told), spellOwn(log, holder)];
      return [
        `${where} contains ${write} but lacks ${lacked}`,
        ...steps,
        step(`${nodeOf(log, holder)} applied ${write}`, end[holder.operation]),
        step(`${where} contains that only`, told.row),
      ];
    }),
  );
  const onMiss = (writer: Step, missing: Write) =>
    findings.lacks(ORDER, writer, missing, () => {
      const { lacked, steps } = spellDue(log, claim, writer, missing);
      const applied = `${nodeOf(log, writer)} applied ${spellOwn(log, writer)} without`;
      return [`${applied} ${lacked}`, ...steps, step(`${applied} it`, end[writer.operation])];
    });
  const compared = followSessions(log, claim, 'writes', onMiss, judge.noteWrites);
  const { states, unsearched } = judge.judgeAll();
  if (unsearched > 0) {
    const why = `states lag so far behind that ${unsearched} searches for what they lack were cut short`;
    findings.unjudged(ELSEWHERE, 'budget', why);
  }
  findings.unclear(ORDER, compared.unclear);
  if (compared.pairs > 0) findings.unclear(ELSEWHERE, log.steps.filter(({ state }) => state === 'unclear').length);
  return findings.done(compared, { states });
}

function spellOwn(log: SessionLog, writer: Step): string {
  return `${clientOf(log, writer)}'s ${spellAsked(log, writer)}`;
}

function spellState(log: SessionLog, { by }: ToldState): string {
  if (typeof by === 'string') return `${by}'s state at the end`;
  return `the state shown to ${clientOf(log, by)}, ${spellTold(log, by)} at ${nodeOf(log, by)},`;
}

function spellDue(log: SessionLog, claim: Claim, writer: Step, missing: Write) {
  const { name, node, row } = spellWrite(log, missing, writer);
  const client = clientOf(log, writer);
  const made = node === '' ? name : `${name} made at ${node}`;
  if (claim === 'own')
    return { lacked: `its earlier ${made}`, steps: [step(`${client} was told that it was applied`, row)] };
  const shown = log.operations.end[lastShown(log, writer, missing).operation];
  const steps = [step('it was made', row), step(`${client} was shown it`, shown)];
  return { lacked: `the ${made} that ${client} had seen before`, steps };
}

/** A state that somebody was told: by a step, with its own writes in it, or by a node at the end. */
interface ToldState {
  state: State;
  row: number;
  by: Step | string;
}

/** Looks at so many writes in all for what states with gaps lack; beyond that the search is cut short. */
const BUDGET = 5_000_000;

/**
 * Judges every state that anybody was told: one that contains a write contains what was due in its session before it. How
 * far that reaches with a whole beginning of a stream is reckoned once, so that a state in order costs O(streams^2). `onTorn`
 * hears of a state that holds a write of `holder`, and not one that was due before it.
 */
function createStateJudge(
  log: SessionLog,
  claim: Claim,
  onTorn: (told: ToldState, holder: Step, missing: Write) => void,
) {
  const { known } = log;
  const partners = partnersIn(log);
  /** By stream and partner: how far what was due reaches with each known write; in the end, with it and all before it. */
  const bounds = known.map(({ seqs }, stream) => {
    const reach: Int32Array[] = [];
    for (const other of partners[stream]) reach[other] = new Int32Array(seqs.length);
    return reach;
  });
  let dueWith: Due[][] | undefined;
  let budget = BUDGET;
  let unsearched = 0;
  let states = 0;

  function judge(told: ToldState): void {
    states++;
    const { streams: all, upTo, beyond = NOTHING.single } = told.state;
    for (let k = 0; k < all.length; k++) {
      const { seqs, makers } = known[all[k]];
      const last = lastUpTo(seqs, upTo[k]);
      const reach = bounds[all[k]];
      for (let other = 0; last >= 0 && other < all.length; other++) {
        const most = reach[all[other]];
        for (let place = last; place >= 0 && most[place] > upTo[other]; place--) {
          // Where there are no gaps, the first write with which so much is due says it all.
          if (beyond.length === 0) place = firstAbove(most, most[place] - 1);
          else if (--budget < 0) return void unsearched++;
          judgeWrite(told, makers[place], other);
        }
      }
    }
    for (const single of beyond) {
      const { stream, seq } = writeOf(single);
      const { seqs, makers } = known[stream];
      const place = lastUpTo(seqs, seq);
      if (seqs[place] !== seq) continue;
      for (let other = 0; other < all.length; other++) judgeWrite(told, makers[place], other);
    }
  }

  function judgeWrite(told: ToldState, holder: Step, k: number): void {
    const stream = told.state.streams[k];
    dueWith ??= copyDue(log, claim, partners);
    const due = dueWith[holder.operation]?.[stream];
    if (holder === told.by || due === undefined) return;
    const seq = firstMissing(due, stream, told.state.upTo[k], told.state.beyond);
    if (seq > 0) onTorn(told, holder, { stream, seq });
  }

  return {
    noteWrites(step: Step, session: Session): void {
      for (const { stream, place } of step.writes) {
        if (place < 0) continue;
        for (const other of partners[stream]) bounds[stream][other][place] = highest(dueIn(log, claim, session, other));
      }
    },
    /** Judges what operations left, and what nodes tell of their sets at the end. Answers how many states, and searches cut short. */
    judgeAll() {
      for (const most of bounds.flatMap((reach, stream) => partners[stream].map((other) => reach[other])))
        for (let place = 1; place < most.length; place++) most[place] = Math.max(most[place], most[place - 1]);
      eachState(log, judge);
      return { states, unsearched };
    },
  };
}

/** The place of the last known write up to this number, or -1. Mostly clients were told of each. */
function lastUpTo(seqs: readonly number[], seq: number): number {
  const isWhole = seq > 0 && seq < seqs.length && seqs[seq - 1] === seq && seqs[seq] > seq;
  return (isWhole ? seq : firstAbove(seqs, seq)) - 1;
}

/** What a state must hold of a stream with a session's next write. Where states tell of all streams, its last own write brings the rest. */
function dueIn({ model }: SessionLog, claim: Claim, { byStream, last }: Session, stream: number): Due {
  return claim === 'own' && model === 'set' && stream !== last ? NOTHING : (byStream[stream] ?? NOTHING);
}

/** By operation that wrote, and stream: what was due before; of own writes the last. Only a state that is not in order asks. */
function copyDue(log: SessionLog, claim: Claim, partners: readonly number[][]): Due[][] {
  const dueWith: Due[][] = [];
  const copy = ({ operation, writes }: Step, session: Session) => {
    dueWith[operation] = [];
    for (const other of writes.flatMap(({ stream }) => partners[stream])) {
      const { upTo, single } = dueIn(log, claim, session, other);
      dueWith[operation][other] = { upTo, single: single.slice(claim === 'own' ? -1 : 0) };
    }
  };
  followSessions(log, claim, 'writes', () => {}, copy);
  return dueWith;
}

/** By stream: those of which some state tells along with it; with sets, at the latest one that a node tells at the end. */
function partnersIn({ steps, streams, model }: SessionLog): number[][] {
  const partners = streams.map(() => new Set(model === 'set' ? streams.keys() : []));
  let together: readonly number[] = [];
  for (const { state } of steps) {
    if (typeof state === 'string' || state.streams === together) continue;
    together = state.streams;
    for (const a of together) for (const b of together) partners[a].add(b);
  }
  return partners.map((some) => [...some]);
}

function eachState({ history, operations, steps, streams, model }: SessionLog, take: (told: ToldState) => void): void {
  for (const step of steps) {
    const { state, writes, operation } = step;
    if (typeof state === 'string' || (state.streams.length < 2 && state.beyond === undefined)) continue;
    take({ state: stateAfter(state, writes), row: operations.end[operation], by: step });
  }
  for (const { node, accounts } of model === 'set' ? finalPhase(history).dumps : []) {
    for (const entry of accounts.values()) {
      const set = toldSet(history, entry);
      if (set !== undefined) take({ state: { streams: [...streams.keys()], ...set }, row: entry.row, by: node });
    }
  }
}

const NOTHING: Due = { upTo: 0, single: [] };

function stateAfter(state: State, writes: readonly Write[]): State {
  if (writes.length === 0) return state;
  const { streams, upTo, beyond } = state;
  const reach = upTo.slice();
  let single = beyond;
  for (const { stream, seq } of writes) {
    const k = streams.indexOf(stream);
    if (reach[k] === seq - 1) reach[k] = seq;
    else if (reach[k] < seq) single = withSingle(single, stream, seq);
  }
  return { streams, upTo: reach, beyond: single };
}
