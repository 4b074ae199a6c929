import { join } from 'node:path';
import { formatFindingId, type NamedRule } from '../../../checkers/base/finding-id.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';

/**
 * Small services with a common kind of bug, or with a correct habit that may look like one. Each has a folder here, and a service
 * with a bug runs its corrected version with `--config fixed=true`. The groups `bugs` and `habits` are fixed lists with targets,
 * so a new case belongs to a further group.
 */
export interface KindCase {
  name: string;
  group: 'bugs' | 'habits' | 'further-bugs' | 'further-habits';
  /** The kinds of bug or habit in the service. Each counts once. */
  kinds: readonly string[];
  /** The pair, or the operation under a fault, for which the comparison must have a finding. A correct service has none. */
  subject?: string;
}

type Bug = Required<Omit<KindCase, 'group'>>;
type Habit = Omit<Bug, 'subject'>;

const BUGS: readonly Bug[] = [
  { name: 'lost-update', kinds: ['Lost update'], subject: 'deposit + deposit' },
  { name: 'no-transaction', kinds: ['Two writes without a transaction'], subject: 'transfer + fault' },
  { name: 'sqlite', kinds: ['Lost update in an SQLite file'], subject: 'deposit + deposit' },
  { name: 'check-then-insert', kinds: ['Check-then-insert'], subject: 'register + register' },
  { name: 'write-skew', kinds: ['Write skew'], subject: 'leave + leave' },
  { name: 'coupon-reuse', kinds: ['Coupon reuse'], subject: 'redeem + redeem' },
  { name: 'orphan-row', kinds: ['Orphan row'], subject: 'comment + remove' },
  { name: 'ship-cancel', kinds: ['Ship against cancel'], subject: 'cancel + ship' },
  { name: 'job-before-commit', kinds: ['Job before commit'], subject: 'order + order' },
  { name: 'missing-outbox', kinds: ['Missing outbox'], subject: 'order + fault' },
  { name: 'redelivery', kinds: ['Non-idempotent consumer'], subject: 'deposit + fault' },
  { name: 'leaked-lock', kinds: ['Leaked lock'], subject: 'export + fault' },
  { name: 'late-key', kinds: ['Idempotency key stored late'], subject: 'deposit + fault' },
  { name: 'double-charge', kinds: ['Double charge in a race'], subject: 'pay + pay' },
  { name: 'charge-crash', kinds: ['Charge lost or repeated after a fault'], subject: 'pay + fault' },
  { name: 'wrong-parent', kinds: ['Wrong parent row'], subject: 'order + order' },
  { name: 'renewal', kinds: ['Lost update of an expiry time'], subject: 'renew + renew' },
  { name: 'two-users', kinds: ['Two users, one seat'], subject: 'reserve + reserve' },
  { name: 'torn-read', kinds: ['Torn read'], subject: 'show + transfer' },
  { name: 'cache-memory', kinds: ['Stale cache in memory'], subject: 'reprice + show' },
  { name: 'limit', kinds: ['Limit of three exceeded'], subject: 'borrow + borrow' },
  { name: 'swallowed', kinds: ['Swallowed write error'], subject: 'save + fault' },
  { name: 'expiring-lock', kinds: ['Lock that expires'], subject: 'deposit + deposit' },
  { name: 'cache-redis', kinds: ['Stale cache-aside in Redis'], subject: 'reprice + show' },
  { name: 'deadlock', kinds: ['Deadlock of opposite transfers'], subject: 'transfer + transfer' },
];

const HABITS: readonly Habit[] = [
  {
    name: 'ok-schema',
    kinds: [
      'History table',
      'Triggers',
      'Version and updated_at',
      'Counters',
      'Upsert',
      'JSON',
      'Partitions',
      'View',
      'Row security',
      'Own role',
      'Two schemas',
    ],
  },
  { name: 'ok-retry', kinds: ['Serialization retry'] },
  { name: 'ok-advisory-lock', kinds: ['Advisory lock'] },
  { name: 'ok-gapless', kinds: ['Gapless numbers'] },
  { name: 'ok-soft-delete', kinds: ['Soft delete'] },
  { name: 'ok-token-rotation', kinds: ['Token rotation'] },
  { name: 'ok-sessions', kinds: ['Sessions'] },
  { name: 'ok-sweep', kinds: ['Sweep'] },
  { name: 'ok-outbox', kinds: ['Outbox'] },
  { name: 'ok-lease', kinds: ['Redis lease'] },
  { name: 'ok-default-number', kinds: ['Invoice number in a column default'] },
  { name: 'ok-graphql', kinds: ['GraphQL errors under 200'] },
  { name: 'ok-rpc', kinds: ['RPC refusal under 200'] },
  { name: 'ok-limiter', kinds: ['Rate limiter on one route'] },
  { name: 'ok-invoice-number', kinds: ['Invoice number from nextval in the statement'] },
  { name: 'ok-activity-log', kinds: ['Activity log with a duration'] },
];

const FURTHER_BUGS: readonly Bug[] = [
  { name: 'same-key', kinds: ['Two requests with one idempotency key'], subject: 'deposit + deposit' },
  { name: 'get-writes', kinds: ['A GET that writes'], subject: 'claim + claim' },
  { name: 'lazy-row', kinds: ['A row that a read also creates'], subject: 'add + add' },
  { name: 'padded-number', kinds: ['Lost update beside a padded number'], subject: 'order + order' },
  { name: 'error-is-a-note', kinds: ['Server error under conflict'], subject: 'upload + upload' },
  { name: 'time-first', kinds: ['A time that blocks the retry'], subject: 'ship + fault' },
  { name: 'guard-first', kinds: ['An expiring guard that blocks the retry'], subject: 'claim + fault' },
  { name: 'debit-first', kinds: ['A debit before the purchase'], subject: 'buy + fault' },
  { name: 'pay-new-key', kinds: ['A new idempotency key for each attempt'], subject: 'pay + fault' },
];

const FURTHER_HABITS: readonly Habit[] = [
  { name: 'ok-cancel', kinds: ['Harmless double cancellation'] },
  { name: 'ok-jitter', kinds: ['Future time with jitter'] },
  { name: 'ok-seen', kinds: ['Last-seen time before a refusal'] },
  { name: 'ok-orm', kinds: ['ID from a sequence without a column'] },
  { name: 'ok-mail', kinds: ['Mail sent at least once'] },
];

export const KIND_CASES: readonly KindCase[] = [
  ...BUGS.map((bug): KindCase => ({ ...bug, group: 'bugs' })),
  ...HABITS.map((habit): KindCase => ({ ...habit, group: 'habits' })),
  ...FURTHER_BUGS.map((bug): KindCase => ({ ...bug, group: 'further-bugs' })),
  ...FURTHER_HABITS.map((habit): KindCase => ({ ...habit, group: 'further-habits' })),
];

/** One version of a case. */
export interface KindRun {
  /** NAME.bug, NAME.fixed, or the name of a habit. */
  name: string;
  of: KindCase;
  version: 'bug' | 'fixed' | 'habit';
  /** The flags that select this version. */
  flags: readonly string[];
}

/** A command's exit code, and the violations in its JSON output. */
export interface KindResult {
  status: number;
  findings: readonly NamedRule[];
}

export function listKindRuns(of: KindCase): KindRun[] {
  if (of.subject === undefined) return [{ name: of.name, of, version: 'habit', flags: [] }];
  return [
    { name: `${of.name}.bug`, of, version: 'bug', flags: [] },
    { name: `${of.name}.fixed`, of, version: 'fixed', flags: ['--config', 'fixed=true'] },
  ];
}

export function locateKindFile({ name }: KindCase, file = 'system.yaml'): string {
  return join(PACKAGE_ROOT, 'bench/comparing/kinds', name, file);
}

/** Reads what `conform` or `run` printed with `--json`. A command that could not start prints nothing. */
export function parseKindResult(status: number, json: string): KindResult {
  const { runs = [] }: { runs?: { checks: { violations: NamedRule[] }[] }[] } = JSON.parse(json || '{}');
  return { status, findings: runs.flatMap(({ checks }) => checks.flatMap(({ violations }) => violations)) };
}

export function formatKindFindings({ findings }: KindResult): string {
  return [...new Set(findings.map(formatFindingId))].join(', ');
}

/** A bug must fail with a finding for its subject, and anything else must pass. An undecided run is never right. */
export function isRightResult({ of, version }: KindRun, { status, findings }: KindResult): boolean {
  if (version !== 'bug') return status === 0;
  const normalize = (subject = '') => subject.split(' + ').sort().join(' + ');
  return status === 1 && findings.some(({ name }) => normalize(name) === normalize(of.subject));
}
