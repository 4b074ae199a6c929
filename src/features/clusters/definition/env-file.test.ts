import { parseEnvFile } from './env-file.js';

test.each([
  ['a # comment', 'a'],
  ['a# text\r', 'a# text'],
  ['"a # b\\n\\$SET" # comment', 'a # b\n$SET'],
  ["'$SET\nit\\'s'", "$SET\nit's"],
  [`$SET \${SET} $$SET $1`, 'x x $SET $1'],
  [`\${EMPTY:-a},\${EMPTY-a},\${UNSET-\${UNSET:-b}}`, 'a,,b'],
  [`\${SET:+a},\${EMPTY:+a},\${EMPTY+a},\${SET:?why}`, 'a,,a,x'],
])('reads %j', (written, value) => {
  expect(parseEnvFile(`export SET=x\nEMPTY=\nA=${written}\n# A=no`).get('A')).toBe(value);
});
