import type { RecencySpec } from '../src/history/header.js';
import type { History } from '../src/history/history.js';
import { whyStale } from './causes/stale.js';
import { kept } from './evidence/kept.js';
import { type SessionLog, type Step, sessionLog } from './sessions/log.js';
import { clientOf, nodeOf, spellTold } from './sessions/tell.js';
import { type Checker, type Findings, safety } from './verdict/checker.js';
import { createFindings, type FindingsBuilder, step, unsupported, withCause } from './verdict/findings.js';

/**
 * Some reads promise how new their answer is, each its own: a read that is linearizable tells nothing older than what anybody
 * had been told before it was asked (Herlihy and Wing 1990, of reads alone); one with the client's own writes nothing older
 * than what that client had been told. The version of an account says how new it is. O(operations).
 */
export const recency: Checker = {
  name: 'recency',
  says: 'a read that promises how new its answer is keeps that',
  rules: safety({
    latest: 'a read of the latest balance tells no older version than anybody had been told before it was asked',
    'own-writes': 'a read of all that its client knows tells no older version than that client had been told',
  }),
  needs: { promised: 'a read that promises how new it is, of an account of which somebody had been told before' },
  evidence: 'results tell the `version` of the account',
  check,
};

/** By account: the newest version that was told, and the step that was told so. */
type Known = Map<number, { version: number; step: Step }>;

function check(history: History): Findings {
  const { recency: spec, name, observation } = history.header.spec;
  if (spec === undefined || observation !== 'chain')
    return unsupported(recency, `the spec of ${name} does not say that any read promises how new it is`);
  const findings = createFindings(history);
  const log = sessionLog(history);
  const { invoke, end, asked } = log.operations;
  const byAll: Known = new Map();
  const bySession = new Map<number, Known>();
  let promised = 0;
  let next = 0;
  // In the order of the questions, each after all answers that came before it.
  for (const read of log.steps.toSorted((a, b) => a.operation - b.operation)) {
    for (; end[log.steps[next].operation] < invoke[read.operation]; next++) {
      const own = kept(bySession, log.steps[next].session, () => new Map());
      for (const known of [byAll, own]) learn(known, log.steps[next]);
    }
    const { state } = read;
    const rule = read.does === 'read' && state !== 'silent' ? ruleOf(spec, asked(read.operation).do) : undefined;
    if (rule === undefined || state === 'silent') continue;
    if (state === 'unclear') {
      findings.unjudged(rule, 'unsupported', 'results do not tell versions');
      continue;
    }
    const before = (rule === 'latest' ? byAll : bySession.get(read.session))?.get(state.streams[0]);
    if (before === undefined) continue;
    promised++;
    if (state.upTo[0] < before.version) tell(log, findings, rule, read, before.step);
  }
  return findings.done({ promised });
}

/** Takes in the versions that a step was told: of what it read, and of what it made. */
function learn(known: Known, step: Step): void {
  const { state, writes } = step;
  const read = typeof state === 'string' ? [] : state.streams.map((stream, k) => ({ stream, seq: state.upTo[k] }));
  for (const { stream, seq } of [...read, ...writes])
    if (seq > (known.get(stream)?.version ?? -1)) known.set(stream, { version: seq, step });
}

function ruleOf({ latest = [], ownWrites = [] }: RecencySpec, does: unknown): 'latest' | 'own-writes' | undefined {
  return latest.includes(String(does)) ? 'latest' : ownWrites.includes(String(does)) ? 'own-writes' : undefined;
}

function tell(log: SessionLog, findings: FindingsBuilder, rule: string, read: Step, before: Step): void {
  const { invoke, end } = log.operations;
  const [reader, teller] = [clientOf(log, read), clientOf(log, before)];
  const whom = rule === 'latest' && reader !== teller ? teller : 'it';
  // Where there are groups, another node may have answered than the one that was asked first.
  const where = log.history.header.groups === undefined ? ` at ${nodeOf(log, read)}` : '';
  findings.tell(rule, () =>
    withCause(
      whyStale(log.history, end[read.operation]),
      `${reader} was told ${spellTold(log, read)}${where}, although ${whom} had been told a newer version before it asked`,
      step(`${teller} is told a newer version`, end[before.operation]),
      step(`after that ${reader} asks`, invoke[read.operation]),
      step('and is told an older one', end[read.operation]),
    ),
  );
}
