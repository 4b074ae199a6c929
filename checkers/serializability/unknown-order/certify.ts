import type { Certificate } from '../../../src/history/certificate.js';
import { MICRO_OP } from '../../../src/history/transactions/model.js';
import { buildCycleCertificate } from '../cycle-certificate.js';
import { noCertificate } from '../known-order/certify.js';
import type { IsolationLevel } from '../levels.js';
import { buildPairCertificate } from '../pair-certificate.js';
import type { DependencyEdge, IsolationAnomaly } from '../result.js';
import type { ReadsFromIndex } from './reads-from.js';

/** Transactions of which somebody else can try every order soon, whatever they are. */
const MAX_EXHAUSTED_TRANSACTIONS = 9;

/** The proof of a failure: the most elementary of the anomalies. */
export function certifyUnknownOrderFailure(
  index: ReadsFromIndex,
  level: IsolationLevel,
  anomalies: readonly IsolationAnomaly[],
): Certificate {
  const first = anomalies[0]!;
  if (first.rule === 'lost-update' && 'operations' in first) return certifyLostUpdate(index, level, first.operations);
  if ('operations' in first) return buildPairCertificate(index.log, index.owner, level, first);
  const provable = anomalies.find((anomaly) => 'cycle' in anomaly && isFullyJustified(anomaly.cycle));
  if (provable !== undefined && 'cycle' in provable) return buildCycleCertificate(level, provable.cycle);
  if ('cycle' in first) return noCertificate(level, 'what forces the edges of the cycle is too long to be told');
  if (first.transactions.length <= MAX_EXHAUSTED_TRANSACTIONS)
    return { kind: 'exhausted', level, transactions: first.transactions };
  return noCertificate(
    level,
    `every order was tried and none will do, but no part of at most ${MAX_EXHAUSTED_TRANSACTIONS} transactions shows it`,
  );
}

/** Two who both read one version and replaced it: as each came after whom it read from, neither saw the other. */
function certifyLostUpdate(
  { log, owner }: ReadsFromIndex,
  level: IsolationLevel,
  [read, write, otherRead, otherWrite]: readonly number[],
): Certificate {
  const [one, other] = [owner[read!]!, owner[otherRead!]!];
  const source = log.version.findIndex((v, op) => v === log.version[read!] && log.micro[op] === MICRO_OP.write);
  const edges = (because: (to: number, op: number) => { because?: DependencyEdge[] }): DependencyEdge[] => [
    { from: one, to: other, type: 'rw', by: [read!, otherWrite!], ...because(other, otherRead!) },
    { from: other, to: one, type: 'ww', by: [otherRead!, write!], ...because(one, read!) },
  ];
  if (log.version[read!]! < 0)
    return buildCycleCertificate(
      level,
      edges(() => ({})),
    );
  return buildCycleCertificate(
    level,
    edges((to, op) => ({ because: [{ from: owner[source]!, to, type: 'wr', by: [source, op] }] })),
  );
}

/** Whether all that forces an edge is told with it. Only a read of the start needs no reason. */
function isFullyJustified(edges: readonly DependencyEdge[]): boolean {
  const all = new Set(edges);
  for (const { because } of all) {
    if (because?.length === 0) return false;
    for (const reason of because ?? []) all.add(reason);
  }
  return true;
}
