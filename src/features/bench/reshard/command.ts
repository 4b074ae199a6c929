import { existsSync, statSync } from 'node:fs';
import { EXIT } from '../../../app/exit-code.js';
import { parseImbalanceFlag, parseIntegerFlag } from '../../../app/options/numbers.js';
import { UsageError } from '../../../app/usage-error.js';
import { formatReshardPlan } from '../../../banks/reshard/format.js';
import { planResharding } from '../../../banks/reshard/plan.js';
import { maxClusterSize } from '../../../banks/reshard/problem.js';
import type { LayoutFlags, ProblemOfFile } from '../../../banks/reshard/problem-of-file.js';
import type { AddCommand } from '../../../cli/command.js';
import { parseHistory, readHistoryFile } from '../../../history/io/read.js';
import { isPipe, openLogSource, readLogHead } from '../../../history/logs/source.js';
import { escapeTerminal } from '../../../report/escape.js';
import { formatThousands } from '../../../support/text/pluralize.js';
import { DEFAULT_IMBALANCE, DEFAULT_RESHARD_WINDOW } from '../../../system/resharding.js';
import { DEFAULT_INPUT_ITEMS, problemOfInput } from '../../courses/banks/sharded/input-problem.js';
import { decodeAssignmentText, readTextArgument } from '../../courses/inputs/read-text.js';
import { problemOfHistory } from '../reshard/history-problem.js';

interface Flags {
  clusters?: string;
  items?: string;
  imbalance?: string;
  last?: string;
  maxMoves?: string;
  minGain?: string;
  keepUntouched?: true;
  seed?: string;
  json?: true;
}

/** As in the configuration of paxos-bank. */
const MAX_CLUSTERS = 100;
/** An account in an assignment input has at most nine digits. */
const MAX_ITEMS = 1e9;
/** From this many transfers on, planning takes seconds, so the command says what it is doing. */
const ANNOUNCED_TRANSFERS = 200_000;

/** `touchstone reshard`. */
export const addReshardCommand: AddCommand = (program, console, finish) => {
  program
    .command('reshard')
    .description('plan which accounts to move so that fewer transfers cross clusters')
    .argument('<file>', 'a history of paxos-bank or shard-bank, or an assignment input; - for standard input')
    .option('--clusters <K>', 'the number of clusters of an assignment input (default: one per contact server, or 3)')
    .option('--items <N>', `the number of accounts of an assignment input (default: ${DEFAULT_INPUT_ITEMS})`)
    .option('--imbalance <share>', `how far a cluster may exceed the average size (default: ${DEFAULT_IMBALANCE})`)
    .option('--last <N>', `use only the last N transfers (default: ${DEFAULT_RESHARD_WINDOW})`)
    .option('--max-moves <N>', 'move at most N accounts')
    .option('--min-gain <N>', 'make only moves that save at least N cross-shard transfers each (default: 0)')
    .option('--keep-untouched', 'never move an account without transfers, even to make room for a busy one')
    .option('--seed <N>', 'the seed of the search (default: 1)')
    .option('--json', 'print the plan as JSON')
    .addHelpText('after', HELP)
    .action((file: string, flags: Flags) => {
      const { layout, last, options } = parseFlags(flags);
      const { warnings, accountsOf, ...problem } = readReshardProblem(file, layout);
      const warn = (text: string) => console.err(`${escapeTerminal(text)}\n`);
      for (const warning of warnings) warn(warning);
      const bound = maxClusterSize(problem, options.imbalance);
      for (const cluster of problem.clusters.filter((name) => problem.sizes[name] > bound))
        warn(`${cluster} already has more than ${formatThousands(bound)} accounts. The plan will not let it grow.`);
      const transactions = problem.transactions.slice(-last);
      if (transactions.length >= ANNOUNCED_TRANSFERS)
        warn(`Planning from ${formatThousands(transactions.length)} transfers...`);
      const plan = planResharding({ ...problem, transactions, ...(!flags.keepUntouched && { accountsOf }) }, options);
      const lines = flags.json
        ? [JSON.stringify(plan, null, 2)]
        : formatReshardPlan(plan).map((line) => escapeTerminal(line));
      console.out(`${lines.join('\n')}\n`);
      finish(EXIT.asExpected);
    });
};

function parseFlags(flags: Flags) {
  return {
    layout: {
      clusters: parseCount('--clusters', flags.clusters, 1, MAX_CLUSTERS),
      items: parseCount('--items', flags.items, 1, MAX_ITEMS),
    },
    last: parseCount('--last', flags.last, 1) ?? DEFAULT_RESHARD_WINDOW,
    options: {
      imbalance: flags.imbalance === undefined ? DEFAULT_IMBALANCE : parseImbalanceFlag(flags.imbalance),
      maxMoves: parseCount('--max-moves', flags.maxMoves, 0),
      minGain: parseCount('--min-gain', flags.minGain, 0),
      seed: parseCount('--seed', flags.seed, 0),
    },
  };
}

function parseCount(flag: string, text: string | undefined, min: number, max = Infinity): number | undefined {
  if (text === undefined) return undefined;
  const value = parseIntegerFlag(flag, text, min);
  if (value > max) throw new UsageError(`${flag} must be at most ${max}, but got ${value}.`);
  return value;
}

const HELP = `
Examples:
  touchstone reshard input.csv
  touchstone reshard input.csv --clusters 4 --items 12000 --imbalance 0.1
  touchstone reshard runs/my-run-42/history.jsonl --max-moves 100 --min-gain 2 --json

Each move is printed as (ACCOUNT, FROM, TO), where c1 is the first cluster. The command only plans: it moves nothing.
Exit codes: 0 a plan was printed, even an empty one, 2 bad usage or input.
`;

/** A pipe is read into memory, and may be decoded as one string. */
const MAX_PIPED_BYTES = 2 ** 28;

/** Reads a history or an assignment input, depending on how the file starts. `-` is standard input. */
function readReshardProblem(file: string, flags: LayoutFlags): ProblemOfFile {
  if (file !== '-' && (!existsSync(file) || statSync(file).isDirectory()))
    throw new UsageError(
      `${file}: ${existsSync(file) ? 'this is a directory' : 'no such file'}. Pass the history.jsonl of a run, or an assignment input.`,
    );
  // A pipe can be read only once.
  const piped = isPipe(file) ? openLogSource(file, () => MAX_PIPED_BYTES) : undefined;
  const { name, bytes, size } = piped ?? readLogHead(file);
  if (/^\s*\{/.test(bytes.toString('utf8', 0, Math.min(size, 256))))
    return problemOfHistory(piped ? parseHistory(bytes.subarray(0, size), name) : readHistoryFile(file), name, flags);
  const input = piped ? decodeAssignmentText(bytes.subarray(0, size), name) : readTextArgument('reshard', file);
  return problemOfInput(input, flags);
}
