import type { CycleCertificate, CycleEdge } from '../history/certificate.js';
import { INITIAL_VERSION, TX_OUTCOME, UNKNOWN_VERSION } from '../history/transactions/model.js';
import { filledInt32Array, type LogFacts } from './facts.js';

/** Why a cycle contradicts nothing: the log does not show an edge, or the level allows it. */
export function checkCycleCertificate(facts: LogFacts, { edges, lemmas = [] }: CycleCertificate) {
  const { owner, version, versions, writer, found, prior, committed, key, session, isWrite } = facts;
  const { family, isFree, isStrong, isWeak, sessions, realTime } = facts.meaning;
  /** By version: where the run of versions begins in which it follows, NOTHING for the start; and its place in that. */
  const [root, place, next] = [
    filledInt32Array(versions, UNKNOWN_VERSION),
    filledInt32Array(versions, 0),
    filledInt32Array(versions, -1),
  ];
  for (const [v, old] of prior.entries()) next[old] = v;
  for (const [head, old] of prior.entries())
    for (let v = head, i = 0; old < 0 && v >= 0; v = next[v]!)
      [root[v], place[v]] = [old === INITIAL_VERSION ? old : head, i++];
  const wrong = [...lemmas, ...edges].find((edge, i) => !isEdge(edge, i));
  if (wrong !== undefined) return `nothing in the log shows that ${wrong.from} -${wrong.type}-> ${wrong.to}`;
  if (!isCircle(edges)) return 'its edges do not lead from each to the next, and back';
  return isImpossible(edges) ? undefined : `the level allows a cycle of ${edges.map(({ type }) => type).join(', ')}`;

  /** Whether the log shows an edge, or the lemmas before it do. */
  function isEdge({ from, to, type, by, shownBy, because = [] }: CycleEdge, before: number): boolean {
    if (from === to || committed[from] !== 1 || committed[to] !== 1) return false;
    if (type === 'so') return sessions && session[from] === session[to] && from < to;
    const ended = facts.outcome[from] === TX_OUTCOME.ok ? facts.completed[from]! : -1;
    if (type === 'rt') return realTime && ended >= 0 && ended < facts.invoked[to]!;
    const [a, b] = by ?? [-1, -1];
    if (owner[a] !== from || owner[b] !== to || key[a] !== key[b]) return false;
    const old = isWrite(a) ? version[a]! : found[a]!;
    if (type === 'wr') return isWrite(a) && old >= 0 && found[b] === old;
    // Of two writers of a key, who has not seen the other's write commits before the other begins, from snapshot isolation up.
    const isFirst = isWrite(a) || (isStrong && facts.writesOf(from).some((op) => key[op] === key[b]));
    if (!isWrite(b) || old < INITIAL_VERSION || (type === 'ww' ? !isFirst : isWrite(a))) return false;
    // What follows a gap comes after all that is known from the start on.
    const [v, isOneRun] = [version[b]!, root[version[b]!] === root[old]];
    if (old < 0 || prior[v] === old || (isOneRun ? place[v]! > place[old]! : root[old] === INITIAL_VERSION))
      return true;
    // Were it the other way round, there would be an impossible circle.
    if (because.some((lemma) => lemma >= before || lemmas[lemma] === undefined)) return false;
    if (shownBy !== undefined && !(isWrite(a) && found[shownBy] === version[b])) return false;
    const back: CycleEdge =
      shownBy === undefined
        ? { from: to, to: isWrite(a) ? from : (owner[writer[old]!] ?? -1), type: 'ww' }
        : { from: owner[shownBy]!, to: from, type: 'rw', by: [shownBy, a] };
    const circle = [...because.map((lemma) => lemmas[lemma]!), back];
    return isCircle(circle) && isImpossible(circle);
  }

  function isCircle(path: readonly CycleEdge[]): boolean {
    return path.length > 1 && path.every(({ from }, i) => from === path.at(i - 1)!.to);
  }

  /**
   * Whether a level has no such circle. From `prefix` up, each edge is from a begin or commit to a later one: rw from the
   * begin to the commit; ww between commits, under snapshot isolation to the begin; all others from the commit to the begin.
   */
  function isImpossible(circle: readonly CycleEdge[]): boolean {
    const [reads, others] = [circle.filter(({ type }) => type === 'rw'), circle.filter(({ type }) => type !== 'rw')];
    const leadsOn = ({ type }: CycleEdge) => type !== 'rw' && (type !== 'ww' || family === 'snapshot-isolation');
    if (reads.length === 0 || family === 'serializable') return true;
    if (!isWeak) return circle.every(({ type }, i) => type !== 'rw' || leadsOn(circle.at(i - 1)!));
    if (reads.length > 1 || others.some(({ type }) => type === 'ww')) return false;
    if (family === 'causal' || others.length > 1) return family === 'causal';
    if (family === 'read-atomic' || isFree) return family === 'read-atomic';
    return others[0]!.type === 'wr' && others[0]!.by![1] < reads[0]!.by![0];
  }
}
