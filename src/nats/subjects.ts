/**
 * The subjects of a run have the form `ts.<run>.<in|out|ev>.<node>.<incarnation>[.<dest>]`. Each node is given its own
 * subjects, and the broker restricts it to them. The subject therefore identifies the sender, whatever the payload
 * says.
 */

/** A parsed subject on which a node publishes a message (`out`) or a local event (`ev`). `life` is the incarnation. */
export type NodeSubject =
  { kind: 'out'; node: string; life: number; to: string } | { kind: 'ev'; node: string; life: number };

/** Returns the subject on which an incarnation receives messages. */
export function inSubject(run: string, node: string, incarnation: number): string {
  return `ts.${run}.in.${node}.${incarnation}`;
}

/** Returns the prefix of the subjects on which an incarnation sends messages. The node appends `.<dest>`. */
export function outSubject(run: string, node: string, incarnation: number): string {
  return `ts.${run}.out.${node}.${incarnation}`;
}

/** Returns the subject on which an incarnation reports local events. */
export function eventSubject(run: string, node: string, incarnation: number): string {
  return `ts.${run}.ev.${node}.${incarnation}`;
}

/**
 * Returns the prefix of the reply subject that an incarnation's first delivery has. On it the broker tells the harness that the
 * node has not subscribed yet. No node may publish to it.
 */
export function probeInbox(run: string): string {
  return `_INBOX.ts-${run}`;
}

/** Returns the patterns that the harness subscribes to, which match all messages and events from nodes. */
export function nodeSubjectPatterns(run: string): string[] {
  return [`ts.${run}.out.*.*.*`, `ts.${run}.ev.*.*`];
}

/** Identifies the sender of a publication. Returns undefined for a subject that no node of this run may publish to. */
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
