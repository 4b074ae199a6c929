import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { checkAssignmentOutput } from '../../campaigns/outputs.js';

const [INPUT, OUTPUT] = ['csv', 'out'].map((extension) =>
  readFileSync(join(PACKAGE_ROOT, `specs/shard-bank/golden/contact-servers.${extension}`), 'utf8'),
);

test.each([
  ['one replica aborts', /^(S5: .*) C,/gm, '$1 A,', 'unknown', 'but n4 shows it as committed'],
  ['a cluster aborts an applied transfer', /^(S[456]: .*) C,/gm, '$1 A,', 'unknown', 'n4 shows it as aborted'],
  ['a connected node has nothing', /^S2: .*/gm, 'S2: (empty)', 'unknown', 'not in the log of n2'],
  ['a node that was down has a gap', /^(S3: .*?) ->.*/gm, '$1', 'pass', ''],
  ['a retry commits', / C,/g, ' A, (501, 1650, 18)] -> [<3,S1>, C,', 'pass', ''],
  ['A means accepted', / [PC],/g, ' A,', 'pass', ''],
])('checks datastores in which %s', (_, pattern, replacement, verdict, why) => {
  expect(OUTPUT).toMatch(pattern);
  expect(checkAssignmentOutput('shard-bank', INPUT, OUTPUT.replace(pattern, replacement))).toMatchObject({
    verdict,
    because: expect.stringContaining(why),
  });
});
