import { PERFORMERS, type Performer } from '../../../src/app/run/performer.js';
import { discardPooledProcesses } from '../../../src/features/simulators/lockstep/pool.js';

/**
 * `run` confirms a failure in the native simulator by repeating it in new processes, which more than doubles its cost. Call this
 * in a test file whose subject is not that repetition. It affects only the commands that run in this process.
 */
export function skipConfirmations(): void {
  const performers = PERFORMERS as Record<string, Performer>;
  beforeAll(() => {
    performers.unconfirmed = {
      name: 'unconfirmed',
      appliesTo: ({ isSimulated }) => isSimulated,
      perform: async (run, usual) => ({ ...(await usual(run)), isConfirmed: true }),
    };
  });
  afterAll(() => {
    delete performers.unconfirmed;
    discardPooledProcesses();
  });
}
