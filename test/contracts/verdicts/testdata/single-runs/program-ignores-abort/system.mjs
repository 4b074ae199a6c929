// YAML cannot say that several requests form one transaction, so this system file is a module.
export default {
  name: 'occ',
  node: { command: ['node', 'node.mjs'], transport: 'stdio' },
  config: { bug: 'none' },
  operations: {
    txn: {
      *program({ ops }, { at }) {
        const ask = (body) => ({ ask: [{ to: at, body }] });
        const { txn } = (yield ask({ type: 'begin' })).body;
        const done = [];
        for (const [f, key, value] of ops) {
          const { body } = yield ask(f === 'r' ? { type: 'get', txn, key } : { type: 'put', txn, key, value });
          done.push([f, key, f === 'r' ? body.value : value]);
        }
        const { body } = yield ask({ type: 'commit', txn });
        if (process.env.CHECKS_COMMIT && body.type === 'error') return { never: 'aborted' };
        return { result: { ops: done } };
      },
    },
    begin: { weight: 0 },
    get: { weight: 0 },
    put: { weight: 0 },
    commit: { weight: 0 },
  },
  tolerates: { reordering: true },
  checks: ['serializability'],
};
