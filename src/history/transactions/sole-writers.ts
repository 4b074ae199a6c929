import { MICRO_OP, type Transactions, TX_OUTCOME, UNKNOWN_VERSION } from './model.js';
import { computeTransactionStructure } from './structure.js';

/**
 * In the `versioned` model, fills in the versions of unacknowledged writes where only one answer is possible: the key
 * has exactly one observed version without a known writer, and exactly one unacknowledged write that could have created
 * it.
 */
export function inferSoleWriters(log: Transactions): void {
  const { micro, key, keys, keyOf, outcome, version, versions, replaced } = log;
  if (!version.includes(UNKNOWN_VERSION)) return;
  const { owner, overwritten } = computeTransactionStructure(log);
  const isWritten = new Uint8Array(versions);
  const isSeen = new Uint8Array(versions);
  const candidateWrite = new Int32Array(keys).fill(-1);
  for (let op = 0; op < micro.length; op++) {
    const txOutcome = outcome[owner[op]!];
    const isWrite = micro[op] === MICRO_OP.write;
    if (txOutcome === TX_OUTCOME.ok) isSeen[isWrite ? replaced![op]! : version[op]!] = 1;
    if (isWrite && version[op] !== UNKNOWN_VERSION) isWritten[version[op]!] = 1;
    else if (isWrite && txOutcome === TX_OUTCOME.info && overwritten[op] === 0)
      candidateWrite[key[op]!] = candidateWrite[key[op]!] === -1 ? op : AMBIGUOUS;
  }
  const unexplainedVersion = new Int32Array(keys).fill(-1);
  for (let v = 0; v < versions; v++)
    if (isSeen[v] === 1 && isWritten[v] === 0)
      unexplainedVersion[keyOf[v]!] = unexplainedVersion[keyOf[v]!] === -1 ? v : AMBIGUOUS;
  for (let k = 0; k < keys; k++)
    if (unexplainedVersion[k]! >= 0 && candidateWrite[k]! >= 0) version[candidateWrite[k]!] = unexplainedVersion[k]!;
}

const AMBIGUOUS = -2;
