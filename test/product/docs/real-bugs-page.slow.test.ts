import { compiledEntry, PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { externalCommandsOf } from '../../support/docs/commands.js';
import { runCommands } from '../../support/docs/page-runner.js';
import { probeLanguages } from '../../support/examples/languages.js';
import { testUnlessMissing } from '../../support/external-programs.js';
import { probeNativeLink } from '../../support/native-link.js';

const testBenchmark = testUnlessMissing(probeNativeLink(), ...probeLanguages('python without nats-py'));

testBenchmark('the commands search a real release, and replay its stored failure', async () => {
  // The checkout is built already. What a short search finds depends on the machine, so only the replay must show the bug.
  const bench = `node '${compiledEntry('bench/main.ts')}' --minutes 1 --release affected`;
  const [search, replay] = externalCommandsOf('docs/real-bugs.md').map((command) => ({
    ...command,
    line: command.line.replace('npm run bench --', bench),
  }));
  await runCommands(
    [
      { ...search, excerpts: ['CPU s'] },
      { ...replay, excerpts: ['fails again: invariants/monotonic'] },
    ],
    PACKAGE_ROOT,
  );
});
