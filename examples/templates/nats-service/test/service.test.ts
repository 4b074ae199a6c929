import 'touchstone/jest';
import { run } from 'touchstone';

test('no guest is lost in a crash or a pause', async () => {
  expect(await run('scenarios/crash-and-pause.yaml')).toSatisfy();
}, 120_000);
