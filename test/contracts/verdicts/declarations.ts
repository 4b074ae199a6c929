import type { ObligationKind } from '../../../checkers/base/obligation.js';

/**
 * What each key of a scenario or system file, and each flag, means for the verdict:
 * - a list of kinds: it asks for something, and obligations of these kinds stay open or are violated without it;
 * - `setting`: it asks for nothing by itself. It says how to run, check or print, or refines a key that has an obligation;
 * - `own-exit-code`: it asks for something that its command decides without obligations.
 */
type Meaning = [ObligationKind, ...ObligationKind[]] | 'setting' | 'own-exit-code';

/** Each of the parents has each of the keys. Both are separated by whitespace. `NAME` is a key that the user chooses. */
type Declaration = [parents: string, meaning: Meaning, keys: string];

/** Returns the path of each key under each parent. */
export function under(parents: string, keys: string): string {
  return parents
    .split(/\s+/)
    .flatMap((parent) => keys.split(/\s+/).map((key) => `${parent}.${key}`))
    .join(' ');
}

const FILES = 'scenario system';
const TIMED_FAULTS = 'scenario.faults scenario.steps.fault';
const RANDOM_FAULTS = under(TIMED_FAULTS, 'random.of');
const FAULTS = `${TIMED_FAULTS} ${RANDOM_FAULTS}`;
const FAULT_NAMES = `partition pause delay loss reorder duplicate reset-connections split crash power-loss torn-write
  failed-sync slow-sync disk-full skew bit-flip broker command cut stall lose-reply wipe upgrade
  restart failover drop-connections`;
const DISTRIBUTIONS = `${under(FAULTS, 'delay by')} ${under(TIMED_FAULTS, 'random.every random.for')}
  scenario.network.delay scenario.workload.think scenario.workload.periods.think`;
const OPERATION_STEPS = 'scenario.steps scenario.steps.together';
const FINAL_STATES = 'scenario.finally scenario.finally.anyOf';
const CHECKS = under(FILES, 'checks');
const CHECK_NAMES = `mutual-exclusion lamport-clock read-your-writes monotonic-reads monotonic-writes writes-follow-reads
  hash-chain replica-agreement money-conservation exactly-once snapshot-consistency causal-delivery vector-clock recency
  serializability linearizability set counter unique-ids echo stats message-log consensus atomic-commit lock-safety compare
  causal-order durability resharding invariants protocol progress`;
const MEMBER_GROUPS = 'system.members system.members.groups.NAME';

export const DECLARATIONS: readonly Declaration[] = [
  // Scenarios
  ['scenario', ['completion', 'safety', 'check', 'property'], 'system'],
  ['scenario', ['answers', 'effect', 'load', 'recovery'], 'workload steps'],
  ['scenario', ['serving'], 'nodes'],
  ['scenario', ['fault', 'fault-effect', 'recovery'], 'faults'],
  ['scenario', ['check', 'property'], 'consistency'],
  ['scenario', ['expectation'], 'expect finally targets'],
  ['scenario', ['completion', 'check'], 'program'],
  ['scenario', ['workload'], 'stalls'],
  ['scenario', ['search'], 'kept'],
  [
    'scenario',
    'setting',
    'scenario matrix requirements seed host revision generated digest network simulator recorded',
  ],
  ['scenario', ['expectation'], 'emits'],
  ['scenario.emits', ['expectation'], 'expect count'],
  ['scenario.emits', ['expectation', 'effect'], 'inOrder'],
  ['scenario.emits', 'setting', 'per requirement'],
  ['scenario.emits scenario.emits.inOrder', 'setting', 'message from to event node having'],
  [
    under('scenario.emits', 'having.NAME inOrder.having.NAME expect.NAME count'),
    ['expectation'],
    'between oneOf noneOf',
  ],
  ['scenario.nodes', 'setting', 'count ids run'],
  ['scenario.nodes.NAME', 'setting', 'run'],
  ['scenario.nodes.run scenario.nodes.NAME.run', 'setting', 'mutant peer command transport inheritEnv'],
  ['scenario.network', ['workload'], 'loss duplicate'],
  ['scenario.network', 'setting', 'delay order inbox'],
  ['scenario.stalls', ['workload'], 'at'],
  ['scenario.stalls', ['workload'], 'every'],
  ['scenario.stalls', 'setting', 'for node life nth'],
  ['scenario.program', 'setting', 'name input sets output patterns timeout'],
  ['scenario.kept', 'setting', 'rule nearby idle'],
  ['scenario.expect', ['expectation', 'search'], 'fail'],
  ['scenario.targets', ['expectation'], 'availability messagesPerOperation medianStableLatency maxStableLatency'],
  [FINAL_STATES, ['expectation'], 'balances'],
  [`scenario.finally ${under(OPERATION_STEPS, 'expect')}`, ['expectation'], 'anyOf'],
  [under(FINAL_STATES, 'balances.NAME'), ['expectation'], 'between oneOf'],
  [under(OPERATION_STEPS, 'expect.NAME expect.anyOf.NAME'), ['expectation'], 'between oneOf noneOf'],
  [DISTRIBUTIONS, 'setting', 'constant uniform exponential'],

  // Workloads and steps
  ['scenario.workload', ['load'], 'operations rate'],
  ['scenario.workload', ['workload', 'effect', 'snapshot'], 'mix'],
  ['scenario.workload', ['workload'], 'clients periods reshard'],
  ['scenario.workload', ['recovery', 'serving'], 'calm'],
  ['scenario.workload', ['workload'], 'reads crossShard'],
  [
    'scenario.workload',
    'setting',
    'duration episodes warmup pace keys singleWriterKeys amount think route redirect adaptive maxInDoubt awaitService readBack',
  ],
  ['scenario.workload.keys', 'setting', 'zipf hotspot clustered'],
  ['scenario.workload.keys.hotspot', 'setting', 'accounts accesses'],
  ['scenario.workload.keys.clustered', 'setting', 'size locality'],
  ['scenario.workload.periods', ['workload'], 'at readers'],
  ['scenario.workload.periods', 'setting', 'for think contend senders'],
  ['scenario.workload.reshard', 'setting', 'at'],
  [under('scenario', 'workload.reshard steps.reshard'), 'setting', 'last imbalance maxMoves minGain planOnly'],
  [under('scenario', 'workload.reshard steps.reshard steps.move'), 'setting', 'notifyClients'],
  [OPERATION_STEPS, ['effect', 'snapshot'], 'do raw'],
  [under(OPERATION_STEPS, 'raw control'), 'setting', 'type'],
  [OPERATION_STEPS, ['expectation'], 'expect'],
  [OPERATION_STEPS, 'setting', 'client at as extra control retry requirement'],
  ['scenario.steps', ['expectation'], 'probe'],
  ['scenario.steps', ['completion'], 'until'],
  ['scenario.steps', ['fault', 'fault-effect'], 'fault'],
  ['scenario.steps', ['workload'], 'move reshard'],
  ['scenario.steps', 'setting', 'background together wait heal among others'],
  ['scenario.steps.together', 'setting', 'after'],
  ['scenario.steps.until', 'setting', 'message from to event node nth'],
  ['scenario.steps.move', 'setting', 'accounts to'],

  // Faults
  [TIMED_FAULTS, ['fault', 'fault-effect'], `${FAULT_NAMES} hold lose-request random nemesis`],
  [TIMED_FAULTS, ['fault', 'fault-effect', 'action'], 'action'],
  [TIMED_FAULTS, ['fault', 'fault-effect', 'member-exit'], 'replace'],
  [TIMED_FAULTS, ['fault'], 'when'],
  [TIMED_FAULTS, ['fault-effect'], 'only'],
  [TIMED_FAULTS, 'setting', 'for stream interval optional'],
  ['scenario.faults', ['fault'], 'at'],
  ['scenario.faults', 'setting', 'until'],
  ['scenario.faults.until', 'setting', 'event node message'],
  [under(TIMED_FAULTS, 'when only'), 'setting', 'message from to'],
  [under(TIMED_FAULTS, 'when'), 'setting', 'event node nth disk startup handling arrived packet silence prints stall'],
  [under(TIMED_FAULTS, 'when'), 'setting', 'after since replied following'],
  [under(under(TIMED_FAULTS, 'when'), 'following'), 'setting', 'message from to nth'],
  [under(TIMED_FAULTS, 'random'), 'setting', 'rate every of for'],
  [RANDOM_FAULTS, ['workload'], `${FAULT_NAMES} action replace`],
  [RANDOM_FAULTS, 'setting', 'weight'],
  [
    FAULTS,
    'setting',
    'overtake copies by drop clients probability bits to after nth every on rolling resetAfter keepsCache',
  ],
  [TIMED_FAULTS, 'setting', 'from'],
  [under(FAULTS, 'partition'), 'setting', 'oneWay isolate ring majorities third bridge majority minority'],
  [under(FAULTS, 'skew'), 'setting', 'node by drift'],

  // Both files
  [FILES, ['named-check', 'check', 'property', 'rule'], 'checks'],
  [FILES, 'setting', 'config tolerates limits outside'],
  [CHECKS, ['named-check', 'check'], CHECK_NAMES],
  [under(CHECKS, CHECK_NAMES), 'setting', 'optional'],
  [under(CHECKS, 'hash-chain'), 'setting', 'profile'],
  [under(CHECKS, 'money-conservation'), 'setting', 'strict'],
  [under(CHECKS, 'serializability'), 'setting', 'level sufficient likeElle'],
  [under(CHECKS, 'linearizability'), 'setting', 'model'],
  [under(CHECKS, 'set counter'), 'setting', 'consistency'],
  [under(CHECKS, 'message-log'), 'setting', 'durableCommits'],
  [under(CHECKS, 'progress'), ['serving'], 'everyNode'],
  [under(FILES, 'tolerates'), 'setting', 'loss duplication reordering crashes powerLoss skew wipe'],
  [under(FILES, 'limits'), ['recovery'], 'recovery patience'],
  [under(FILES, 'limits'), ['completion'], 'settle start'],
  [under(FILES, 'limits'), 'setting', 'quiet timeout timerSlack traffic'],
  [under(FILES, 'outside'), ['completion'], 'setup'],
  [under(FILES, 'outside'), 'setting', 'teardown environment proxies faults timeout parallel'],
  [under(FILES, 'outside.faults.NAME'), 'setting', 'begin end'],

  // System files
  ['system', ['check', 'property'], 'extends'],
  ['system', ['check', 'rule'], 'model'],
  ['system', ['check', 'completion'], 'setup'],
  [FILES, ['completion'], 'given'],
  ['scenario.given system.given', 'setting', 'user'],
  ['system', ['check', 'effect'], 'compare'],
  ['system.compare', 'setting', 'ignore allow repeatable strict'],
  ['scenario', ['effect'], 'trials'],
  ['scenario.trials', ['effect'], 'races breaks'],
  ['scenario.trials.races', ['effect'], 'follows'],
  ['scenario.trials', 'setting', 'reads readsAfter wait crashes keeps earlyFaults brief first fresh maxSteps'],
  [under('scenario.trials', 'races breaks reads readsAfter'), 'setting', 'client at do'],
  ['system.operations.NAME.args.NAME', ['effect'], 'from'],
  ['system', ['effect'], 'operations'],
  ['system', ['final-state', 'final-reads'], 'finalRead'],
  ['system', ['serving'], 'members'],
  [
    'system',
    ['check'],
    'messages mutualExclusion lamportClock delivery transit postings hashChain recency totals changes',
  ],
  ['system', ['check', 'snapshot'], 'snapshots'],
  ['system', 'setting', 'vary nodeCounts errors errorsIn'],
  ['system', 'setting', 'name description node accounts session events adapter scenarios roles specification'],
  ['system', 'own-exit-code', 'mutants'],
  ['system.mutants.NAME', 'setting', 'description config node breaks'],
  ['system.mutants.NAME.node', 'setting', 'command transport inheritEnv'],
  ['system.checks.NAME', 'setting', 'optional'],
  ['system.node', 'setting', 'command transport inheritEnv'],
  ['system.operations.NAME', ['workload'], 'weight'],
  ['system.operations.NAME', ['check'], 'reply'],
  ['system.operations.NAME', 'setting', 'description means args readOnly request replyType rename errors errorsIn'],
  ['system.operations.NAME', ['check'], 'results'],
  ['system.operations.NAME', ['effect'], 'http nats'],
  ['system.operations.NAME', 'setting', 'user body group port headers retries timeout form envelope'],
  ['system', 'setting', 'requests'],
  ['system.requests', 'setting', 'headers retries timeout form envelope'],
  ['system.operations.NAME.args.NAME', 'setting', 'const int oneOf anyOf list tuple map text'],
  ['system.operations.NAME.args.NAME.list', 'setting', 'of length'],
  ['system.messages.NAME system.events.NAME', ['check'], 'fields'],
  ['system.messages.NAME system.events.NAME', 'setting', 'description rename'],
  [MEMBER_GROUPS, ['reported-events'], 'prints'],
  [MEMBER_GROUPS, 'setting', 'count ports command install env envFile files terminal stopSignal stopTimeout'],
  [MEMBER_GROUPS, 'setting', 'ready requires path nonRoot state migrate supervised'],
  ['system.members.ready system.members.groups.NAME.ready', 'setting', 'http port'],
  [
    'system.members.groups.NAME',
    'setting',
    'use schema user password simulatedPassword database usualPorts hosts url exports withoutFaults failover',
  ],
  ['system.members.groups.NAME.failover', 'setting', 'demote restart promote'],
  [under(MEMBER_GROUPS, 'prints.NAME'), 'setting', 'pattern fields'],
  ['system.members', 'setting', 'otherCounts'],
  ['system.members', 'setting', 'inheritEnv'],
  ['system.members', 'setting', 'groups shards ids startOrder upgrade network adapterSimulator date'],
  ['system.members', 'setting', 'timeout'],
  ['system.mutualExclusion', 'setting', 'key request enter leave lease permits shared token order messages guards'],
  ['system.mutualExclusion.messages', 'setting', 'request reply release'],
  ['system.mutualExclusion.guards', 'setting', 'messages events answers'],
  ['system.lamportClock', 'setting', 'ticks restart broadcast receives'],
  ['system.delivery', 'setting', 'order messages deliver id'],
  ['system.delivery', ['check'], 'subjects'],
  ['system.transit', 'setting', 'message debit credit'],
  ['system.snapshots', 'setting', 'begin marker record channel collect join script'],
  ['system.snapshots.script', 'setting', 'create send receive drain'],
  ['system.postings', 'setting', 'post hold release move'],
  ['system.hashChain', 'setting', 'append profile'],
  ['system.recency', 'setting', 'latest ownWrites'],
  ['system.totals', 'setting', 'read transfer'],
  ['system.roles.NAME', ['election'], 'gained lost'],

  // Flags that ask for something
  ['run shell conform check report bench', ['named-check'], '--checker'],
  ['check report', ['named-check'], '--level --model'],
  ['run shell conform explore replay check report bench', ['expectation'], '--min-ok'],
  ['run explore', ['completion', 'check'], '--program'],
  ['check report', ['check'], '--output --total'],
  ['run shell bench', ['completion'], '--external'],
  ['explore', ['search'], '--seeds --for --shard --merge'],
  ['explore', ['search'], '--with-faults --known'],
  ['maelstrom', ['fault', 'fault-effect'], '--nemesis'],
  ['maelstrom', ['expectation'], '--availability'],
  ['maelstrom', ['check', 'property'], '--workload --consistency-models'],
  ['maelstrom', ['load'], '--rate'],
  ['bench', ['fault', 'fault-effect'], '--fault'],
  ['bench', ['expectation'], '--min-tps --max-p99'],
  ['bench', ['load'], '--transactions --tps'],
  ['bench', ['workload'], '--reshard --clients'],
  ['bench', ['workload'], '--cross-shard --read-only'],
  ['conform', 'own-exit-code', '--baseline --update-baseline'],
  ['replay', 'own-exit-code', '--exec --inspect'],
  ['selftest', 'own-exit-code', '--checker --level'],

  // Settings of several commands
  ['run shell conform explore replay maelstrom check report bench', 'setting', '--verbose --json --junit'],
  ['run shell conform replay maelstrom check report bench', 'setting', '--csv --markdown'],
  ['run shell conform explore maelstrom check report bench', 'setting', '--html'],
  ['run shell conform explore replay check report bench selftest', 'setting', '--black-box'],
  ['run shell conform explore replay maelstrom bench', 'setting', '--sim --simulator --node --out'],
  ['run shell conform explore replay bench', 'setting', '--nats --transport --client'],
  ['run shell conform explore bench', 'setting', '--mix'],
  ['run shell replay maelstrom selftest bench reshard', 'setting', '--seed'],
  ['run shell conform explore replay check report bench', 'setting', '--config'],
  ['init run replay check show report worker join', 'setting', '--system'],
  ['run conform explore worker', 'setting', '--jobs'],
  ['run explore check report', 'setting', '--input --sets'],
  ['run explore', 'setting', '--program-output --patterns --program-timeout'],
  ['run shell bench', 'setting', '--listen --join-timeout'],
  ['run replay', 'setting', '--pcap'],
  ['run conform', 'setting', '--watch --watch-round --last-failed'],
  ['run shell conform explore bench', 'setting', '--mutant'],
  ['shell explore bench', 'setting', '--nodes'],
  ['conform explore', 'setting', '--fail-fast --no-shrink --shrink-timeout --workers --wait-for-workers'],
  ['conform explore worker', 'setting', '--creds --nkey --tlsca --tlscert --tlskey'],
  ['check show report', 'setting', '--format --negative-balances --preloaded --no-preloaded --initial --nil-reads'],
  ['check report', 'setting', '--budget --certificate --patterns'],
  ['bench reshard', 'setting', '--imbalance --max-moves --min-gain'],

  // Settings of one command
  ['touchstone', 'setting', '--version'],
  ['init', 'setting', '--language --database --template --compose'],
  ['shell', 'setting', '--input'],
  ['list', 'setting', '--diff --json'],
  ['conform', 'setting', '--first --only --for --seeds --badge'],
  ['conform', 'setting', '--max-steps --max-pairs --dry-run'],
  ['conform', 'setting', '--save-failures'],
  ['explore', 'setting', '--without-faults --generate --first-seed --no-fail-fast --shrink --rule --save-failures'],
  ['replay', 'setting', '--at --on'],
  [
    'maelstrom',
    'setting',
    `--bin --node-count --nodes --nodes-file --concurrency --time-limit --test-count --latency --latency-dist
    --nemesis-interval --topology --key-count --max-txn-length --max-writes-per-key --log-stderr --log-net-send
    --log-net-recv --username --password --ssh-private-key --strict-host-key-checking --no-ssh --leave-db-running
    --logging-json --print-scenario`,
  ],
  ['show', 'setting', '--events --node --txn --violation --traffic --logs --verbose --counters --json'],
  ['show', 'setting', '--checker --level --model --total'],
  ['report', 'setting', '-o --violation'],
  ['verify', 'setting', '--format --budget'],
  ['worker', 'setting', '--node --client --name --remove-abandoned'],
  ['join', 'setting', '--node --nats --out'],
  ['selftest', 'setting', '--seeds --max --out --json'],
  ['bench', 'setting', '--preset --duration --distribution --zipf-exponent --warmup --print-scenario --save-scenario'],
  ['reshard', 'setting', '--clusters --items --last --keep-untouched --json'],
];
