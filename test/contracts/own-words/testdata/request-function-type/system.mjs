export default {
  name: 'ledger',
  node: { command: ['node', '../unknown-result-word/node.mjs'], transport: 'stdio' },
  operations: {
    add: {
      args: { element: 'unique' },
      request: ({ element }) => ({ type: 'submit', job: element }),
      replyType: 'submit_ok',
    },
  },
};
