import type { EventLine } from '../../../history/event.js';
import type {
  AssignmentCommand,
  AssignmentOperation,
  AssignmentPrinter,
  AssignmentReply,
  RecordedEvents,
} from '../course/assignment.js';

/** Produces the assignment output of one run, a command at a time. */
export interface CommandOutput {
  /** Observes the next event of the run, with its time in ns. Its body must be a string. */
  onEvent(event: EventLine, time: number): void;
  /** Returns the lines for a command. Call it once per command, when its step has finished. */
  linesAfter(command: AssignmentCommand, recorded?: RecordedEvents): string[];
}

/** Creates the output of a run, whether it is live or read back from its history. */
export function createCommandOutput(nodes: readonly string[], printer: AssignmentPrinter): CommandOutput {
  /** The completion events since the last command, by client, and how many of them have been printed. */
  const completions = new Map<string, { events: EventLine[]; printed: number }>();

  function takeReply(operation: AssignmentOperation): AssignmentReply {
    const own = completions.get(clientOfOperation(nodes, operation));
    const event = own?.events[own.printed++];
    if (event?.k === 'ok') return { result: JSON.parse(String(event.body ?? '{}')) as Record<string, unknown> };
    return { why: event?.why || 'no answer', isOpen: event?.k !== 'fail' };
  }

  return {
    onEvent(event, time) {
      printer.onEvent(event, time);
      if (event.v !== 'client' || event.k === 'invoke') return;
      if (!completions.has(event.node!)) completions.set(event.node!, { events: [], printed: 0 });
      completions.get(event.node!)!.events.push(event);
    },
    linesAfter(command, recorded) {
      if ('print' in command) return printer.print(command.print, command.node, recorded, command.isTyped);
      const lines = operationsOf(command)
        .filter(({ isSilent }) => !isSilent)
        .flatMap((operation) => printer.onReply(operation, takeReply(operation)));
      completions.clear();
      return lines;
    },
  };
}

/** By default each node has its own client: c1 uses n1, c2 uses n2, and so on. */
export function clientOfOperation(nodes: readonly string[], { client, at }: AssignmentOperation): string {
  return client ?? `c${nodes.indexOf(at) + 1}`;
}

function operationsOf(command: AssignmentCommand): AssignmentOperation[] {
  return 'do' in command ? [command.do] : 'together' in command ? command.together : [];
}
