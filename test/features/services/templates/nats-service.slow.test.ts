import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testUnlessMissing } from '../../../support/external-programs.js';
import { useInstalledPackage } from '../../../support/installed-package.js';
import { MISSING_NATS_SERVER } from '../../../support/nats/jetstream.js';

const { top, shell } = useInstalledPackage();

testUnlessMissing(MISSING_NATS_SERVER)(
  'the nats-service template passes its test, and fails with its bug',
  async () => {
    const project = join(top, 'service');
    await shell(`npx touchstone init --template nats-service ${project}`);
    expect(await shell('npm install && npx tsc --noEmit && npm test', project)).toMatchObject({ code: 0 });
    await shell("perl -pi -e 's/CHECK = false/CHECK = true/' src/bugs.ts", project);
    writeFileSync(join(project, 'race.yaml'), '{system: ./with-rules.yaml, workload: {clients: 8, operations: 400}}');
    const result = await shell('npx touchstone run race.yaml', project);
    expect(result).toMatchObject({ code: 1, out: expect.stringContaining('serializability/no-order') });
  },
);
