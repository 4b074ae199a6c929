import { linearizability } from '../../../checkers/more/linearizability/checker.js';
import { runChecker } from '../../../checkers/verdict/run-checker.js';
import { detectLogFormat, LOG_FORMATS } from '../../../src/history/logs/read-log.js';
import { createLogSource } from '../../../src/history/logs/source.js';

/** One line of a Jepsen log. The value is EDN. */
export type JepsenEvent = readonly [process: number, type: string, f: string, value: string];

/** An invocation that is followed at once by its completion. */
export function jepsenCall(process: number, f: string, value: string, type = 'ok'): JepsenEvent[] {
  const argument = f === 'read' || f === 'dequeue' ? 'nil' : value;
  return [
    [process, 'invoke', f, argument],
    [process, type, f, value],
  ];
}

/** Checks the events for linearizability. Returns the verdict, followed by the first violation or the reason. */
export function checkJepsenEvents(model: string, events: readonly JepsenEvent[], importOptions = {}): string {
  const lines = events.map(
    ([process, type, f, value]) => `{:process ${process} :type :${type} :f :${f} :value ${value}}`,
  );
  const source = createLogSource(Buffer.from(lines.join('\n')), 'log.edn');
  const history = LOG_FORMATS[detectLogFormat(source)]!.read(source, importOptions);
  const { verdict, violations, why } = runChecker(linearizability, history, { model });
  return [verdict, violations[0]?.summary ?? why].filter((part) => part !== undefined).join(': ');
}
