import type { AddCommand } from './command.js';

/** A feature that only adds flags to a command supplies a `CommandExtension` instead (command-extension.ts). */
export interface CommandRow {
  name: string;
  /** The help lists the commands in ascending order of this number. */
  position: number;
  summary: string;
  /** Imports the command, so that a start loads only the code that it needs. */
  load(): Promise<AddCommand>;
  /** Set if the command waits for a user or for work until it is stopped, so that its silence needs no progress line. */
  mayIdle?: true;
  /** Replacements for the usual exit codes, if the command stands in for another tool. */
  exitCodes?: Readonly<Record<number, number>>;
}

const CORE_COMMANDS: readonly CommandRow[] = [
  {
    name: 'run',
    position: 10,
    summary: 'run scenarios, record every event, and check the history',
    load: async () => (await import('./commands/run.js')).addRunCommand,
  },
  {
    name: 'check',
    position: 20,
    summary: 'check histories, logs of other tools or assignment outputs',
    load: async () => (await import('./commands/check.js')).addCheckCommand,
  },
  {
    name: 'init',
    position: 30,
    summary: 'create a starter node, or the system file of a service',
    load: async () => (await import('./commands/init.js')).addInitCommand,
  },
  {
    name: 'conform',
    position: 40,
    summary: 'run the conformance suite of a node or a service',
    load: async () => (await import('./commands/conform.js')).addConformCommand,
  },
  {
    name: 'show',
    position: 60,
    summary: "print a history's events, violations, traffic or logs",
    load: async () => (await import('./commands/show.js')).addShowCommand,
  },
  {
    name: 'report',
    position: 70,
    summary: 'write an HTML report of a history',
    load: async () => (await import('./commands/report.js')).addReportCommand,
  },
  {
    name: 'list',
    position: 90,
    summary: 'list systems, scenarios, rules, faults, mutants and more',
    load: async () => (await import('./commands/list.js')).addListCommand,
  },
  {
    name: 'join',
    position: 170,
    mayIdle: true,
    summary: 'run one node of a run that was started with --external',
    load: async () => (await import('./commands/join.js')).addJoinCommand,
  },
  {
    name: 'completion',
    position: 180,
    summary: 'print a tab-completion script for bash, zsh or fish',
    load: async () => (await import('./commands/completion.js')).addCompletionCommand,
  },
];

export const COMMANDS: Readonly<Record<string, CommandRow>> = Object.fromEntries(
  CORE_COMMANDS.map((row) => [row.name, row]),
);

/** Returns the code with which a command line exits. */
export function translateExitCode([command = '']: readonly string[], code: number): number {
  return COMMANDS[command]?.exitCodes?.[code] ?? code;
}
