import type { Certificate } from '../../../../src/history/certificate.js';
import { MICRO_OP } from '../../../../src/history/transactions/model.js';
import { withSupportingEdges } from '../anomalies.js';
import { buildCycleCertificate } from '../cycle-certificate.js';
import type { IsolationLevel } from '../levels.js';
import { buildPairCertificate } from '../pair-certificate.js';
import type { DependencyEdge, IsolationAnomaly } from '../result.js';
import { noCertificate } from '../result.js';
import type { ReadsFromIndex } from './reads-from.js';

/** The verifier can quickly try all orders of this many transactions, whatever they contain. */
const MAX_EXHAUSTED_TRANSACTIONS = 9;

/** Certifies a failure with its simplest provable anomaly. */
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
  if ('cycle' in first) return noCertificate(level, 'the justification of the cycle is too long to include');
  if (first.transactions.length <= MAX_EXHAUSTED_TRANSACTIONS)
    return { kind: 'exhausted', level, transactions: first.transactions };
  return noCertificate(
    level,
    `no order is valid, but no subset of at most ${MAX_EXHAUSTED_TRANSACTIONS} transactions was found that proves it`,
  );
}

/** Both transactions follow the writer of the version that they read, so each missed the other's write. */
function certifyLostUpdate(
  { log, owner }: ReadsFromIndex,
  level: IsolationLevel,
  [read, write, otherRead, otherWrite]: readonly number[],
): Certificate {
  const one = owner[read!]!;
  const other = owner[otherRead!]!;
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

/** Whether every inferred edge has its justification. An empty `because` marks an edge for which none was found. */
function isFullyJustified(edges: readonly DependencyEdge[]): boolean {
  return withSupportingEdges(edges).every(({ because }) => because?.length !== 0);
}
