import { join } from 'node:path';
import { replaceFile } from '../../../support/files/replace-file.js';
import { inheritForNode } from '../../../support/processes/inherited-variables.js';
import { isGroupAlive, signalGroup } from '../../../support/processes/process-groups.js';
import type { OutsideCommand, OutsidePlan } from '../faults/outside-plan.js';
import { formatCleanupScript } from './cleanup-script.js';
import { type FinishedCommand, runOutsideCommand } from './run-command.js';
import { listReferencedVariables, type OutsideVariables } from './variables.js';

/** Runs the commands of a plan one at a time, and keeps track of those that must still run. No promise rejects. */
export interface CommandQueue {
  setup(signal: AbortSignal | undefined): Promise<void>;
  /** If instances of one fault overlap, `begin` runs for the first and `end` for the last. */
  beginFault(name: string): Promise<void>;
  endFault(name: string): Promise<void>;
  /** Skips the faults that have not begun, ends the active ones, runs `teardown`, and kills what is left running. */
  close(): Promise<void>;
}

export interface CommandQueueOptions {
  plan: OutsidePlan;
  variables: OutsideVariables;
  /** The variables that commands get, but nodes do not. */
  commandVariables: Record<string, string> & { TOUCHSTONE_ENV: string };
  /** The folder for the logs. */
  folder: string;
  /** The file that must always hold the script for the remaining cleanup. */
  cleanupScript: string;
  onFailure(problem: string): void;
}

export function createCommandQueue(options: CommandQueueOptions): CommandQueue {
  const { plan, variables, commandVariables, folder, cleanupScript, onFailure } = options;
  const timeoutMs = plan.timeout / 1e6;
  /** How many instances of each fault are active. */
  const instances = new Map<string, number>();
  /** The commands that must still run, by label, in the reverse of the order in which they will. */
  const owed = new Map<string, OutsideCommand>();
  /** Finished commands whose background processes are still running. */
  let lingering: FinishedCommand[] = [];
  /** A daemon that has left its group still writes to its command's pipe, so logs stay open until the end. */
  const logClosers: (() => void)[] = [];
  let queue = Promise.resolve();
  let count = 0;
  let isClosing = false;

  function enqueue(work: () => Promise<void>): Promise<void> {
    queue = queue.then(work).catch((error: Error) => onFailure(`cannot run an outside command: ${error.message}`));
    return queue;
  }

  function saveCleanup(): void {
    const script = formatCleanupScript({
      commands: [...owed.values()].reverse(),
      variables: { ...variables.values(), ...commandVariables },
      variableFile: commandVariables.TOUCHSTONE_ENV,
      timeoutMs,
      groups: lingering.map(({ group }) => group!),
    });
    replaceFile(cleanupScript, script, { mode: 0o600 });
  }

  /** `label` is the command's key path in the scenario. */
  async function run(label: string, command: OutsideCommand, signal?: AbortSignal): Promise<void> {
    const log = join(folder, `outside.${++count}.${label.replace(/^faults\./, '')}.log`);
    let malformedLine: number | undefined;
    const inherited = inheritForNode([...(plan.inheritEnv ?? []), ...listReferencedVariables(command.text)]);
    const finished = await runOutsideCommand(command, {
      environment: { ...inherited, ...variables.values(), ...commandVariables },
      timeoutMs,
      log,
      signal,
      onExit() {
        malformedLine = variables.reload();
      },
    });
    owed.delete(label);
    // The ID of a group that has ended may be reused, so it must be forgotten.
    lingering = [...lingering, finished].filter(({ group }) => group !== undefined && isGroupAlive(group));
    logClosers.push(finished.closeLog);
    const { problem, tail } = finished;
    const output = tail === '' ? '' : `. Its output (${log}) ends with:\n${tail}`;
    if (problem !== undefined) onFailure(`the command outside.${label} ${problem}${output}`);
    else if (malformedLine !== undefined)
      onFailure(`line ${malformedLine} of the file $TOUCHSTONE_ENV is not of the form NAME=value`);
    saveCleanup();
  }

  function owe(label: string, command: OutsideCommand | undefined): void {
    if (command !== undefined) owed.set(label, command);
    saveCleanup();
  }

  async function runIfOwed(label: string): Promise<void> {
    if (owed.has(label)) await run(label, owed.get(label)!);
  }

  return {
    setup: (signal) =>
      enqueue(async () => {
        owe('teardown', plan.teardown);
        if (plan.setup !== undefined && signal?.aborted !== true) await run('setup', plan.setup, signal);
      }),
    beginFault(name) {
      const { begin, end } = plan.faults[name]!;
      const others = instances.get(name) ?? 0;
      instances.set(name, others + 1);
      // A fault without `end` leaves nothing in effect that a second instance could share.
      if (others > 0 && end !== undefined) return queue;
      return enqueue(async () => {
        if (isClosing) return;
        owe(`faults.${name}.end`, end);
        await run(`faults.${name}.begin`, begin);
      });
    },
    endFault(name) {
      instances.set(name, instances.get(name)! - 1);
      return instances.get(name) === 0 ? enqueue(() => runIfOwed(`faults.${name}.end`)) : queue;
    },
    async close() {
      isClosing = true;
      await queue;
      for (const label of [...owed.keys()].reverse()) await enqueue(() => runIfOwed(label));
      for (const { group } of lingering.splice(0)) signalGroup(group!, 'SIGKILL');
      for (const closeLog of logClosers.splice(0)) closeLog();
    },
  };
}
