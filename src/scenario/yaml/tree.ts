import {
  EVENT_ID,
  type Event,
  getScalarValue,
  parseEvents,
  SCALAR_STYLE,
  type ScalarEvent,
  YAMLException,
} from 'js-yaml';
import { parsePlainScalar } from './scalar.js';
import { type ReportYamlError, reportSyntaxError, reportUnicodeSpace } from './syntax-errors.js';

/** A YAML document that remembers where everything stood. Aliases share the node they stand for. */
export type YamlNode = YamlScalar | YamlList | YamlMap;

interface Positioned {
  /** Offset in the text. */
  start: number;
  /** Nodes below it, itself included and aliases written out. */
  size: number;
  depth: number;
}

export interface YamlScalar extends Positioned {
  kind: 'scalar';
  value: string | number | boolean | null;
  /** As it was written. */
  text: string;
  /** A number written with a point or an exponent, though it is whole: 1.0, 1e3. */
  fraction?: boolean;
}

export interface YamlList extends Positioned {
  kind: 'list';
  items: YamlNode[];
}

export interface YamlMap extends Positioned {
  kind: 'map';
  entries: Map<string, YamlEntry>;
}

export interface YamlEntry {
  /** Offset of the key. */
  key: number;
  value: YamlNode;
}

const MAX_DEPTH = 32;
const MAX_SIZE = 100_000;

/** A container whose end has not come yet. */
interface OpenContainer {
  node: YamlList | YamlMap;
  anchor: string | undefined;
  /** Of a map: the key that waits for its value. */
  key?: { text: string; start: number };
  /** What `<<` brought in; keys of the map itself win. */
  merged: Map<string, YamlEntry>;
}

/**
 * Reads one document by YAML 1.2's core schema, with anchors, aliases and merge keys, iteratively. Whatever is wrong
 * goes to `complain` with its offset; undefined when nothing could be read.
 */
export function readYaml(text: string, report: ReportYamlError): YamlNode | undefined {
  const events = eventsOf(text, report);
  if (events === undefined) return undefined;

  const anchors = new Map<string, YamlNode | 'open'>();
  const open: OpenContainer[] = [];
  let root: YamlNode | undefined;
  let documents = 0;
  let place = 0;

  for (const event of events) {
    place = startOf(event) ?? place;
    if (event.type === EVENT_ID.DOCUMENT) {
      documents++;
      continue;
    }
    if (documents > 1) {
      report(place, 'a second document begins here', 'one scenario a file');
      return root;
    }
    let done: YamlNode | undefined;
    if (event.type === EVENT_ID.POP) {
      const closed = open.pop();
      if (closed === undefined) continue;
      done = close(closed);
      if (closed.anchor !== undefined) anchors.set(closed.anchor, done);
    } else if (event.type === EVENT_ID.ALIAS) {
      done = resolveAlias(text.slice(event.anchorStart, event.anchorEnd), place, anchors, report);
    } else if (event.type === EVENT_ID.SCALAR) {
      done = scalar(text, event, place, report);
      const anchor = anchorOf(text, event);
      if (anchor !== undefined) anchors.set(anchor, done);
    } else {
      const node: YamlList | YamlMap =
        event.type === EVENT_ID.SEQUENCE
          ? { kind: 'list', items: [], start: place, size: 1, depth: 1 }
          : { kind: 'map', entries: new Map(), start: place, size: 1, depth: 1 };
      const anchor = anchorOf(text, event);
      if (anchor !== undefined) anchors.set(anchor, 'open');
      rejectTag(text, event, place, report);
      open.push({ node, anchor, merged: new Map() });
      continue;
    }
    const parent = open[open.length - 1];
    if (parent === undefined) root = done;
    else if (!addChild(parent, done, text, report)) return undefined;
  }
  return root;
}

function eventsOf(text: string, report: ReportYamlError): Event[] | undefined {
  try {
    return parseEvents(text, { maxDepth: MAX_DEPTH });
  } catch (error) {
    if (!(error instanceof YAMLException)) throw error;
    reportSyntaxError(text, error.mark?.position ?? 0, error.reason, report);
    return undefined;
  }
}

/** Puts a finished node into its parent; false where nothing that follows would make sense. */
function addChild(parent: OpenContainer, child: YamlNode, text: string, report: ReportYamlError): boolean {
  const { node } = parent;
  if (node.kind === 'map' && parent.key === undefined) {
    if (child.kind === 'scalar' && reportUnicodeSpace(text, child.start, child.start + child.text.length, report))
      return false;
    parent.key = keyOf(child, text, report);
    return true;
  }
  node.size += child.size;
  node.depth = Math.max(node.depth, child.depth + 1);
  if (node.size > MAX_SIZE || node.depth > MAX_DEPTH) {
    const what = node.size > MAX_SIZE ? `more than ${MAX_SIZE} values` : `nesting deeper than ${MAX_DEPTH}`;
    report(parent.key?.start ?? child.start, `with its aliases written out, the file comes to ${what}`, 'less of it');
    return false;
  }
  if (node.kind === 'list') node.items.push(child);
  else if (isRestOfNumber(text, parent.key!, child)) {
    const [number = ''] = /\d+,$/.exec(text.slice(0, parent.key!.start)) ?? [];
    const written = `${number}${parent.key!.text}`;
    const message = `the comma of ${written} ends the entry before it`;
    const isThousands = /^[1-9]\d{0,2},\d{3}$/.test(written);
    const fix = isThousands ? `digits alone: ${written.replace(',', '')}` : `a point: ${written.replace(',', '.')}`;
    report(parent.key!.start - number.length, message, fix);
    parent.key = undefined;
  } else putEntry(node, parent, child, report);
  return true;
}

/** Whether `5` is no key but what stands behind the comma of `{loss: 0,5}`. */
function isRestOfNumber(text: string, key: { text: string; start: number }, child: YamlNode): boolean {
  const isBare = child.kind === 'scalar' && child.text === '';
  return isBare && /^\d+$/.test(key.text) && /[:\s]\d+,$/.test(text.slice(Math.max(0, key.start - 20), key.start));
}

function putEntry(node: YamlMap, parent: OpenContainer, child: YamlNode, report: ReportYamlError): void {
  const { text: key, start } = parent.key!;
  parent.key = undefined;
  if (key === '<<') merge(parent, child, start, report);
  else if (key === '__proto__') report(start, '"__proto__" cannot be a key');
  else if (node.entries.has(key)) {
    report(start, `the key ${JSON.stringify(key.slice(0, 60))} stands here twice`, 'each key once');
  } else node.entries.set(key, { key: start, value: child });
}

function keyOf(key: YamlNode, text: string, report: ReportYamlError): { text: string; start: number } {
  if (key.kind !== 'scalar') {
    report(key.start, 'a list or a map cannot be a key', 'a word as the key');
    return { text: text.slice(key.start, key.start + 20), start: key.start };
  }
  return { text: typeof key.value === 'string' ? key.value : key.text, start: key.start };
}

function merge(parent: OpenContainer, from: YamlNode, start: number, report: ReportYamlError): void {
  for (const source of from.kind === 'list' ? from.items : [from]) {
    if (source.kind !== 'map') {
      report(start, '<< can only merge maps', '<<: *name, where &name stands before a map');
      return;
    }
    for (const [key, entry] of source.entries) if (!parent.merged.has(key)) parent.merged.set(key, entry);
  }
}

/** Adds to a finished map what it merged. */
function close({ node, merged }: OpenContainer): YamlNode {
  if (node.kind === 'map') {
    for (const [key, entry] of merged) if (!node.entries.has(key)) node.entries.set(key, entry);
  }
  return node;
}

function resolveAlias(
  name: string,
  start: number,
  anchors: Map<string, YamlNode | 'open'>,
  report: ReportYamlError,
): YamlNode {
  const target = anchors.get(name);
  if (typeof target === 'object') return target;
  if (target === 'open') report(start, `*${name} stands inside of what it stands for`);
  else report(start, `there is no &${name} above`, 'an anchor that was set before');
  return { kind: 'scalar', value: null, text: '', start, size: 1, depth: 1 };
}

function scalar(text: string, event: ScalarEvent, start: number, report: ReportYamlError): YamlScalar {
  const written = event.valueStart < 0 ? '' : getScalarValue(text, event);
  const base = { kind: 'scalar', text: written, start, size: 1, depth: 1 } as const;
  const tag = event.tagStart < 0 ? '' : text.slice(event.tagStart, event.tagEnd);
  if (tag === '!!str' || tag === '!') return { ...base, value: written };
  rejectTag(text, event, start, report);
  if (event.style !== SCALAR_STYLE.PLAIN) return { ...base, value: written };
  // Word processors make curly what was typed as straight quotes.
  const [, quoted] =
    /^(?:[“”„]([^“”„]*)[“”]|[‘’‚]([^‘’‚]*)[‘’])$/.exec(written)?.filter((part) => part !== undefined) ?? [];
  if (quoted !== undefined) return { ...base, value: quoted };
  return { ...base, ...parsePlainScalar(written, start, report) };
}

function rejectTag(
  text: string,
  event: { tagStart: number; tagEnd: number },
  start: number,
  report: ReportYamlError,
): void {
  if (event.tagStart < 0) return;
  const tag = text.slice(event.tagStart, event.tagEnd);
  if (tag === '!!map' || tag === '!!seq') return;
  report(start, `the tag ${tag} has no meaning here`, 'values without tags');
}

function anchorOf(text: string, event: { anchorStart: number; anchorEnd: number }): string | undefined {
  return event.anchorStart < 0 ? undefined : text.slice(event.anchorStart, event.anchorEnd);
}

/** Where an event stands; an empty value stands where the last event did. */
function startOf(event: Event): number | undefined {
  if (event.type === EVENT_ID.SCALAR) return event.valueStart < 0 ? undefined : event.valueStart - quotes(event);
  if (event.type === EVENT_ID.ALIAS) return event.anchorStart - 1;
  if (event.type === EVENT_ID.SEQUENCE || event.type === EVENT_ID.MAPPING) return event.start;
  return undefined;
}

/** Columns point at the opening quote. */
function quotes(event: ScalarEvent): number {
  return event.style === SCALAR_STYLE.SINGLE_QUOTED || event.style === SCALAR_STYLE.DOUBLE_QUOTED ? 1 : 0;
}
