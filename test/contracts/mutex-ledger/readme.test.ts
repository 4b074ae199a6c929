import { mutexLedger } from '../../../src/banks/mutex-ledger/system.js';
import { blockHash, GENESIS_HASH, HASH_PROFILES } from '../../../src/history/block-hash.js';
import { readSystemReadme, testSystemReadme } from '../../support/systems/readme-contract.js';

const readme = readSystemReadme('mutex-ledger');

testSystemReadme(mutexLedger);

test.each(Object.keys(HASH_PROFILES))("the README's test vectors for %s match the computed hashes", (profile) => {
  const first = { height: 1, prev: GENESIS_HASH, from: 'n1', to: 'n2', amount: 4, tx: 'c1-1' };
  const hash = blockHash(profile, first);
  const second = blockHash(profile, { height: 2, prev: hash, from: 'n3', to: 'n1', amount: 7, tx: 'c3-1' });
  const rows = [...readme.matchAll(/^\| `(\w+)`, (\d) \| `([0-9a-f]{64})` \|$/gm)].filter((row) => row[1] === profile);
  expect(rows.map(([, , height, vector]) => [height, vector])).toEqual([
    ['1', hash],
    ['2', second],
  ]);
  if (profile === 'netstring') expect(readme).toContain(`\`${HASH_PROFILES.netstring!(first)}\``);
});
