import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openSystemFile } from '../../../run/open-system.js';
import { whyConfigUntrusted } from '../../clusters/supervision/foreign-config.js';
import { generateScenario } from './plans.js';
import { assumeMemberProfile } from './profile.js';
import { createPilotScenario, searchSetupsOf } from './setups.js';

const folder = mkdtempSync(join(tmpdir(), 'varied-settings-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function openSystem(vary: object) {
  const file = join(mkdtempSync(join(folder, 'system-')), 'system.yaml');
  const members = { command: 'server {config.interval} {config.mode}' };
  const config = { interval: 1000, mode: 'safe' };
  writeFileSync(file, JSON.stringify({ name: 'store', extends: 'lin-kv', adapter: file, members, config, vary }));
  return openSystemFile(file);
}

function generate(vary: object, fixed?: Record<string, unknown>) {
  const system = openSystem(vary);
  const setups = searchSetupsOf(system).map((setup) => ({ ...setup, ...(fixed && { config: fixed }) }));
  const profile = assumeMemberProfile(false, ['crash']);
  const space = { pilot: createPilotScenario(system, setups[0]!), setups, profile };
  return Array.from({ length: 30 }, (_, seed) => generateScenario(space, seed));
}

const VARY = { interval: [5, 50], mode: ['safe', 'fast'] };
const listSettings = (scenarios: ReturnType<typeof generate>) =>
  [...new Set(scenarios.map(({ config }) => `${config.interval} ${config.mode}`))].sort();

test('seeds draw each setting independently', () => {
  expect(listSettings(generate(VARY))).toEqual(['5 fast', '5 safe', '50 fast', '50 safe']);
});

test('a setting that the user has fixed does not vary', () => {
  expect(listSettings(generate(VARY, { interval: 7 }))).toEqual(['7 fast', '7 safe']);
});

test("a history or a queue may choose a listed text for a member's command, but no other", () => {
  expect(generate(VARY).flatMap((scenario) => whyConfigUntrusted(scenario) ?? [])).toEqual([]);
  expect(whyConfigUntrusted(generate(VARY, { mode: 'other' })[0]!)).toContain('config.mode');
});

test.each([
  [{ intervall: [5] }, /no setting "intervall".*interval/s],
  [{ interval: [5, 'often'] }, /number/],
  [{ interval: [] }, /interval/],
  [{ interval: 5 }, /list/],
])('%j is rejected', (vary, message) => {
  expect(() => openSystem(vary)).toThrow(message);
});
