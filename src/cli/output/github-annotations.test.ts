import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { PACKAGE_ROOT } from '../../support/package-root.js';
import { printGithubAnnotations } from './github-annotations.js';

const folder = mkdtempSync(join(tmpdir(), 'touchstone-annotations-'));
afterAll(() => rmSync(folder, { recursive: true }));

function annotate(file: string, workspace: string): string | undefined {
  let text = '';
  const console = { env: { GITHUB_WORKSPACE: workspace }, err: (line: string) => void (text += line) };
  const annotation = { level: 'error', title: 'rule', message: '', command: '', file, line: 2 } as const;
  printGithubAnnotations([annotation], join(workspace, 'runs'), console);
  return /^::error (.*)title=rule::/.exec(text)?.[1];
}

test.each([
  ['repository/tests/a.yaml', 'file=tests/a.yaml,line=2,'],
  ['repository/web/node_modules/x/a.yaml', ''],
  ['repository/runs/derived.yaml', ''],
  ['elsewhere/a.yaml', ''],
])('places an annotation about %s at %j', (name, place) => {
  const file = join(folder, name);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, '');
  expect(annotate(file, join(folder, 'repository'))).toBe(place);
});

test('names no bundled scenario, folder or missing file', () => {
  for (const name of ['scenarios/mutex-ledger/reference-contention.yaml', 'docs', 'missing.yaml'])
    expect(annotate(join(PACKAGE_ROOT, name), PACKAGE_ROOT)).toBe('');
});
