import type { History } from '../../../../history/history.js';
import type { LogSource } from '../../../../history/logs/source.js';
import { readTranslatedLog } from './translated.js';

/** Reads Maelstrom's `echo`. The value of an invoke is the payload, and that of a completion is the whole reply. */
export function readJepsenEcho(source: LogSource, isJson: boolean): History {
  return readTranslatedLog(source, isJson, {
    name: 'echo',
    checker: 'echo',
    functions: ['echo'],
    translate: ({ invoke, ok }) => ({
      request: { do: 'echo', echo: invoke.value ?? null },
      result: { echo: (ok?.value as { echo?: unknown } | null | undefined)?.echo ?? null },
    }),
  });
}
