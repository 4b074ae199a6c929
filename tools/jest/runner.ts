// @ts-expect-error The package has no types.
import { createRunner } from 'jest-light-runner';

interface Test {
  path: string;
  context: { config: object };
}

const runtime = 'child_process';

/**
 * Gives each test file its own channel to its worker. jest-light-runner 0.7 shares one, and answers the first worker's
 * request for its settings to all workers. One that is not listening yet then waits forever. Version 0.8 has this fix, but
 * needs Node.js 22.
 */
export default function createLightRunner(globalConfig: object): object {
  const runner = new (createRunner({ runtime }))(globalConfig);
  const runOnSharedChannel = runner._runTest.bind(runner);
  runner._runTest = (test: Test): Promise<unknown> => {
    const { config: projectConfig } = test.context;
    const pool = runner._testRunners.get(projectConfig)?.pool;
    if (pool === undefined || runner._runtime !== runtime) return runOnSharedChannel(test);
    const workerData = { globalConfig, projectConfig, runtime };
    let send: (message: object) => void;
    const channel = {
      onMessage: (listener: typeof send) => void (send = listener),
      postMessage(message: unknown) {
        if (message === 'jest-light-runner-get-worker-data')
          send({ type: 'jest-light-runner-worker-data', workerData });
      },
    };
    return pool.run(test.path, { channel });
  };
  return runner;
}
