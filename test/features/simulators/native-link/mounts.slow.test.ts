import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { PYTHON, probeLanguages } from '../../../support/examples/languages.js';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';

const folder = mkdtempSync('/tmp/touchstone-mounts-');
afterAll(() => rmSync(folder, { recursive: true }));

const NODE = `import json, os, sys
assert os.getcwd() == '${folder}' and open('link').read() == 'old' and open('mounted/inner').read() == 'inner\\n'
for path in ('${folder}.lock', 'new', 'file', 'plain/new', 'mounted/new'):
    with open(path, 'w') as file: file.write('new')
for line in sys.stdin:
    message = json.loads(line)
    body = dict(message['body'], type=message['body']['type'] + '_ok', in_reply_to=message['body']['msg_id'])
    print(json.dumps({'src': message['dest'], 'dest': message['src'], 'body': body}), flush=True)
`;

testUnlessMissing(probeNativeLink(), ...probeLanguages('python without nats-py'))(
  'a program can write in /tmp and in its working folder, privately, although they have a mount below them',
  async () => {
    for (const name of ['mounted', 'plain']) mkdirSync(join(folder, name));
    writeFileSync(join(folder, 'file'), 'old');
    symlinkSync('file', join(folder, 'link'));
    writeFileSync(join(folder, 'node.py'), NODE);
    writeFileSync(join(folder, 'scenario.yaml'), '{system: echo, nodes: 1, workload: {operations: 2}}');
    const run = [process.execPath, join(PACKAGE_ROOT, 'dist/src/cli/main.js'), 'run', 'scenario.yaml', '--sim'];
    const script = 'mount -t tmpfs other mounted && echo inner >mounted/inner && exec "$@"';
    const args = ['-Urm', 'sh', '-c', script, 'sh', ...run, '--simulator', 'native', '--node', `${PYTHON} node.py`];
    const { status, stdout, stderr } = spawnSync('unshare', args, { cwd: folder, env: process.env, encoding: 'utf8' });
    expect({ status, output: stdout + stderr }).toEqual({ status: 0, output: expect.stringContaining('PASS') });
    expect(readdirSync(folder).sort()).toEqual([
      'file',
      'link',
      'mounted',
      'node.py',
      'plain',
      'runs',
      'scenario.yaml',
    ]);
    expect([readFileSync(join(folder, 'file'), 'utf8'), readdirSync(join(folder, 'plain'))]).toEqual(['old', []]);
  },
);
