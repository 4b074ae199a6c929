import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { MembersSection } from '../adapter/api/members.js';
import { adviseJvmFlags } from './jvm-advice.js';

const FLAG = '-XX:TieredStopAtLevel=1';
const folder = mkdtempSync(join(tmpdir(), 'jvm advice '));
writeFileSync(join(folder, 'jvm.options'), FLAG);
writeFileSync(join(folder, 'start.sh'), `#!/bin/sh\n# ${FLAG}\nexec "$JAVA_HOME/bin/java" -jar server.jar\n`);
afterAll(() => rmSync(folder, { recursive: true }));

const advise = (members: MembersSection, environment = {}) => adviseJvmFlags({ members, folder }, {}, environment);

test.each(['exec java -jar {folder}/missing.jar', 'java Server 2>/dev/null', '{folder}/start.sh'])(
  '`%s` gets advice',
  (command) => expect(advise({ command })).toContain(`${FLAG} -XX:+UseSerialGC`),
);

test.each([`java ${FLAG} Server`, 'java -Xint Server', 'java @{folder}/jvm.options Server', 'node javascript/a.js'])(
  '`%s` gets none',
  (command) => expect(advise({ command })).toBeUndefined(),
);

test('flags in variables count', () => {
  expect(advise({ command: 'java $OPTIONS Server', env: { OPTIONS: FLAG } })).toBeUndefined();
  expect(advise({ command: 'java Server' }, { JAVA_TOOL_OPTIONS: FLAG })).toBeUndefined();
});

test('the advice names the group, and keeps a chosen collector', () => {
  expect(advise({ command: 'server', groups: { db: { command: 'java -XX:+UseG1GC Db' } } })).toMatch(
    /members\.groups\.db\.command .*Level=1 -XX:-UsePerfData/,
  );
});
