import type { RecencySpec } from '../../src/history/header.js';
import type { History } from '../../src/history/history.js';
import { getOrCreate } from '../analysis/collections.js';
import { formatSessionResult, sessionClientOf, sessionNodeOf } from '../analysis/sessions/findings.js';
import { type SessionAnalysis, type SessionStep, sessionAnalysisOf } from '../analysis/sessions/log.js';
import { type Checker, type Findings, safetyRules } from '../core/checker.js';
import { createFindings, type FindingsBuilder, step, unsupportedFindings, withCause } from '../core/findings.js';
import { explainStaleRead } from '../diagnosis/stale-read.js';

/**
 * Some reads promise how new their answer is, each its own: a read that is linearizable tells nothing older than what anybody
 * had been told before it was asked (Herlihy and Wing 1990, of reads alone); one with the client's own writes nothing older
 * than what that client had been told. The version of an account says how new it is. O(operations).
 */
export const recency: Checker = {
  name: 'recency',
  says: 'a read that promises how new its answer is keeps that',
  rules: safetyRules({
    latest: 'a read of the latest balance tells no older version than anybody had been told before it was asked',
    'own-writes': 'a read of all that its client knows tells no older version than that client had been told',
  }),
  needs: { promised: 'a read that promises how new it is, of an account of which somebody had been told before' },
  evidence: 'results tell the `version` of the account',
  check,
};

/** By account: the newest version that was told, and the step that was told so. */
type NewestVersions = Map<number, { version: number; step: SessionStep }>;

function check(history: History): Findings {
  const { recency: spec, name, observation } = history.header.spec;
  if (spec === undefined || observation !== 'chain')
    return unsupportedFindings(recency, `the spec of ${name} does not say that any read promises how new it is`);
  const findings = createFindings(history);
  const log = sessionAnalysisOf(history);
  const { invoke, end, args: asked } = log.operations;
  const global: NewestVersions = new Map();
  const bySession = new Map<number, NewestVersions>();
  let promised = 0;
  let next = 0;
  // In the order of the questions, each after all answers that came before it.
  for (const read of log.steps.toSorted((a, b) => a.operation - b.operation)) {
    for (; end[log.steps[next].operation] < invoke[read.operation]; next++) {
      const own = getOrCreate(bySession, log.steps[next].session, () => new Map());
      for (const known of [global, own]) recordVersions(known, log.steps[next]);
    }
    const { state } = read;
    const rule = read.outcome === 'read' && state !== 'silent' ? ruleOf(spec, asked(read.operation).do) : undefined;
    if (rule === undefined || state === 'silent') continue;
    if (state === 'unclear') {
      findings.unjudged(rule, 'unsupported', 'results do not tell versions');
      continue;
    }
    const before = (rule === 'latest' ? global : bySession.get(read.session))?.get(state.streams[0]);
    if (before === undefined) continue;
    promised++;
    if (state.upTo[0] < before.version) reportStaleRead(log, findings, rule, read, before.step);
  }
  return findings.done({ promised });
}

/** Takes in the versions that a step was told: of what it read, and of what it made. */
function recordVersions(known: NewestVersions, step: SessionStep): void {
  const { state, writes } = step;
  const read = typeof state === 'string' ? [] : state.streams.map((stream, k) => ({ stream, seq: state.upTo[k] }));
  for (const { stream, seq } of [...read, ...writes])
    if (seq > (known.get(stream)?.version ?? -1)) known.set(stream, { version: seq, step });
}

function ruleOf({ latest = [], ownWrites = [] }: RecencySpec, operation: unknown): 'latest' | 'own-writes' | undefined {
  return latest.includes(String(operation))
    ? 'latest'
    : ownWrites.includes(String(operation))
      ? 'own-writes'
      : undefined;
}

function reportStaleRead(
  log: SessionAnalysis,
  findings: FindingsBuilder,
  rule: string,
  read: SessionStep,
  before: SessionStep,
): void {
  const { invoke, end } = log.operations;
  const [reader, observer] = [sessionClientOf(log, read), sessionClientOf(log, before)];
  const whom = rule === 'latest' && reader !== observer ? observer : 'it';
  // Where there are groups, another node may have answered than the one that was asked first.
  const where = log.history.header.groups === undefined ? ` at ${sessionNodeOf(log, read)}` : '';
  findings.tell(rule, () =>
    withCause(
      explainStaleRead(log.history, end[read.operation]),
      `${reader} was told ${formatSessionResult(log, read)}${where}, although ${whom} had been told a newer version before it asked`,
      step(`${observer} is told a newer version`, end[before.operation]),
      step(`after that ${reader} asks`, invoke[read.operation]),
      step('and is told an older one', end[read.operation]),
    ),
  );
}
