import { Option } from 'commander';
import { SELECTABLE_LEVELS } from '../../../checkers/engines/transactions/levels.js';
import { MODEL_NAMES } from '../../app/model-names.js';
import { LOG_FORMATS } from '../../history/logs/read-log.js';
import { checkAllInputs } from '../check/check-all.js';
import type { AddCommand } from '../command.js';
import { setExtensibleAction } from '../command-extension.js';
import {
  addCheckCommandFlags,
  type CheckCommandFlags,
  parseCheckCommandFlags,
  resolveCheckInputs,
} from '../flags/check-inputs.js';
import { HTML_OPTION } from '../output/report-files.js';

/**
 * `touchstone check`. The exit code reflects the history's own verdict, even if its scenario expected a violation. The
 * steps and final balances must still match the scenario.
 */
export const addCheckCommand: AddCommand = (program, console, finish) => {
  const command = program
    .command('check')
    .description('check recorded histories, logs of other tools, or assignment outputs')
    .argument(
      '[history...]',
      "a run's history.jsonl, a handwritten history, another tool's log, or a folder of runs such as Jepsen's store/; - reads standard input",
    );
  addCheckCommandFlags(command, new Option(...HTML_OPTION)).addHelpText('after', HELP);
  setExtensibleAction(command, console, finish, async (files, options: CheckCommandFlags) => {
    const selection = await parseCheckCommandFlags(options);
    return checkAllInputs(resolveCheckInputs(files, options), selection, options, console);
  });
};

const HELP = `
A recorded run must also meet its scenario's expected step results and final balances, unless --checker, --level or
--model selects specific checks.

Isolation levels: ${SELECTABLE_LEVELS.join(', ')}.
The levels are only partially ordered: for example, neither serializable nor strict-snapshot-isolation implies the other.
"strict" is short for strict-serializable. The levels causal, prefix and strong-session-* also respect session order, and
strict-* respects real-time order.

Models: ${Object.keys(MODEL_NAMES).join(', ')}.

Formats:
${Object.entries(LOG_FORMATS)
  .map(([name, { says: description }]) => `  ${name.padEnd(10)}  ${description}`)
  .join('\n')}

specs/logs.md describes each format and how it is checked.

Examples:
  touchstone check runs/contention-42/history.jsonl
  touchstone check runs/*/history.jsonl --checker mutual-exclusion --checker lamport-clock
  touchstone check runs/lock-1/history.jsonl --system ./lock.yaml
  touchstone check history.jsonl --json | jq .runs[0].verdict
  touchstone check store/latest/history.edn --level snapshot-isolation
  touchstone check store/ --model cas-register --initial 0
  touchstone check history.edn --level strict --certificate proof.json; touchstone verify proof.json history.edn
  touchstone check etcd.log; touchstone check runs/my-run/history.jsonl --model bank
  touchstone check bank.json --format json --total 100 --negative-balances
  zstd -dc hist.txt.zst | touchstone check - --format plume --level causal
  touchstone check --system branch-bank --input input.json --output output.json
  touchstone check --system branch-bank --input input.json submissions/* --csv marks.csv
  touchstone check --system paxos-bank --input input.csv --patterns patterns.txt submissions/*

With --system and --input but no --output, each argument is a submission: a file that holds one program's output, or a
directory that holds its parts. If a directory holds several outputs, as files or subdirectories, each one is a separate
submission.

Exit codes: 0 all checks passed, 1 a violation or unmet expectation, 2 bad usage or unreadable input, 3 undecided,
4 the run exceeded the limit on traffic.
`;
