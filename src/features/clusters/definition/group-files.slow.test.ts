import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openSystemFile } from '../../../run/open-system.js';
import { maskSecrets } from '../../../support/secrets/redact.js';
import { spareMembers } from '../../search/generate/fault-model.js';
import { generateScenario } from '../../search/generate/plans.js';
import { assumeMemberProfile } from '../../search/generate/profile.js';
import { createPilotScenario, searchSetupsOf } from '../../search/generate/setups.js';
import { clusterOf } from '../adapter/api/members.js';
import { findMissingServer } from '../members/requirements.js';
import { listSparedMembers } from '../members/section.js';

const parent = mkdtempSync(join(tmpdir(), 'group-files-'));
afterAll(() => rmSync(parent, { recursive: true, force: true }));

function load(groups: string, files: Record<string, string> = {}) {
  const folder = mkdtempSync(join(parent, 'system-'));
  const system = `name: a\nextends: g-set\nadapter: ./a.mjs\nmembers: {command: app, path: [.], groups: {${groups}}}`;
  for (const [name, text] of Object.entries({ 'a.mjs': '', 'system.yaml': system, ...files }))
    writeFileSync(join(folder, name), text, { mode: 0o755 });
  return openSystemFile(join(folder, 'system.yaml'));
}

test.each([
  ['2.9.10', false],
  ['2.10.0', true],
])('the settings of NATS fit version %s', (version, syncs) => {
  const cluster = clusterOf(load('broker: {use: nats}', { 'nats-server': `#!/bin/sh\necho nats-server: v${version}` }));
  expect(cluster!.members.groups!.broker!.files!['sync.conf']!.includes('always')).toBe(syncs);
});

test("the user's keys override the file's, and env overrides an export", () => {
  const { members } = clusterOf(
    load('cache: {use: redis, files: {extra.conf: hz 1}}, worker: {command: w, env: {REDIS_URL: own}}'),
  )!;
  expect(members.env).toEqual({ REDIS_URL: '{first cache:{url}}', REDIS_PASSWORD: '{first cache:{password}}' });
  expect(members.groups).toMatchObject({
    cache: { files: { 'extra.conf': 'hz 1', 'redis.conf': expect.any(String) } },
    worker: { env: { REDIS_URL: 'own' } },
  });
});

test('a password that is a word is masked only where it stands as one', () => {
  load('db: {use: postgres, password: postgres}, cache: {use: redis, password: s3cr3t!}');
  expect(maskSecrets('postgres logs in at //postgres:postgres@db with PGPASSWORD=postgres, not s3cr3t!')).toBe(
    'postgres logs in at //postgres:***@db with PGPASSWORD=***, not ***',
  );
});

test('a missing server gives its install command', () => {
  const cluster = clusterOf(
    load('log: {use: ./log.yaml}', {
      'log.yaml': 'command: no-log\nversion: no-log -v\nrequires: {no-log: make log}',
    }),
  );
  expect(findMissingServer(cluster!)).toMatch(/^no-log .*To install it: make log$/);
});

test.each([
  ['{use: postgresql}', /system.yaml:4.*did you mean postgres\?/s],
  ['{use: ./none.yaml}', /there is no file .\/none.yaml/],
  ['{use: ./own.yaml}', /own.yaml:2:1: unknown key "port"/],
  ['{use: redis, schema: ./a.mjs}', /does not load a schema/],
  ['{use: postgres, schema: ./none.sql}', /there is no file .\/none.sql/],
  ['{use: redis, ready: "("}', /invalid regular expression/],
  ['{use: postgres, schema: .}', /the folder . has no .sql/],
  ['{use: nats, database: a}', /has no use for "database"/],
  ['{use: redis}, db1: {use: redis}', /the name db1 collides/],
  ['{count: 2}', /"command" is missing/],
])('the group %s is rejected', (group, error) => {
  expect(() => load(`db: ${group}`, { 'own.yaml': 'command: a\nport: 1' })).toThrow(error);
});

test('a group crashes in place of a power loss that it would not survive', () => {
  const system = load('log: {command: a, withoutFaults: [power-loss]}, db: {use: postgres}');
  const setups = searchSetupsOf(system);
  const space = {
    pilot: createPilotScenario(system, setups[0]!),
    setups,
    profile: assumeMemberProfile(false, ['crash', 'power-loss']),
  };
  const faults = Array.from({ length: 40 }, (_, seed) => generateScenario(space, seed).faults).flat();
  const targetsOf = (kind: string) =>
    new Set(faults.flatMap(({ fault, options }) => (fault === kind ? Object(options).nodes : [])));
  expect(targetsOf('power-loss')).toEqual(new Set(['n0', 'db1']));
  expect(targetsOf('crash')).toContain('log1');
  expect(listSparedMembers(system, 'torn-write')).toEqual(['log1']);
});

test('a power loss at a disk call still reaches the members that survive it', () => {
  const context = { nodes: ['n1', 'log1'], listSpared: (kind: string) => (kind === 'power-loss' ? ['log1'] : []) };
  expect(spareMembers({ when: { disk: 'sync' }, 'power-loss': 'sender' }, context)).toEqual([
    { when: { disk: 'sync', node: 'n1' }, 'power-loss': 'sender' },
  ]);
});
