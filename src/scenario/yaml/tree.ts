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

/** A YAML node with its source position. An alias is the same object as its anchored node. */
export type YamlNode = YamlScalar | YamlList | YamlMap;

interface Positioned {
  /** Offset in the text. */
  start: number;
  /** The number of nodes in this subtree after expanding aliases. */
  size: number;
  depth: number;
}

export interface YamlScalar extends Positioned {
  kind: 'scalar';
  value: string | number | bigint | boolean | null;
  /** The source text. */
  text: string;
  /** True for a whole number written as a float, such as 1.0 or 1e3. */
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
/** The number of values that aliases may expand a short file to. Without aliases, every value takes a character. */
const MAX_EXPANDED_SIZE = 100_000;
/** The text that aliases may add to a file, in keys and values. */
const MAX_ALIASED_MIB = 4;

/** A list or map whose end the parser has not reached yet. */
interface OpenContainer {
  node: YamlList | YamlMap;
  anchor: string | undefined;
  /** The bytes of text before it, after expanding aliases. */
  bytesBefore: number;
  /** In a map, the key whose value comes next. */
  key?: { text: string; start: number };
  /** Entries merged in with `<<`. The map's own keys take precedence. */
  merged: Map<string, YamlEntry>;
}

/**
 * Parses one YAML 1.2 document with anchors, aliases and merge keys, without recursion. Errors go to `report`. Returns
 * undefined if there is no usable tree.
 */
export function readYaml(text: string, report: ReportYamlError): YamlNode | undefined {
  const events = eventsOf(text, report);
  if (events === undefined) return undefined;

  const anchors = new Map<string, YamlNode | 'open'>();
  const open: OpenContainer[] = [];
  /** The text that each anchor stands for. */
  const anchoredBytes = new Map<YamlNode, number>();
  const bytes = { all: 0, aliased: 0 };
  const define = (anchor: string | undefined, node: YamlNode, size: number) => {
    if (anchor === undefined) return;
    anchors.set(anchor, node);
    anchoredBytes.set(node, size);
  };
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
      report(place, 'a second YAML document starts here', 'one scenario per file');
      return root;
    }
    let done: YamlNode | undefined;
    if (event.type === EVENT_ID.POP) {
      const closed = open.pop();
      if (closed === undefined) continue;
      done = close(closed);
      define(closed.anchor, done, bytes.all - closed.bytesBefore);
    } else if (event.type === EVENT_ID.ALIAS) {
      done = resolveAlias(text.slice(event.anchorStart, event.anchorEnd), place, anchors, report);
      const added = anchoredBytes.get(done) ?? 0;
      bytes.all += added;
      bytes.aliased += added;
      if (bytes.aliased > MAX_ALIASED_MIB * 2 ** 20) {
        report(place, `aliases add more than ${MAX_ALIASED_MIB} MiB of text to the file`, 'a smaller scenario');
        return undefined;
      }
    } else if (event.type === EVENT_ID.SCALAR) {
      done = scalar(text, event, place, report);
      const size = Buffer.byteLength(done.text);
      bytes.all += size;
      define(anchorOf(text, event), done, size);
    } else {
      const node: YamlList | YamlMap =
        event.type === EVENT_ID.SEQUENCE
          ? { kind: 'list', items: [], start: place, size: 1, depth: 1 }
          : { kind: 'map', entries: new Map(), start: place, size: 1, depth: 1 };
      const anchor = anchorOf(text, event);
      if (anchor !== undefined) anchors.set(anchor, 'open');
      rejectTag(text, event, place, report);
      open.push({ node, anchor, bytesBefore: bytes.all, merged: new Map() });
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

/** Adds a finished node to its parent. Returns false after an error from which parsing cannot continue. */
function addChild(parent: OpenContainer, child: YamlNode, text: string, report: ReportYamlError): boolean {
  const { node } = parent;
  if (node.kind === 'map' && parent.key === undefined) {
    const isUnquoted = child.kind === 'scalar' && !`"'`.includes(text[child.start]!);
    if (isUnquoted && reportUnicodeSpace(text, child.start, child.start + child.text.length, report)) return false;
    parent.key = keyOf(child, text, report);
    return true;
  }
  node.size += child.size;
  node.depth = Math.max(node.depth, child.depth + 1);
  const maxSize = Math.max(MAX_EXPANDED_SIZE, text.length);
  if (node.size > maxSize || node.depth > MAX_DEPTH) {
    const what = node.size > maxSize ? `more than ${maxSize} values` : `nesting deeper than ${MAX_DEPTH}`;
    report(parent.key?.start ?? child.start, `after expanding aliases, the file has ${what}`, 'a smaller scenario');
    return false;
  }
  if (node.kind === 'list') node.items.push(child);
  else if (isRestOfNumber(text, parent.key!, child)) {
    const [number = ''] = /\d+,$/.exec(text.slice(Math.max(0, parent.key!.start - 20), parent.key!.start)) ?? [];
    const written = `${number}${parent.key!.text}`;
    const message = `the comma in ${written} separates two entries`;
    const isThousands = /^[1-9]\d{0,2},\d{3}$/.test(written);
    const fix = isThousands
      ? `digits only: ${written.replace(',', '')}`
      : `a decimal point: ${written.replace(',', '.')}`;
    report(parent.key!.start - number.length, message, fix);
    parent.key = undefined;
  } else putEntry(node, parent, child, report);
  return true;
}

/** True if the key is really the digits after a decimal comma, such as the `5` in `{loss: 0,5}`. */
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
    report(start, `duplicate key ${JSON.stringify(key.slice(0, 60))}`, 'each key once');
  } else node.entries.set(key, { key: start, value: child });
}

function keyOf(key: YamlNode, text: string, report: ReportYamlError): { text: string; start: number } {
  if (key.kind !== 'scalar') {
    report(key.start, 'a list or a map cannot be a key', 'a string as the key');
    return { text: text.slice(key.start, key.start + 20), start: key.start };
  }
  return { text: typeof key.value === 'string' ? key.value : key.text, start: key.start };
}

function merge(parent: OpenContainer, from: YamlNode, start: number, report: ReportYamlError): void {
  for (const source of from.kind === 'list' ? from.items : [from]) {
    if (source.kind !== 'map') {
      report(start, '<< can only merge maps', '<<: *name, where &name is the anchor of a map');
      return;
    }
    for (const [key, entry] of source.entries) if (!parent.merged.has(key)) parent.merged.set(key, entry);
  }
}

/** Completes a container by adding its merged entries. */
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
  if (target === 'open') report(start, `the alias *${name} refers to a value that contains it`);
  else report(start, `the anchor &${name} is not defined`, 'an anchor defined earlier in the file');
  return { kind: 'scalar', value: null, text: '', start, size: 1, depth: 1 };
}

function scalar(text: string, event: ScalarEvent, start: number, report: ReportYamlError): YamlScalar {
  const written = event.valueStart < 0 ? '' : getScalarValue(text, event);
  const base = { kind: 'scalar', text: written, start, size: 1, depth: 1 } as const;
  const tag = event.tagStart < 0 ? '' : text.slice(event.tagStart, event.tagEnd);
  if (tag === '!!str' || tag === '!') return { ...base, value: written };
  rejectTag(text, event, start, report);
  if (event.style !== SCALAR_STYLE.PLAIN) return { ...base, value: written };
  // Word processors replace straight quotes with curly ones.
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
  report(start, `the tag ${tag} is not supported`, 'values without tags');
}

function anchorOf(text: string, event: { anchorStart: number; anchorEnd: number }): string | undefined {
  return event.anchorStart < 0 ? undefined : text.slice(event.anchorStart, event.anchorEnd);
}

/** Returns an event's offset, or undefined for an empty value, which takes the previous event's offset. */
function startOf(event: Event): number | undefined {
  if (event.type === EVENT_ID.SCALAR) return event.valueStart < 0 ? undefined : event.valueStart - quotes(event);
  if (event.type === EVENT_ID.ALIAS) return event.anchorStart - 1;
  if (event.type === EVENT_ID.SEQUENCE || event.type === EVENT_ID.MAPPING) return event.start;
  return undefined;
}

/** Returns 1 for a quoted scalar, so that its position is the opening quote. */
function quotes(event: ScalarEvent): number {
  return event.style === SCALAR_STYLE.SINGLE_QUOTED || event.style === SCALAR_STYLE.DOUBLE_QUOTED ? 1 : 0;
}
