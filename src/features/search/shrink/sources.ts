import { clientOperationsOf, ENDED_OK } from '../../../../checkers/evidence/calls/operations.js';
import { rowsOfKind } from '../../../../checkers/evidence/events/event-index.js';
import { GIVEN_CLIENT } from '../../../history/event.js';
import type { History } from '../../../history/history.js';
import { type ReferenceEvent, replaceReferences, withReferenceSource } from '../../../history/references.js';
import { firstAbove } from '../../../support/numbers.js';
import { slugify } from '../../../support/text/slug.js';
import type { PlannedOperation } from './candidate.js';

/**
 * A server may hand out other IDs in a smaller run, so a candidate has references in place of their values. Each names the very
 * step whose result was used, and a candidate without that step is invalid.
 */

type Links = Partial<Pick<PlannedOperation, 'arguments' | 'name' | 'sources'>>;

const MAX_STEM_LENGTH = 20;

/** Returns, by invocation, the fields of each operation that has references or is referred to. */
export function readOperationLinks(history: History): Map<number, Links> {
  const links = new Map<number, Links>();
  const { invoke, ending, client, isGiven, isHarness } = clientOperationsOf(history);
  const link = (row: number, fields: Links) => links.set(row, { ...links.get(row), ...fields });
  for (const [i, row] of invoke.filter((_, one) => isGiven(one) && ending[one] === ENDED_OK).entries())
    link(row, { name: `${GIVEN_CLIENT}-${i + 1}` });
  let count = 0;
  function nameOf(row: number): string {
    const name = links.get(row)?.name ?? `${slugify(String(history.body(row).do), MAX_STEM_LENGTH)}-${++count}`;
    link(row, { name });
    return name;
  }
  for (const row of rowsOfKind(history, 'run', 'reference')) {
    const event = history.body(row) as unknown as ReferenceEvent;
    let i = firstAbove(invoke, row);
    while (i < invoke.length && client(i) !== event.client) i++;
    if (i === invoke.length || isHarness(i)) continue;
    const used = Object.entries(event.sources);
    const pinned = new Map(used.map(([from, source]) => [from, { from: withReferenceSource(from, nameOf(source)) }]));
    const steps = used.filter(([, source]) => !isGiven(firstAbove(invoke, source) - 1));
    link(invoke[i], {
      arguments: replaceReferences(event.arguments, pinned),
      sources: steps.map(([, one]) => nameOf(one)),
    });
  }
  return links;
}

/** Adds the operations of `all` that the kept ones refer to, each just before its first use and by the same client. */
export function withSources(kept: readonly PlannedOperation[], all: readonly PlannedOperation[]): PlannedOperation[] {
  const added = new Set<string | undefined>();
  function expand(operation: PlannedOperation): PlannedOperation[] {
    const { client, after, name, sources = [] } = operation;
    const before = sources.flatMap((source) => {
      const found = added.has(source) ? undefined : all.find((one) => one.name === source);
      return found === undefined ? [] : expand({ ...found, client, after });
    });
    // A guess may repeat an operation, but not its name.
    const own = name !== undefined && added.has(name) ? { ...operation, name: undefined } : operation;
    added.add(name);
    return [...before, own];
  }
  return kept.flatMap(expand);
}
