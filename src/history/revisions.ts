import { getOrCreate } from '../support/collections.js';

/**
 * A stored history or failure must run as it did when it was written, so it names its revision. A change that gives a
 * scenario another history for the same seed gets a row here, and keeps the old behavior for when its setting is off. Other
 * code reads the settings, and never compares revision numbers. Trials are exempt: releases keep the meaning of a comparison, and
 * not its sequence of trials.
 */

/** The latest revision. All changes between two releases share one. */
export const WORKLOAD_REVISION = 9;

export const REVISION_CHANGES = {
  randomPace: [2, 'The gaps between paced operations are random, not even.'],
  finalKeyReads: [2, 'The final reads cover every key that was used.'],
  finalOffsetReads: [2, 'The final reads of `kafka` list the committed offsets.'],
  keyRotation: [2, 'The clients of `lin-kv` leave a key after some operations.'],

  orderedDelays: [3, 'By default, a variable delay reorders messages only if the system tolerates that.'],
  randomUptime: [3, "Each machine's monotonic clock starts at a different value."],
  clocksBeforeStart: [3, 'A wall clock can be set back past the start of the run.'],
  timedClockReadings: [3, 'Reading a clock takes time under the Python and Node.js links.'],
  pauseOutlastsRestart: [3, 'A node that restarts during a pause stays paused.'],
  faultOutlastsSteps: [3, 'A fault that has hit no message outlasts the last step.'],
  revisionKey: [3, 'Generated and shrunk scenarios have the key `revision`.'],

  timerSlack: [4, 'The timers of members have slack.'],
  sharedStartups: [4, "A member's start-up is the same in many seeds."],
  portableAdapter: [4, 'The adapter runs under the Node.js link, not on a native machine.'],
  sparseLeaderQueries: [4, 'A simulated cluster is asked for its leader less often.'],
  usualReadinessError: [4, 'A cluster that is not ready is reported with its most frequent error.'],
  outputHints: [4, "A history records members' repeated errors and an adapter's misspelled exports."],
  taperedStallBudget: [4, 'Busy places in native programs stop stalling sooner.'],
  machineFiles: [4, 'A native machine has a home folder and the usual files in `/proc` and `/sys`.'],
  hiddenFileReports: [4, 'The native link reports a lookup of a file that it hides.'],
  slowReadingStreaks: [4, 'Many readings of a native clock in a row take longer.'],
  busyLoopLimit: [4, 'A thread that makes too many system calls without waiting is refused.'],
  emptyReadsPoll: [4, 'A read or `accept` that fails with `EAGAIN` counts as polling.'],
  scatteredWrites: [4, 'A torn file keeps any subset of its unsynced pages, not a prefix of its writes.'],
  mergedWrites: [4, "The disk merges a file's unsynced writes once there are many."],
  partialPowerLoss: [4, "A member's power loss may keep some unsynced writes."],
  volatileStartup: [4, "A power loss may drop the unsynced writes of a member's first start."],
  sharedSyncErrors: [4, 'A failed sync is reported to every open descriptor, not only to its caller.'],
  wholeDiskSync: [4, '`sync` and `syncfs` are one sync of the disk, not one for each changed file.'],
  diskDamageReports: [4, "A history records members' disk errors, tears and bytes lost to failed syncs."],
  unexcusedSegfaults: [4, 'A disk error does not excuse a segmentation fault.'],
  asyncIo: [4, 'Native programs can use `io_setup` and `io_submit`.'],
  directIoAlignment: [4, 'A misaligned read or write with `O_DIRECT` fails.'],
  ethernet: [4, 'A native machine has its address on `eth0`, not on the loopback interface.'],
  timeWait: [4, 'A TCP connection holds its port, also in `TIME_WAIT`.'],
  listenBacklog: [4, 'A listening socket has the backlog that `listen` asks for.'],
  listenerShutdown: [4, '`accept` fails on a listening socket that was shut down.'],
  socketBuffers: [4, '`SO_SNDBUF` and `SO_RCVBUF` take effect, and a datagram must fit its buffer.'],
  rankedReceivers: [4, 'Of the sockets that share a port, the best match receives, not a random one.'],
  resetPollError: [4, 'A connection that was reset reports `POLLERR`.'],
  splitsNeedFault: [4, 'TCP data is split only by a fault, and the history records it.'],
  resetsNeedUnreadInput: [4, 'A crash resets an established connection only if input may be unread.'],

  calmAwaitsErrors: [5, 'A calm phase also waits for a node whose errors are no refusal by design.'],
  settlingAwaitsDelays: [5, 'Settling waits for messages that a fault has delayed.'],
  keyReadsAwaitReplicas: [5, 'The final reads of a set or counter with keys wait for nodes that are behind.'],
  exitWithLastReply: [5, "A simulated node's failure in the step of the run's last reply is recorded."],
  printedAssertions: [5, 'A history records a false assertion that a member printed instead of reporting it.'],
  backoffAfterOutages: [5, 'After an outage of 20 s or more, members get twice its length more to recover.'],
  gracefulStops: [
    5,
    "On a stop signal, the shell of a member's command waits for its program, and a timeout is recorded.",
  ],
  repliesByProtocol: [5, "`lose-reply` recognizes handshakes and control frames by the connection's protocol."],
  wholeLines: [5, "On a terminal, a thread's line is not interrupted by another thread's output."],
  wholeTimeouts: [5, 'A request to a slow member, or to one with a terminal, always gets all of `limits.timeout`.'],
  damageByStream: [5, "What a member's power loss destroys follows from the fault's `stream`, not from earlier ones."],
  generatedKey: [5, 'Generated and shrunk scenarios have the key `generated`.'],
  closedUdpPorts: [5, 'A closed UDP port refuses a datagram.'],
  tcpRetransmission: [5, 'TCP stalls under total loss or without acknowledgements, and gives up on a close.'],
  tcpSendQueue: [5, '`SIOCOUTQ`, `SO_LINGER`, `TCP_SYNCNT` and the user timeout on a full window work.'],
  errorsOnlyInLogs: [5, "A history omits members' repeated errors, which a report finds in their logs."],
  neutralUser: [5, 'A native machine has the same `USER`, `LOGNAME`, `HOME` and `PATH` for every user.'],
  relativeExitPaths: [5, "The recorded exit of a node or member names the project's files by relative paths."],
  lastingInodes: [5, 'A file keeps its inode number and its reserved space.'],
  countedBytecodes: [5, 'A Python thread on a native machine is preempted after a number of bytecodes.'],
  reliableDatagrams: [5, 'Partitions hold datagrams and delays keep their order, if the system relies on that.'],

  references: [6, "In a step's arguments, `{from: OPERATION.PATH}` stands for a value in an earlier result."],
  classifiedReplies: [
    6,
    "An adapter's replies record exceptions and HTTP statuses. A calm phase reads those, and no texts.",
  ],
  digestKey: [6, 'Generated, shrunk and kept files have the key `digest`.'],
  dozing: [6, 'Native threads that repeat themselves without progress are paused for longer and longer.'],
  alignedRestarts: [6, 'After an outage of a second or more, a start-up sees a time up to 250 ms before the restart.'],
  longStartups: [6, "A member's start-up may be longer, read its installed files, print, and probe the machine."],
  usualAddresses: [
    6,
    "Every group's name resolves, also by DNS, and the usual port of a ready-made group leads to it.",
  ],
  awaitedStarts: [6, 'The workload waits for declared ports, and for workers to subscribe or fall idle.'],
  awaitedWork: [6, "The final reads wait for the members' requests, transactions and pending deliveries."],
  decodedMysql: [6, '`message` matches the statements of MySQL.'],
  requestNames: [6, '`message` matches SQL whatever its schema, and names procedures, notifications and more keys.'],

  widerRefusals: [
    7,
    'A run takes "read-only" and more phrases for redirects, and a definite error after a 500 for a refusal.',
  ],
  reportedErrors: [7, 'A run applies `errors` to the error that a reply below 400 reports.'],
  awaitedAnswers: [7, 'A first request of `given` is repeated while it gets no reply, or 502, 503 or 504.'],
  decodedReplies: [7, 'The body of an HTTP reply is decompressed, and read in its charset.'],
  replyHeaders: [7, 'The result of an HTTP request has the headers that references name.'],
  defaultCookiePaths: [7, 'A cookie without `Path` applies only to the folder of the request that received it.'],
  filledKeys: [7, "Placeholders in the keys of a request's `body` are filled in."],
  spreadRetries: [7, 'The retries of a request are spread over its `timeout`.'],
  wholeRequests: [7, 'In trials and in the shell, the parts of a request travel together.'],

  cpuLimit: [8, "`RLIMIT_CPU` counts a native program's virtual CPU time, not the host's."],
  movingCustomers: [8, "By default, the clients of `branch-bank`'s workload move, and messages are delayed."],
  retriedBodyErrors: [8, 'A retry that gets an error in the body of a reply below 400 counts as refused.'],
  sharedAllowances: [8, 'The nodes share their limits on messages and events, which are lower for all but heartbeats.'],
  ownFrames: [
    8,
    "A member's exception is placed in the application, also if only the exception that wraps it shows that.",
  ],

  singleWriterKeys: [9, 'By default, most keys of a store with session checks have a single writer.'],
} as const satisfies Record<string, readonly [firstRevision: number, description: string]>;

/** Whether a run has each change. */
export type RevisionSettings = Readonly<Record<keyof typeof REVISION_CHANGES, boolean>>;

interface Revised {
  workloadRevision?: number | undefined;
}

const resolved = new Map<number, RevisionSettings>();

/** A scenario without a revision has the latest. A stored header without one has the first, which the caller must pass. */
export function revisionOf({ workloadRevision = WORKLOAD_REVISION }: Revised): RevisionSettings {
  return getOrCreate(resolved, workloadRevision, () => {
    const settings = Object.entries(REVISION_CHANGES).map(([name, [first]]) => [name, workloadRevision >= first]);
    return Object.fromEntries(settings);
  });
}

export const LATEST_SETTINGS = revisionOf({});

export function hasOldRevision({ workloadRevision = WORKLOAD_REVISION }: Revised): boolean {
  return workloadRevision < WORKLOAD_REVISION;
}
