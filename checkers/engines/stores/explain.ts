/**
 * Puts a store's anomalies into words. Most values here are indexes of one of four kinds:
 *
 *     operation   one request of a client
 *     access      one read or write of a key (`i`, `read`, `write`); `owner` gives its operation
 *     link        joins a read, `access[link]`, to the operation that wrote what it returned, which is its source
 *     position    an operation's place in the causal order; `graph.operation` gives the operation
 *
 * In an anomaly, the read of `link` returned the write `older`, but missed `newer`. The steps show that `newer` follows `older`,
 * and then the chain of links by which `newer` precedes the read.
 */

import type { History } from '../../../src/history/history.js';
import { ownNameAt } from '../../../src/history/meaning.js';
import { type Explanation, failingStep, step } from '../../base/findings.js';
import type { ViolationStep } from '../../base/verdict.js';
import type { StoreLinks } from '../../evidence/stores/links.js';
import { ACCESS } from '../../evidence/stores/log.js';
import type { ClientGuarantee, NodeOfOperation, StoreAnomaly } from './anomalies.js';
import type { LinkChain, StoreGraph } from './causal-graph.js';
import type { OlderRead } from './coverage.js';
import { findOverwriteChain } from './resolve.js';
import type { ReturnedValue } from './returns.js';

/** A longer chain is shown without its middle. */
const MAX_STEPS = 14;
const MAX_ELEMENTS = 3;

/** Formats accesses and chains, with the user's names for operations. */
function createFormatter(history: History, links: StoreLinks, nodeOf: NodeOfOperation) {
  const { log, owner, access } = links;
  const clientOf = (operation: number) => history.processes[history.process[log.invoke[operation]]].participant;
  const keyOf = (i: number) => log.keyOf[log.version[i]];
  const atNode = (operation: number) => (nodeOf(operation) === undefined ? '' : ` at ${nodeOf(operation)}`);
  const rowsOf = (operation: number) => [log.invoke[operation], log.end[operation]];

  /** Formats an access as `put(x, 7)` or `get(x)`. */
  function formatCall(i: number): string {
    const own = ownNameAt(history, log.invoke[owner[i]]);
    const name = own === 'undefined' ? 'txn' : own;
    const isRead = log.kind[i] === ACCESS.read;
    const value = isRead || log.isAbsent(log.version[i]) ? '' : log.valueName(log.version[i]);
    const args = [log.keyName(keyOf(i)), value].filter((text) => text !== '').join(', ');
    const isPart = name === 'txn' || log.first[owner[i] + 1] - log.first[owner[i]] > 1;
    if (isPart)
      return `${name}(${`${isRead ? 'read' : log.kind[i] === ACCESS.write ? 'write' : 'append'} ${args}`.trim()})`;
    return args === '' ? name : `${name}(${args})`;
  }

  const formatOwned = (i: number) => `${clientOf(owner[i])}'s ${formatCall(i)}`;

  /** Returns the access by which an operation wrote what a link is about. */
  function writeOf(operation: number, link: number): number {
    const all = Array.from(
      log.kind.subarray(log.first[operation], log.first[operation + 1]),
      (_, k) => log.first[operation] + k,
    );
    const writes = all.filter((i) => log.kind[i] !== ACCESS.read && keyOf(i) === keyOf(access[link]));
    return writes.findLast((i) => links.cellOf[i] === links.cell[link]) ?? writes.at(-1)!;
  }

  /** Formats what a read returned. Of a collection, only the element that `write` added matters. */
  function formatResult(read: number, write: number, relation: 'with' | 'without'): string {
    const elements = log.collections.get(read);
    if (elements === undefined) return log.valueName(log.version[read]);
    const shown = elements.slice(0, MAX_ELEMENTS).map((element) => log.valueName(element));
    const omitted = elements.length - shown.length;
    const list = `[${shown.join(', ')}${omitted > 0 ? `, and ${omitted} more` : ''}]`;
    if (log.kind[write] === ACCESS.write || elements.length === 0) return list;
    return `${list}, which ${relation === 'with' ? 'includes' : 'lacks'} ${log.valueName(log.version[write])}`;
  }

  function writeStep(write: number): ViolationStep {
    const operation = owner[write];
    const outcome = log.end[operation] < 0 ? ', with an unknown outcome' : '';
    return step(
      `${clientOf(operation)} calls ${formatCall(write)}${atNode(operation)}${outcome}`,
      ...rowsOf(operation),
    );
  }

  const formatRead = (read: number, verb: string, result: string) =>
    `${formatOwned(read)}${atNode(owner[read])} ${verb} ${result}`;

  function chainSteps(chain: LinkChain, sourceOf: (link: number) => number): ViolationStep[] {
    return chain.flatMap((link) => {
      const write = writeOf(sourceOf(link), link);
      const read = access[link];
      const text = formatRead(read, 'returns', formatResult(read, write, 'with'));
      return [writeStep(write), step(text, ...rowsOf(owner[read]))];
    });
  }

  return { clientOf, rowsOf, formatCall, formatOwned, formatRead, formatResult, writeOf, writeStep, chainSteps };
}

export function createStoreExplainer(history: History, links: StoreLinks, nodeOf: NodeOfOperation) {
  const { log, owner, access } = links;
  const { clientOf, rowsOf, formatCall, formatOwned, formatRead, formatResult, writeOf, writeStep, chainSteps } =
    createFormatter(history, links, nodeOf);

  function explainAnomaly(graph: StoreGraph, guarantee: ClientGuarantee, anomaly: StoreAnomaly): Explanation {
    const { link, chain } = anomaly;
    const sourceOf = (one: number) => graph.operation[graph.source[one]];
    const read = access[link];
    const newer = writeOf(graph.operation[anomaly.newer], link);
    const older = graph.source[link] < 0 ? undefined : writeOf(sourceOf(link), link);
    const isOneList = anomaly.is === 'reordered' && access[chain[0]] === read;
    const result = isOneList
      ? [newer, older!].map((write) => log.valueName(log.version[write])).join(' before ')
      : formatResult(read, newer, 'without');
    const steps = [
      ...(older === undefined ? [] : [writeStep(older)]),
      ...chainSteps(findOverwriteChain(graph, anomaly), sourceOf),
      writeStep(newer),
      ...(isOneList ? [] : chainSteps(chain, sourceOf)),
      failingStep(formatRead(read, 'returns', result), ...rowsOf(owner[read])),
    ];
    const observed = formatRead(read, 'returned', result);
    if (isOneList)
      return [
        `${observed}, although ${formatOwned(older!)} causally precedes ${formatOwned(newer)}.`,
        ...shorten(steps),
      ];
    const reader = clientOf(owner[read]);
    function explainRequirement(): string {
      if (chain.length === 0) return `which ${reader} had made before`;
      if (guarantee === 'causal-order' && chain.length > 1) return 'which causally precedes that read';
      const seen = writeOf(sourceOf(chain.at(-1)!), chain.at(-1)!);
      if (owner[seen] === owner[newer]) return `which ${reader} had already read`;
      if (chain.length === 1) return `although ${reader} had read the later ${formatCall(seen)} of the same session`;
      return `although ${reader} had read ${formatOwned(seen)}, which was made after a read of it`;
    }
    const overwritten =
      older === undefined ? '' : ` That write follows ${formatOwned(older)}, which the read returned.`;
    return [`${observed}. It misses ${formatOwned(newer)}, ${explainRequirement()}.${overwritten}`, ...shorten(steps)];
  }

  return {
    explainAnomaly,
    formatOwned,
    describeOlderRead({ link, newer }: OlderRead): string {
      const read = access[link];
      const observed = `${formatRead(read, 'returned', log.valueName(log.version[read]))} (event ${log.end[owner[read]]})`;
      const known = log.session[newer] === log.session[owner[read]] ? 'made' : 'read';
      return `${observed}, although ${clientOf(owner[read])} had ${known} the later write ${formatCall(writeOf(newer, link))}.`;
    },
    explainReturn(reads: ReturnedValue): Explanation {
      const [first, middle, last] = [reads.first, reads.link, reads.last].map((link) => access[link]);
      const [left, other] = [first, middle].map((read) => log.valueName(log.version[read]));
      const write = writeOf(links.source[reads.first], reads.first);
      return [
        `${formatRead(last, 'returned', left)}, although ${clientOf(owner[last])} had read ${left} and then ${other} before. Only ${formatOwned(write)} wrote ${left}, so one of these reads went back.`,
        writeStep(write),
        step(formatRead(first, 'returns', left), ...rowsOf(owner[first])),
        step(formatRead(middle, 'returns', other), ...rowsOf(owner[middle])),
        failingStep(formatRead(last, 'returns', `${left} again`), ...rowsOf(owner[last])),
      ];
    },
    explainCycle(cycle: LinkChain, sources: Int32Array): Explanation {
      const write = writeOf(sources[cycle[0]], cycle[0]);
      const summary = `${formatOwned(access[cycle[0]])} returned the value of ${formatOwned(write)}, which causally follows that read.`;
      return [summary, ...shorten(chainSteps(cycle, (link) => sources[link]))];
    },
    explainUnwritten({ read, version }: StoreLinks['unwritten'][number]): Explanation {
      const value = `${log.collections.has(read) ? 'the element ' : ''}${log.valueName(version)}`;
      const failure = log.failedWrites.get(version);
      const hint = value === '0' ? ' If a key has no value, return null.' : '';
      const why = failure === undefined ? `which no client had written.${hint}` : 'although its write had failed.';
      return [
        `${formatRead(read, 'returned', value)}, ${why}`,
        step(`the write of ${value} fails`, failure),
        failingStep(formatRead(read, 'returns', value), ...rowsOf(owner[read])),
      ];
    },
  };
}

function shorten(all: readonly ViolationStep[]): ViolationStep[] {
  const steps = all.filter((one, i) => one.why !== all[i - 1]?.why || one.events[0] !== all[i - 1].events[0]);
  if (steps.length <= MAX_STEPS) return steps;
  const middle = steps.slice(MAX_STEPS / 2, -MAX_STEPS / 2 + 1);
  const omitted = step(
    `the chain continues through ${middle.length} more writes and reads`,
    ...middle.flatMap(({ events }) => events),
  );
  return steps.toSpliced(MAX_STEPS / 2, middle.length, omitted);
}
