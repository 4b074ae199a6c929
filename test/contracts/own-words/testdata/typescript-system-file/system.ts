const name: string = 'ledger';
export default {
  name,
  extends: 'bank',
  scenarios: 'scenarios',
  node: { command: ['node', 'node.mjs'], transport: 'stdio' },
};
