import type { EventLine, NewEvent } from '../../../history/event.js';
import { lazyJsonText } from '../../../history/json/lazy-json.js';
import type { RunnerOptions } from '../../../run/runner/runner.js';

/** Receives an event as it is recorded, with its time in ns and its index. A `body` is a string. */
export type EventObserver = (event: EventLine, time: number, row: number) => void;

/**
 * Returns a recorder factory that also passes each event to `observer`. Events are often recorded from within a node's
 * handler, so an exception from the observer fails the run instead of looking like a crash of that node.
 */
export function observeEvents(factory: RunnerOptions['recorder'], observer: EventObserver): RunnerOptions['recorder'] {
  return (now, fail) => {
    const recorder = factory(now, fail);
    let hasFailed = false;
    return {
      get count() {
        return recorder.count;
      },
      flush: recorder.flush,
      seal: recorder.seal,
      record(event) {
        const row = recorder.record(event);
        try {
          if (!hasFailed) observer(withTextBody(event), Math.floor(now()), row);
        } catch (error) {
          hasFailed = true;
          fail(error as Error);
        }
        return row;
      },
    };
  };
}

function withTextBody(event: NewEvent): EventLine {
  const { body } = event;
  if (body === undefined || typeof body === 'string') return event as EventLine;
  return { ...event, body: body instanceof Uint8Array ? Buffer.from(body).toString() : lazyJsonText(body) };
}
