/** Identifies a transfer in assignment inputs and outputs, which have no transaction ids. */
export interface TransferTuple {
  from: string;
  to: string;
  amount: number;
}

export function formatTransferTuple(
  { from, to, amount }: TransferTuple,
  accountName: (account: string) => string,
): string {
  return `transfer (${accountName(from)}, ${accountName(to)}, ${amount})`;
}

export function isSameTransferTuple(tuple: TransferTuple, { from, to, amount }: TransferTuple): boolean {
  return tuple.from === from && tuple.to === to && tuple.amount === amount;
}

/** Returns a key that is equal for equal tuples. */
export function transferTupleKey({ from, to, amount }: TransferTuple): string {
  return `${from} ${to} ${amount}`;
}
