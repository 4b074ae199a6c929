import * as fc from 'fast-check';
import { validateJsonValue } from './validate-json.js';

function isAcceptedByJsonParse(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function isValid(text: string): boolean {
  const bytes = Buffer.from(`${text}\n`);
  try {
    return validateJsonValue(bytes, 0) === bytes.length - 1;
  } catch {
    return false;
  }
}

const CHARACTERS = [...'{}[]",:\\0123456789.eE+- abtnu'];

test('agrees with JSON.parse on objects with one changed character', async () => {
  const member = fc.tuple(
    fc.constantFrom('"a"', '"n10"', '"é"', '"a\\"b"', '""'),
    fc.constantFrom('0', '7', '12', '123456', '-3', '1.5', '"x"', '[1]', '{"b":2,"c":3}', 'true'),
  );
  let rejected = 0;
  await fc.assert(
    fc.property(
      fc.array(member),
      fc.nat(),
      fc.constantFrom('', ...CHARACTERS),
      fc.boolean(),
      (members, at, character, isInsertion) => {
        const text = `{${members.map(([key, value]) => `${key}:${value}`).join(',')}}`;
        const index = at % text.length;
        const changed = text.slice(0, index) + character + text.slice(isInsertion ? index : index + 1);
        expect(isValid(text)).toBe(true);
        expect(isValid(changed.trim())).toBe(isAcceptedByJsonParse(changed.trim()));
        rejected += Number(!isAcceptedByJsonParse(changed.trim()));
      },
    ),
    { seed: 1, numRuns: 2000 },
  );
  expect(rejected > 500 && rejected < 1900).toBe(true);
});

test('accepts a space or a tab between any two tokens', () => {
  const tokens =
    '{ "a" : 1 , "b" : { "n1" : 3 , "n2" : 30 , "n3" : [ 1 , { } , [ ] , "x" ] } , "c" : 2 , "d" : null }'.split(' ');
  const texts = tokens
    .slice(1)
    .flatMap((_, k) => [' ', '\t'].map((space) => tokens.toSpliced(k + 1, 0, space).join('')));
  expect(texts.filter((text) => !isValid(text))).toEqual([]);
});
