import { execFileSync } from 'node:child_process';

const PROGRAM = `import json, sqlite3, sys
print(json.dumps(sqlite3.connect(sys.argv[1], isolation_level=None).execute(sys.argv[2]).fetchall()))`;
const query = ({ dir }, sql) =>
  JSON.parse(execFileSync('python3', ['-I', '-S', '-c', PROGRAM, `${dir}/wallet.db`, sql]));

export const dump = (member) => ({
  wallets: query(member, 'SELECT id, balance FROM wallets').map(([id, balance]) => ({ id, balance })),
});
export const restore = ({ wallets }, member) => query(member, `UPDATE wallets SET balance = ${wallets[0].balance}`);
