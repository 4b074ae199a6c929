import type { Command } from 'commander';

/** A long `--help` begins with the command's common flags, which are those that no topic lists. The topics follow in this order. */
const TOPICS: Readonly<Record<string, string>> = {
  'Generated scenarios:': '--with-faults --without-faults --generate',
  'Derived scenarios:': '--max-steps --max-pairs',
  'Shrinking:': '--shrink --no-shrink --rule --shrink-timeout',
  'Workload:': `--cross-shard --read-only --distribution --zipf-exponent --warmup --topology --key-count --max-txn-length
    --max-writes-per-key`,
  'Network and faults:': '--latency --latency-dist --nemesis --nemesis-interval --fault',
  'Resharding:': '--reshard --imbalance --max-moves --min-gain',
  'Nodes and clients:': '--nodes --nodes-file --transport --simulator --mix --client --mutant --nats',
  'Looking inside a run:': '--at --exec --on',
  'Verdict:': '--checker --black-box --min-ok --min-tps --max-p99 --availability --consistency-models',
  'Logs of other tools:': '--format --total --negative-balances --preloaded --no-preloaded --initial --nil-reads',
  'Output:': `--out --verbose --html --json --junit --csv --markdown --badge --pcap --certificate --print-scenario
    --save-scenario --log-stderr --log-net-send --log-net-recv`,
  'Course assignments:': '--input --output --sets --patterns --program --program-output --program-timeout',
  'Several machines:': `--shard --merge --workers --wait-for-workers --creds --nkey --tlsca --tlscert --tlskey --external
    --listen --join-timeout`,
};

const MAX_UNGROUPED_FLAGS = 15;

/** Groups the flags in a command's help by topic, if there are many. */
export function groupFlags(command: Command): void {
  if (command.options.length <= MAX_UNGROUPED_FLAGS) return;
  for (const [heading, flags] of Object.entries(TOPICS))
    for (const flag of flags.split(/\s+/)) command.options.find(({ long }) => long === flag)?.helpGroup(heading);
  const headings = Object.keys(TOPICS);
  // Commander would order the groups by their first flags.
  command.configureHelp({
    groupItems: (_all, visible, headingOf) =>
      new Map([...Map.groupBy(visible, headingOf)].sort(([a], [b]) => headings.indexOf(a) - headings.indexOf(b))),
  });
}
