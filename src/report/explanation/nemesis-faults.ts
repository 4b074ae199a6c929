import type { NemesisEntry } from '../../history/nemesis-log.js';
import { formatFields } from '../format.js';

/** A fault of Jepsen's nemesis. Without `end`, it lasted to the end of the log. */
export interface NemesisFault {
  label: string;
  begin: NemesisEntry;
  end: NemesisEntry | undefined;
  /** The nodes that were killed or paused. */
  nodes: string[];
  isCrash: boolean;
}

/** Jepsen logs an operation of the nemesis twice, when it is invoked and when it completes. Both entries are `:info`. */
interface NemesisOperation {
  invoke: NemesisEntry;
  completion: NemesisEntry;
}

const BEGINNING_WORDS = ['start', 'begin'];
const ENDING_WORDS = ['stop', 'end', 'heal', 'reset', 'resume', 'restart', 'recover'];
/** The faults that one word ends. Jepsen's combined nemesis uses `start` to restart killed nodes. */
const ENDED_BY_WORD: Readonly<Record<string, readonly string[]>> = {
  start: ['kill', 'crash'],
  restart: ['kill', 'crash'],
  resume: ['pause'],
};
const NODE_FAULTS = ['kill', 'crash', 'pause'];
/** A partition with more distinct views than this, such as a ring, is not spelled out. */
const MAX_SIDES = 3;
const MAX_VALUE_LENGTH = 80;

/**
 * Pairs the operations that begin and end faults. A log does not say which do, so this goes by Jepsen's usual names:
 * `start` and `stop`, `start-X` and `stop-X`, `kill` and `start`, `pause` and `resume`. Any other operation that nothing
 * ends is shown for as long as it ran.
 */
export function findNemesisFaults(entries: readonly NemesisEntry[]): NemesisFault[] {
  const hasKills = entries.some(({ f }) => ENDED_BY_WORD.start!.includes(f));
  const faults: NemesisFault[] = [];
  const openByName = new Map<string, NemesisFault[]>();
  for (const { invoke, completion } of pairEntries(entries)) {
    const { f } = invoke;
    const words = splitWords(f);
    const isRestart = f === 'start' && hasKills && !isPartition(completion.value);
    if (words.some((word) => ENDING_WORDS.includes(word)) || isRestart) {
      for (const [name, open] of openByName) {
        if (!endsFault(f, name)) continue;
        for (const fault of open) fault.end = completion;
        openByName.delete(name);
      }
      continue;
    }
    const isLasting = words.some((word) => BEGINNING_WORDS.includes(word) || NODE_FAULTS.includes(word));
    const fault = {
      ...describeFault(f, invoke.value, completion.value),
      begin: invoke,
      end: isLasting ? undefined : completion,
      isCrash: words.some((word) => ENDED_BY_WORD.start!.includes(word)),
    };
    faults.push(fault);
    openByName.getOrInsertComputed(f, () => []).push(fault);
  }
  return faults;
}

function pairEntries(entries: readonly NemesisEntry[]): NemesisOperation[] {
  const operations: NemesisOperation[] = [];
  for (const entry of entries) {
    const last = operations.at(-1);
    if (last?.invoke.f === entry.f && last.completion === last.invoke) last.completion = entry;
    else operations.push({ invoke: entry, completion: entry });
  }
  return operations;
}

function splitWords(f: string): string[] {
  return f.split(/[-_]/);
}

/** Returns the words that name a fault, such as `partition` in `stop-partition`. */
function subjectOf(f: string): string[] {
  return splitWords(f).filter((word) => !BEGINNING_WORDS.includes(word) && !ENDING_WORDS.includes(word));
}

function endsFault(ending: string, beginning: string): boolean {
  const ended = subjectOf(ending);
  const begun = subjectOf(beginning);
  if (Object.hasOwn(ENDED_BY_WORD, ending)) return begun.some((word) => ENDED_BY_WORD[ending]!.includes(word));
  if (ending === 'stop') return splitWords(beginning).includes('start');
  // A bare `heal` does not bring back killed or paused nodes.
  if (ended.length === 0) return !begun.some((word) => NODE_FAULTS.includes(word));
  return ended.some((word) => begun.includes(word));
}

/** Either entry may have the details: the first says what was asked for, and the second what came of it. */
function describeFault(f: string, request: unknown, value: unknown): Pick<NemesisFault, 'label' | 'nodes'> {
  const name = subjectOf(f).join(' ') || 'nemesis';
  const partition = [value, request].find(isPartition);
  if (partition !== undefined) {
    const sides = findSides(partition[1]);
    const isClear = sides.length > 1 && sides.length <= MAX_SIDES;
    return {
      label: isClear ? `partition ${sides.map((side) => side.join(', ')).join(' | ')}` : 'partition',
      nodes: [],
    };
  }
  if (isMap(value) && splitWords(f).some((word) => NODE_FAULTS.includes(word))) {
    const nodes = Object.keys(value).sort();
    return { label: nodes.length === 0 ? name : `${name} of ${nodes.join(', ')}`, nodes };
  }
  const details = [...new Set([request, value].map(formatValue))].filter((text) => text !== '');
  return { label: details.length === 0 ? name : `${name}: ${details.join(', ')}`, nodes: [] };
}

function formatValue(value: unknown): string {
  if (Array.isArray(value)) return value.map(formatValue).join(' ');
  return isMap(value) ? formatFields(value, MAX_VALUE_LENGTH) : String(value ?? '');
}

/** Groups the nodes that are cut off from the same peers. The peers are a list, or the text of an EDN set. */
function findSides(grudge: Record<string, unknown>): string[][] {
  const sides = new Map<string, string[]>();
  for (const node of Object.keys(grudge).sort()) {
    const peers = (String(grudge[node]).match(/[\w.-]+/g) ?? []).sort().join();
    sides.set(peers, [...(sides.get(peers) ?? []), node]);
  }
  return [...sides.values()];
}

function isPartition(value: unknown): value is ['isolated', Record<string, unknown>] {
  return Array.isArray(value) && value[0] === 'isolated' && isMap(value[1]);
}

function isMap(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
