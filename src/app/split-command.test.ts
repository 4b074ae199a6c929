import { splitCommand } from './split-command.js';
import { UsageError } from './usage-error.js';

test.each([
  ['python3 my_node.py', ['python3', 'my_node.py']],
  ['  ./node   --flag ', ['./node', '--flag']],
  ['node a.mjs "\\d+"', ['node', 'a.mjs', '\\d+']],
  [`"my node" 'a "b"' c\\ d`, ['my node', 'a "b"', 'c d']],
  ['node -e "console.log(\\"x\\")" \'\'', ['node', '-e', 'console.log("x")', '']],
  ["'back\\slash' $HOME *", ['back\\slash', '$HOME', '*']],
])('splits %s', (command, words) => expect(splitCommand(command)).toEqual(words));

test.each(['', '   ', '"open', "it's"])('rejects %j', (command) =>
  expect(() => splitCommand(command)).toThrow(UsageError),
);
