import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openScenarios } from './plan-runs.js';

const folder = mkdtempSync(join(tmpdir(), 'touchstone-plan-runs-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('an error in a system file is reported once, however many scenarios name the file', () => {
  writeFileSync(join(folder, 'system.yaml'), 'name: jobs\noperations: {submit: {}}\nchekcs: []\n');
  const files = ['a.yaml', 'b.yaml'].map((name) => join(folder, name));
  for (const file of files) writeFileSync(file, 'system: ./system.yaml\nworkload: {operations: 5}\n');
  expect(() => openScenarios(files, undefined, {})).toThrow(
    expect.objectContaining({ problems: [expect.objectContaining({ line: 3 })] }),
  );
});
