import { type MemberReport, memberHistoryOf } from '../../../test/support/checkers/member-histories.js';
import { addressedNodeOf, askedNodeOf, UNKNOWN_MEMBER } from './asked-members.js';

const published = (member: string, inbox: string): MemberReport => [
  1,
  '',
  'raw',
  { v: 'run', k: 'member-reply', body: { member, inbox } },
];

test.each<[string, unknown, MemberReport[], served: string, addressed: string]>([
  ['the adapter asks its own member', undefined, [], 'n1', 'n1'],
  ['the adapter asks another member', 'n2', [], 'n2', 'n2'],
  ['the traffic shows who replied', { inbox: 'a' }, [published('n2', 'b'), published('n3', 'a')], 'n3', 'n1'],
  ['the run does not see the traffic', { inbox: 'a' }, [], UNKNOWN_MEMBER, 'n1'],
  ['no member replies', {}, [published('n2', 'b')], UNKNOWN_MEMBER, 'n1'],
  ['two members reply', { inbox: 'a' }, [published('n2', 'a'), published('n3', 'a')], UNKNOWN_MEMBER, 'n1'],
])('%s', (_, asked, traffic, served, addressed) => {
  const reply = { v: 'relay', k: 'send', node: 'n1', seq: 1, to: 'c1', type: 'work_ok', inReplyTo: 1 };
  const history = memberHistoryOf([
    [0, 'n1', 'invoke', { do: 'work' }],
    [0, '', 'raw', { v: 'relay', k: 'send', node: 'c1', seq: 1, to: 'n1', type: 'work', msgId: 1 }],
    [0, '', 'raw', { v: 'relay', k: 'deliver', node: 'n1', from: 'c1', fromSeq: 1 }],
    ...traffic,
    [2, '', 'raw', { ...reply, body: { asked_member: asked } }],
  ]);
  expect([askedNodeOf(history, 0), addressedNodeOf(history, 0)]).toEqual([served, addressed]);
});
