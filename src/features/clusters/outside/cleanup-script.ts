import { quoteForSh } from '../../../support/processes/quote-for-sh.js';
import type { OutsideCommand } from '../faults/outside-plan.js';

/** What remains to be done if this process dies now. */
export interface PendingCleanup {
  /** The `end` commands of the active faults, and `teardown`. */
  commands: readonly OutsideCommand[];
  variables: Record<string, string>;
  /** The file that commands append variables to. */
  variableFile: string;
  timeoutMs: number;
  /** The process groups that earlier commands have left running. */
  groups: readonly number[];
}

/** Returns a POSIX shell script that does the cleanup. Each command runs even if the one before it failed or hung. */
export function formatCleanupScript({ commands, variables, variableFile, timeoutMs, groups }: PendingCleanup): string {
  return `${Object.entries(variables)
    .map(([name, value]) => `export ${name}=${quoteForSh(value)}`)
    .join('\n')}
run() {
  while IFS= read -r line; do
    case $line in [A-Za-z_]*=*) command export "$line" ;; esac
  done <${quoteForSh(variableFile)}
  (cd "$1" && exec /bin/sh -c "$2") &
  job=$!
  (sleep ${Math.ceil(timeoutMs / 1000)}; kill -9 $job) &
  timer=$!
  wait $job
  kill $timer
}
${commands.map(({ folder, text }) => `run ${quoteForSh(folder)} ${quoteForSh(text)}`).join('\n')}
${groups.map((group) => `kill -9 -${group}`).join('\n')}
`;
}
