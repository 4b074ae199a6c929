import { type ExactNumber, isExactNumber } from '../../src/support/exact-numbers.js';
import { addUp } from './shown-amounts.js';

/** Money that a snapshot shows in flight, with all that the program says about it. */
export interface ChannelItem {
  from?: string | undefined;
  to?: string | undefined;
  /** The node that reported it as coming from another one. Unless it collects the channels of others, it is the receiver. */
  reporter?: string | undefined;
  amount: ExactNumber;
  /** The amounts and the IDs of the single transfers, if they are listed. */
  amounts?: ExactNumber[] | undefined;
  ids?: string[] | undefined;
}

type Fields = Record<string, unknown>;

const hasAmount = (value: unknown): value is Fields => typeof value === 'object' && value !== null && 'amount' in value;

/**
 * Reads the fields of a channel's event: `{from, to, amount, transfers}`, or `tx` in place of `transfers`. Its `amount` may be a list
 * of such objects. `nameOf` returns the node that a value names, and `reporter` is undefined for a reply.
 */
export function readChannelItems(
  fields: Fields,
  nameOf: (value: unknown) => string | undefined,
  reporter?: string,
): ChannelItem[] {
  const { amount = 0, tx, transfers = tx === undefined ? undefined : [tx] } = fields;
  if (Array.isArray(amount) && amount.length > 0 && amount.every(hasAmount))
    return amount.flatMap((inner) =>
      readChannelItems({ from: fields.from, to: fields.to, ...inner }, nameOf, reporter),
    );
  const [from, to] = [fields.from, fields.to].map((end) => (end === undefined ? undefined : (nameOf(end) ?? '')));
  return [
    {
      from,
      to,
      reporter: from === undefined || from === reporter ? undefined : reporter,
      amount: addUp(amount),
      amounts: Array.isArray(amount) && amount.every(isExactNumber) ? amount : undefined,
      ids: Array.isArray(transfers) ? transfers.map(String) : undefined,
    },
  ];
}
