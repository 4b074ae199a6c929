/** The terms of a payment: by them alone an output names it. */
export interface TransferTuple {
  from: string;
  to: string;
  amount: number;
}

export function formatTransferTuple({ from, to, amount }: TransferTuple): string {
  return `the payment (${from}, ${to}, ${amount})`;
}

export function isSameTransferTuple(tuple: TransferTuple, { from, to, amount }: TransferTuple): boolean {
  return tuple.from === from && tuple.to === to && tuple.amount === amount;
}
