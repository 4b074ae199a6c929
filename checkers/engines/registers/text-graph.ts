import type { TimedOp } from '../order/model.js';
import { createGraphBuilder, type GraphBuilder, type RegisterEffect, UNREAD_VALUE, type ValueGraph } from './graph.js';
import type { RegisterOp } from './model.js';
import type { RegisterRefutation } from './refutation.js';

/** The appends of one string. */
interface Suffix {
  text: string;
  count: number;
  /** For each prefix of a read that it may have extended, the longer prefix. */
  edges: Map<number, number>;
  /** Set if it is appended only once and a read shows where: the prefix that it extended, and that read. */
  pinned?: { from: number; read: number };
  effect?: RegisterEffect;
}

/** The strings that a text can consist of: a root (an initial value or a put), then any number of suffixes. */
interface Vocabulary {
  roots: Set<string>;
  suffixes: Map<string, Suffix>;
  rootLengths: number[];
  suffixLengths: number[];
}

/**
 * Turns a text with get, put and append into a register. Appends can produce factorially many texts, but only the
 * prefixes of the texts that were read matter. After any other text, no get is possible until the next put, so all
 * other texts are one value, UNREAD_VALUE.
 *
 *     put "a", append "b", append "c", append "d", get "abc"
 *     write a, cas a→ab,   cas ab→abc, write UNREAD_VALUE, read abc
 *
 * If a string is appended twice, or a text can be split in several ways, the append may follow any of its edges or
 * write UNREAD_VALUE. `tasks` must be ordered by invocation.
 */
export function buildTextGraph(
  tasks: readonly TimedOp<RegisterOp>[],
  initialStates: readonly string[],
): ValueGraph | RegisterRefutation {
  const builder = createGraphBuilder();
  const { graph, numberOf } = builder;
  const vocabulary = collectVocabulary(tasks, initialStates);
  graph.initialValues = [...new Set(initialStates.map(numberOf))];
  const textsRead = new Set<string>();
  const settled = new Set<number>();
  for (const [task, { op, end }] of tasks.entries()) {
    if (typeof op.expected !== 'string' || end === undefined || textsRead.has(op.expected)) continue;
    textsRead.add(op.expected);
    const refutation = addEdgesOfRead(builder, vocabulary, settled, op.expected, task);
    if (refutation !== undefined) return refutation;
  }
  function effectOf({ expected, written, appended }: RegisterOp): RegisterEffect {
    if (appended === undefined)
      return written === undefined ? builder.read(numberOf(expected!)) : builder.write(numberOf(written));
    const suffix = vocabulary.suffixes.get(appended);
    return suffix === undefined ? builder.noOp() : (suffix.effect ??= createAppendEffect(builder, suffix));
  }
  for (const [task, { op, invoke, end }] of tasks.entries()) builder.addCall(task, effectOf(op), invoke, end);
  return graph;
}

function collectVocabulary(tasks: readonly TimedOp<RegisterOp>[], initialStates: readonly string[]): Vocabulary {
  const roots = new Set(initialStates);
  const suffixes = new Map<string, Suffix>();
  for (const { op } of tasks) {
    const { written, appended: text } = op;
    if (typeof written === 'string') roots.add(written);
    if (text !== undefined && text !== '')
      suffixes.getOrInsertComputed(text, () => ({ text, count: 0, edges: new Map() })).count++;
  }
  const lengthsOf = (texts: Iterable<string>) => [...new Set(Array.from(texts, (text) => text.length))];
  return { roots, suffixes, rootLengths: lengthsOf(roots), suffixLengths: lengthsOf(suffixes.keys()) };
}

/**
 * Finds, from left to right, each suffix that can continue a split of `text`. `endings` counts, for each prefix by
 * length, the roots and suffixes with which a split of it can end.
 */
function splitText({ roots, suffixes, rootLengths, suffixLengths }: Vocabulary, text: string) {
  const endings = new Uint32Array(text.length + 1);
  const pieces: { at: number; suffix: Suffix }[] = [];
  for (const length of rootLengths) if (length <= text.length && roots.has(text.slice(0, length))) endings[length] = 1;
  for (let at = 0; at < text.length; at++) {
    if (endings[at] === 0) continue;
    for (const length of suffixLengths) {
      const suffix = at + length <= text.length ? suffixes.get(text.slice(at, at + length)) : undefined;
      if (suffix === undefined) continue;
      pieces.push({ at, suffix });
      endings[at + length]++;
    }
  }
  return { pieces, endings };
}

/** Adds an edge for each piece of each split. `settled` holds the texts that certainly occurred and are split already. */
function addEdgesOfRead(
  { numberOf }: GraphBuilder,
  vocabulary: Vocabulary,
  settled: Set<number>,
  text: string,
  task: number,
): RegisterRefutation | undefined {
  const { pieces, endings } = splitText(vocabulary, text);
  if (endings[text.length] === 0) return { reason: 'never-written', task };
  /** By length, the prefixes from which the rest of the text can be split. */
  const prefixes = new Map([[text.length, numberOf(text)]]);
  /** From the right, the pieces are certain up to the first prefix that can end in two ways. */
  let isCertain = true;
  for (const { at, suffix } of pieces.reverse()) {
    const length = at + suffix.text.length;
    const to = prefixes.get(length);
    if (to === undefined) continue;
    if (isCertain && settled.has(to)) break;
    if (isCertain) settled.add(to);
    isCertain &&= endings[length] === 1;
    const from = numberOf(text.slice(0, at));
    prefixes.set(at, from);
    suffix.edges.set(from, to);
    if (!isCertain || suffix.count > 1) continue;
    suffix.pinned ??= { from, read: task };
    if (suffix.pinned.from !== from)
      return { reason: 'appended-twice', task, otherRead: suffix.pinned.read, appended: suffix.text };
  }
  return undefined;
}

function createAppendEffect(builder: GraphBuilder, { pinned, edges }: Suffix): RegisterEffect {
  if (pinned !== undefined) return builder.cas(pinned.from, edges.get(pinned.from)!);
  if (edges.size === 0) return builder.write(UNREAD_VALUE);
  return builder.addEffect({ writes: UNREAD_VALUE, edges: [...edges] });
}
