/**
 * An open bank has accounts, but no prescribed protocol: `system: bank`, or a system file with accounts. Only its replies to
 * clients are known. evidence/bank reads those, and this file has what the layers below it must know too.
 */

import type { Header } from '../../../src/history/header.js';
import { traitsOf } from '../../../src/history/traits.js';

export function isOpenBank({ spec }: Pick<Header, 'spec'>): boolean {
  return !traitsOf(spec).prescribesProtocol && spec.totals !== undefined;
}

/** Whether an operation returns all balances. */
export function isReadOfAll({ totals }: Header['spec'], name: unknown): boolean {
  return name === 'balances' || name === totals?.read;
}
