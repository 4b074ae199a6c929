export default {
  name: 'ledger',
  node: { command: ['node', '../unknown-result-word/node.mjs'], transport: 'stdio' },
  operations: {
    pay: {
      args: { ref: 'tx', cents: 5 },
      *program(args, { at }) {
        yield { ask: [{ to: at, body: { type: 'pay', ...args } }] };
        return { result: {} };
      },
    },
  },
};
