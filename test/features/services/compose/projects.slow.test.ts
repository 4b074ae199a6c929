/** Converts each project in testdata/, whose last part is the expected system file. UPDATE_GOLDEN=1 rewrites that part. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clusterOf } from '../../../../src/features/clusters/adapter/api/members.js';
import { openSystemFile } from '../../../../src/run/open-system.js';
import { convertComposeText, listComposeProjects, writeComposeProject } from '../../../support/compose-projects.js';

const GOLDEN_HEADING = '-- system.yaml --\n';
const projects = listComposeProjects();
const parent = mkdtempSync(join(tmpdir(), 'compose-'));
afterAll(() => rmSync(parent, { recursive: true }));

test.each(projects)('converts $name', ({ path, files }) => {
  const { text } = convertComposeText(files['compose.yaml']!, files);
  expect(text).not.toMatch(/hidden|not-a-real-key/);
  if (!process.env.UPDATE_GOLDEN) return expect(text).toBe(files['system.yaml']);
  writeFileSync(path, readFileSync(path, 'utf8').split(GOLDEN_HEADING)[0] + GOLDEN_HEADING + text);
});

test('a password is read from the file of its secret when the system file is loaded', () => {
  const { files } = projects.find(({ name }) => name === 'secret')!;
  const folder = writeComposeProject(parent, files);
  const system = join(folder, 'system.yaml');
  writeFileSync(
    system,
    files['system.yaml']!.replace(/UNFINISHED.*/, 'buy: {http: POST /buy}').replace(/UNFINISHED.*/, ''),
  );
  expect(clusterOf(openSystemFile(system))!.members.groups!.store!.password).toBe('not-a-real-key');
});
