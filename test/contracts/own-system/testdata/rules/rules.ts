import assert from 'node:assert';

type Operation = { type: string; args: { id: number; item: string }; result: { accepted?: true; ids: number[] } };
const accepted = (operations: Operation[]) => operations.filter(({ result }) => result?.accepted);

export const always = {
  'no item is oversold': (operation: Operation, earlier: Operation[]) => {
    const sold = accepted([...earlier, operation]).filter(({ args }) => args.item === operation.args.item);
    assert(sold.length <= 3, `${sold.length} of ${operation.args.item} were sold`);
  },
};

export const eventually = {
  'every order is shipped': ([read]: Operation[], operations: Operation[]) =>
    assert.deepStrictEqual(
      read.result.ids.toSorted(),
      accepted(operations)
        .map(({ args }) => args.id)
        .sort(),
    ),
};
