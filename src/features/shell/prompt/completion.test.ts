import { SYSTEMS } from '../../../banks/registry.js';
import { PACKAGE_ROOT } from '../../../support/package-root.js';
import { courseOf } from '../../courses/banks/courses.js';
import { completeShellLine } from './completion.js';

test.each([
  ['printd', ['printdb', 'printdatastore'], 'printd'],
  ['PrintV', ['PrintView '], 'PrintV'],
  ['help cr', ['crash '], 'cr'],
  ['partition n1|', ['n1', 'n2', 'leader'], ''],
  ['crash le', ['leader '], 'le'],
  ['trace o', ['on', 'off'], 'o'],
  ['balance 1 ev', ['eventual '], 'ev'],
  [`load ${PACKAGE_ROOT}/spec`, [`${PACKAGE_ROOT}/specs/`], `${PACKAGE_ROOT}/spec`],
  ['load missing/', [], 'missing/'],
])('completes %j', (line, candidates, replaced) => {
  const { commands } = courseOf(SYSTEMS['paxos-bank']!)!.prompt;
  expect(completeShellLine(line, commands, ['n1', 'n2', 'leader'])).toEqual([candidates, replaced]);
});
