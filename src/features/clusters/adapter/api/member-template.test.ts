import { expandMemberTemplate } from './member-template.js';

const memberOf = (name: string, index: number) => ({
  name,
  index,
  host: `10.0.0.${index}`,
  ports: { peer: 7000 },
  dir: `/data/${name}`,
});
const members = ['n0', 'n1', 'n2'].map(memberOf);
const cluster = { members, groups: { proxy: ['proxy1', 'proxy2'].map(memberOf) }, config: { size: 2 }, password: 'p' };
const expand = (template: string) => expandMemberTemplate(template, { member: members[1]!, cluster, folder: '/' });

test.each([
  ['{name} {number}/{count} {dir} {config.size}', 'n1 2/3 /data/n1 2'],
  ['{each:{name}={address.peer}}', 'n0=10.0.0.0:7000,n1=10.0.0.1:7000,n2=10.0.0.2:7000'],
  ['{others by space:{name}}', 'n0 n2'],
  ['{each proxy by line:{name}}', 'proxy1\nproxy2'],
  ['{if first:new}{unless first:join {first:{host}}}', 'join 10.0.0.0'],
  ['a { b: {"c": {index}} } \\{name}', 'a { b: {"c": 1} } {name}'],
])('expands %s', (template, expected) => expect(expand(template)).toBe(expected));

test.each([
  ['{port.client}', 'unknown placeholder {port.client}'],
  ['{if first:{nme}}', 'unknown placeholder {nme}'],
  ['{each other:{name}}', 'unknown group "other"'],
  ['{each:{name}', 'has no closing brace'],
])('rejects %s', (template, message) => expect(() => expand(template)).toThrow(message));
