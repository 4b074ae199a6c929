import { NO_VALUE, type RegisterCall } from './graph.js';
import type { RegisterRefutation } from './refutation.js';
import type { RegisterTimeline } from './timeline.js';

/** For each producer that is the only possible source for some call, the first such call to complete. */
type Dependents = Map<RegisterCall, RegisterCall>;

/** Tracks which producers of one value are ruled out. Separators only get later, so they stay ruled out. */
interface Sources {
  /** The indexes of the first two producers that are still possible. */
  first: number;
  second: number;
  /** Of those that are ruled out, the one that may have taken effect last. */
  lastRuledOut: RegisterCall | undefined;
}

/**
 * Finds, without searching, a call that finds a value that cannot be there. Such a call needs a source: a producer of
 * the value, or the initial state. A source is ruled out if a call that leaves another value, the separator, lies
 * entirely in between. If only one source remains, it took effect before the call completed, even if it timed out.
 *
 *     write 1 |--------------------------------- (timed out)
 *               read 1 |--|                      so the write has taken effect by now
 *                           write 2 |--|         the separator
 *                                        read 1 |--|    has no source
 */
export function findStaleRead({ values, events, initialValues }: RegisterTimeline): RegisterRefutation | undefined {
  const isInitial = new Set(initialValues);
  const sourcesByValue = values.map((): Sources => ({ first: 0, second: 1, lastRuledOut: undefined }));
  const separators = createSeparatorTracker();
  const dependents: Dependents = new Map();
  for (const { call, isEnd } of events) {
    const { finds } = call.effect;
    if (isEnd) separators.add(call);
    if (isEnd || finds === NO_VALUE) continue;
    const separator = separators.latestFor(finds);
    if (separator === undefined && isInitial.has(finds)) continue;
    const { producers } = values[finds];
    const sources = sourcesByValue[finds];
    ruleOutSources(sources, producers, separator?.invoke ?? -1, dependents);
    const isInTime = (index: number) => index < producers.length && producers[index].invoke < call.end;
    if (isInTime(sources.second)) continue;
    if (isInTime(sources.first)) {
      if (call.end < deadlineOf(producers[sources.first], dependents)) dependents.set(producers[sources.first], call);
      continue;
    }
    const { task } = call;
    if (separator === undefined || (!isInTime(0) && !isInitial.has(finds))) return { reason: 'never-written', task };
    const source = sources.lastRuledOut;
    const earlierRead = source === undefined ? undefined : (dependents.get(source) ?? source.observedBy)?.task;
    return { reason: 'overwritten', task, separator: separator.task, lastSource: source?.task, earlierRead };
  }
  return undefined;
}

function deadlineOf(producer: RegisterCall, dependents: Dependents): number {
  return (dependents.get(producer) ?? producer).end;
}

/** Moves past the producers that had taken effect before `time`. */
function ruleOutSources(sources: Sources, producers: readonly RegisterCall[], time: number, dependents: Dependents) {
  function skipFrom(start: number): number {
    let index = start;
    for (; index < producers.length && deadlineOf(producers[index], dependents) < time; index++) {
      const last = sources.lastRuledOut;
      if (last === undefined || deadlineOf(last, dependents) < deadlineOf(producers[index], dependents))
        sources.lastRuledOut = producers[index];
    }
    return index;
  }
  sources.first = skipFrom(sources.first);
  sources.second = skipFrom(Math.max(sources.second, sources.first + 1));
}

/** The best separator is the completed call that was invoked last, among those that leave another value. */
function createSeparatorTracker() {
  let latest: RegisterCall | undefined;
  /** Leaves a different value than `latest`. */
  let runnerUp: RegisterCall | undefined;
  return {
    add(call: RegisterCall): void {
      if (call.effect.leaves === NO_VALUE) return;
      const isSameValue = call.effect.leaves === latest?.effect.leaves;
      if (call.invoke > (latest?.invoke ?? -1)) {
        if (!isSameValue) runnerUp = latest;
        latest = call;
      } else if (!isSameValue && call.invoke > (runnerUp?.invoke ?? -1)) runnerUp = call;
    },
    latestFor: (value: number) => (value === latest?.effect.leaves ? runnerUp : latest),
  };
}
