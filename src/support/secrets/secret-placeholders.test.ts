import { addSecrets, addSecretVariables, listSecrets, resetSecrets } from './redact.js';
import {
  createPlaceholderWriter,
  matchesPlaceholders,
  restorePlaceholders,
  withPlaceholders,
} from './secret-placeholders.js';

afterEach(resetSecrets);

const maskJson = (text: string, vocabulary?: string) =>
  createPlaceholderWriter(vocabulary).maskJson(Buffer.from(text)).toString();

const FIRST = 'made-up/"ä"<first>-0123';
const SECOND = `${FIRST}4`;

test('different strings stay different, equal ones stay equal, and none has a secret', () => {
  addSecretVariables({ A_TOKEN: FIRST, B_TOKEN: SECOND });
  addSecretVariables({ A_TOKEN: 'made-up-again' });
  const parts = [FIRST, SECOND, encodeURIComponent(FIRST), 'made-up-again', '<masked A_TOKEN>', '<masked !', '4', ''];
  const texts = [...new Set(parts.flatMap((a) => parts.map((b) => a + b))), FIRST.slice(0, 14), FIRST.slice(0, 15)];
  const [masked, again] = withPlaceholders([texts, texts]);
  expect([new Set(masked).size, again]).toEqual([texts.length, masked]);
  expect(masked!.join()).not.toContain('made-up');
});

test("a secret is found in keys, and behind other writers' escapes", () => {
  addSecretVariables({ A_TOKEN: FIRST });
  const literal = String.raw`"made-up\/\"\u00e4\"\u003cfirst\u003e-0123"`;
  expect(maskJson(`{${literal}: [${literal}, 1.0, "\\u00e4"]}\n`)).toBe(
    '{"<masked A_TOKEN>": ["<masked A_TOKEN>", 1.0, "\\u00e4"]}\n',
  );
});

test.each(['applied', '20', 'n1', 'transfer_ok', 'linearizable', '123456789012'])(
  'the secret %s changes no word or number of a protocol',
  (value) => {
    addSecretVariables({ A_TOKEN: value });
    const line = '{"type":"transfer_ok","result":"applied","at":"n1","level":"linearizable","n":[20,123456789012]}\n';
    expect(maskJson(line, '["linearizable"]')).toBe(line);
    expect(maskJson(`{"A_TOKEN": "${value}","url":"a://b:${value}@c"}`, '["linearizable"]')).toBe(
      '{"A_TOKEN": "<masked A_TOKEN>","url":"a://b:<masked A_TOKEN>@c"}',
    );
  },
);

test('plain words are masked only once a program has been given them', () => {
  const value = 'the lock is taken';
  addSecrets([{ name: 'A_TOKEN', value, isWithheld: true }]);
  expect(withPlaceholders(value)).toBe(value);
  addSecretVariables({ A_TOKEN: value });
  expect(withPlaceholders(value)).toBe('<masked A_TOKEN>');
});

test('lines without a secret are not copied', () => {
  addSecretVariables({ A_TOKEN: FIRST });
  const lines = Buffer.from('{"a":"b"}\n');
  expect(createPlaceholderWriter().maskJson(lines)).toBe(lines);
});

test('a saved text is restored', () => {
  addSecretVariables({ A_TOKEN: FIRST });
  const text = `${FIRST} ${encodeURIComponent(FIRST)} <masked A_TOKEN>`;
  expect(restorePlaceholders(withPlaceholders(text), listSecrets())).toBe(text);
});

test('a recorded text matches only the text that it was made from', () => {
  addSecretVariables({ A_TOKEN: FIRST, B_TOKEN: SECOND });
  const texts = [FIRST, SECOND, `a.${FIRST}`, `ab${FIRST}`, `c${FIRST.slice(0, 14)}`, '<masked A_TOKEN>'];
  for (const text of texts)
    expect(texts.filter((other) => matchesPlaceholders(withPlaceholders(text), other))).toEqual([text]);
});
