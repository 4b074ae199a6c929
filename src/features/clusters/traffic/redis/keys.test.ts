import { describeRedisCommand } from './decoder.js';

const keysOf = (words: string[]) => describeRedisCommand(words[0]!, words).resources;

test.each([
  'MGET a b',
  'MSET a x b y',
  'MSETEX 2 a x b y EX 5',
  'JSON.MSET a $ 1 b $ 2',
  'SMOVE a b x',
  'EVAL script 2 a b x',
  'BLMPOP 5 2 a b LEFT',
  'BRPOP a b 5',
  'BITOP NOT a b',
  'XREAD COUNT 1 STREAMS a b 0 0',
  'XREADGROUP GROUP streams c STREAMS a b > >',
  'SORT a ALPHA STORE b',
  'ZUNIONSTORE a 1 b WEIGHTS 2',
])('%s uses both keys', (command) => expect(keysOf(command.split(' '))).toEqual(['a', 'b']));

test.each(['SET a x', 'EVAL script -1 a x y'])('%s has no further key', (command) =>
  expect(keysOf(command.split(' '))).toEqual(['a']),
);

test('a command that returns a sum is a counter, and a conditional write is none', () => {
  const isCounter = (name: string) => describeRedisCommand(name, [name, 'stock', '1']).isCounter;
  expect(['DECRBY', 'HINCRBY', 'ZINCRBY', 'SETNX', 'SADD'].filter(isCounter)).toEqual(['DECRBY', 'HINCRBY', 'ZINCRBY']);
});
