import { finalReadsOf } from '../../../../checkers/evidence/replicas/final-reads.js';
import type { EventLine } from '../../../history/event.js';
import type { History } from '../../../history/history.js';
import type { Scenario } from '../../../scenario/scenario.js';
import { courseOf } from '../banks/courses.js';
import type {
  AssignmentCommand,
  AssignmentInput,
  AssignmentOperation,
  AssignmentPrinter,
} from '../course/assignment.js';
import { clientOfOperation, createCommandOutput } from './command-output.js';

/**
 * Translates an assignment input into a scenario document. By default each node has its own client: c1 uses n1, c2 uses
 * n2, and so on.
 */
export function assignmentInputToScenario(
  system: string,
  input: AssignmentInput,
  title: string,
): Record<string, unknown> {
  return {
    scenario: title,
    system,
    nodes: { count: input.nodes.length },
    config: input.config,
    steps: input.commands.flatMap((command) => assignmentStep(input.nodes, command) ?? []),
  };
}

/** Returns the scenario step that executes a command, or undefined for a print. */
export function assignmentStep(
  nodes: readonly string[],
  command: AssignmentCommand,
): Record<string, unknown> | undefined {
  if ('wait' in command) return { wait: `${command.wait / 1e6}ms` };
  if ('settle' in command) return { until: 'settled' };
  if ('fault' in command) return { fault: command.fault, as: command.as };
  if ('heal' in command) return { heal: command.heal };
  if ('reshard' in command) return { reshard: command.reshard };
  if ('together' in command) return { together: command.together.map((operation) => toStep(nodes, operation)) };
  return 'do' in command ? toStep(nodes, command.do) : undefined;
}

function toStep(nodes: readonly string[], operation: AssignmentOperation): Record<string, unknown> {
  const at = operation.followsMoves === true ? {} : { at: operation.at };
  return { client: clientOfOperation(nodes, operation), ...at, do: { [operation.operation]: operation.arguments } };
}

/**
 * Yields the lines that the assignment's program would have printed during a run. `stepRows[i]` is the number of events
 * that had been recorded when step `i` finished. If the run ended early, so does the output.
 */
export function* assignmentOutputLines(
  input: AssignmentInput,
  printer: AssignmentPrinter,
  history: History,
  stepRows: readonly number[],
) {
  yield* printer.onStart();
  const output = createCommandOutput(input.nodes, printer);
  let observed = 0;
  let step = 0;
  for (const command of input.commands) {
    const rows = 'print' in command ? observed : stepRows[step++];
    if (rows === undefined) return;
    for (; observed < rows; observed++) output.onEvent(toEventLine(history, observed), history.time[observed]!);
    yield* output.linesAfter(command, { history, length: observed });
  }
}

/**
 * Returns the final state as the assignment's program would print it. Scenarios without steps print nothing, because a
 * workload's ledger would fill the screen.
 */
export function finalAssignmentOutput(scenario: Scenario, history: History): string[] {
  if (scenario.steps === undefined) return [];
  const printer = courseOf(scenario.definition)?.createPrinter(
    scenario.config,
    history.header.nodes,
    history.header.host,
  );
  for (let row = 0; row < history.length; row++) printer?.onEvent(toEventLine(history, row), history.time[row]!);
  const finalReads = finalReadsOf(history).dumps.filter(({ isComplete }) => isComplete);
  return printer?.finalOutput(new Map(finalReads.map(({ node, accounts }) => [node, accounts]))) ?? [];
}

/** Rebuilds an event in the form that was passed to the recorder, with the fields that printers use. */
function toEventLine(history: History, row: number): EventLine {
  const { v, k } = history.kinds[history.kind[row]!]!;
  const process = history.processes[history.process[row]!];
  const body = history.bodyText(row);
  // Assign the fields one by one: spreads take several times as long, and this runs for every event.
  const line: EventLine = { v, k };
  if (process !== undefined) {
    line.node = process.participant;
    line.life = process.life;
  }
  if (body !== '') line.body = body;
  if (v === 'client') line.why = history.why(row);
  if (v === 'relay' && (k === 'deliver' || k === 'hold' || k === 'drop')) {
    const sent = history.ref[row]!;
    const from = history.processes[history.process[sent]!];
    if (from === undefined) return line;
    line.delivery = history.seq[row]!;
    line.from = from.participant;
    line.fromLife = from.life;
    line.fromSeq = history.seq[sent]!;
    return line;
  }
  line.seq = history.seq[row]!;
  if (history.type[row]! >= 0) line.type = history.types[history.type[row]!]!;
  if (history.to[row]! >= 0) line.to = history.participants[history.to[row]!]!;
  if (history.seen[row]! >= 0) line.seen = history.seen[row]!;
  if (!Number.isNaN(history.clock[row]!)) line.clock = history.clock[row]!;
  return line;
}
