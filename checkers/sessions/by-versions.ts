import type { History } from '../../src/history/history.js';
import { kept } from '../evidence/kept.js';
import { operationsOf } from '../evidence/operations.js';
import { isNumber } from '../evidence/told-set.js';
import type { Teller } from './log.js';

/**
 * Results tell the version of the account that they speak of; a write's legs those that it found and made. A version
 * holds all before it, so that a state reaches as far as its version in that account's stream, and tells of no other.
 */
export function tellVersions(history: History, streams: string[]): Teller {
  const { result } = operationsOf(history);
  const byAccount = new Map<unknown, number>();
  const streamOf = (account: string) => kept(byAccount, account, () => streams.push(account) - 1);

  return (maker) => {
    const told = result(maker.operation);
    const isWrite = maker.does === 'applied';
    const legs = isWrite && Array.isArray(told.legs) ? told.legs : [told];
    if (isWrite && legs[0] === told && told.version === undefined) return { state: 'silent', writes: [] };
    const isSound = legs.every((leg) => typeof leg?.account === 'string' && isNumber(leg.version - Number(isWrite)));
    if (!isSound || legs.length === 0) return { state: 'unclear', writes: [] };
    const writes = legs.map(({ account, version }) => ({ stream: streamOf(account), seq: version, maker, place: -1 }));
    const found = legs.map(({ version, previous }) => (isNumber(previous) ? previous : version - 1));
    const upTo = isWrite ? found : writes.map(({ seq }) => seq);
    return { state: { streams: writes.map(({ stream }) => stream), upTo }, writes: isWrite ? writes : [] };
  };
}
