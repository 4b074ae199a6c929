/**
 * The subjects of a run: `ts.<run>.<in|out|ev>.<node>.<incarnation>[.<dest>]`. A node is given its own, complete, and
 * the broker lets it use these alone, so that the subject says who speaks, whatever the payload claims.
 */

export type NodeSubject =
  | { kind: 'out'; node: string; life: number; to: string }
  | { kind: 'ev'; node: string; life: number };

/** Where a life reads its messages. */
export function inSubject(run: string, node: string, incarnation: number): string {
  return `ts.${run}.in.${node}.${incarnation}`;
}

/** What a life publishes messages under: it appends `.<dest>`. */
export function outSubject(run: string, node: string, incarnation: number): string {
  return `ts.${run}.out.${node}.${incarnation}`;
}

/** Where a life reports its local events. */
export function eventSubject(run: string, node: string, incarnation: number): string {
  return `ts.${run}.ev.${node}.${incarnation}`;
}

/** What the harness listens to: every message of every life, and every event. */
export function nodeSubjectPatterns(run: string): string[] {
  return [`ts.${run}.out.*.*.*`, `ts.${run}.ev.*.*`];
}

/** Who said a thing, by its subject; undefined for a subject that no node of this run may use. */
export function parseNodeSubject(run: string, subject: string): NodeSubject | undefined {
  const tokens = subject.split('.');
  if (tokens[0] !== 'ts' || tokens[1] !== run) return undefined;
  const [, , kind, node, incarnationToken, to] = tokens;
  if (node === undefined || incarnationToken === undefined || !/^[1-9][0-9]{0,8}$/.test(incarnationToken))
    return undefined;
  const life = Number(incarnationToken);
  if (kind === 'out' && tokens.length === 6) return { kind, node, life, to: to! };
  if (kind === 'ev' && tokens.length === 5) return { kind, node, life };
  return undefined;
}
