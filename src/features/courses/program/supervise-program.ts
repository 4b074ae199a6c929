import type { RunContext } from '../../../run/runner/run-context.js';
import { MAX_PROGRAM_OUTPUT, type ProgramHost } from './program-host.js';
import { programOf } from './section.js';

/** Starts a whole program, records how it ends and what it has printed, and then ends the run. */
export function superviseProgram(run: RunContext, program: ProgramHost): void {
  const { host, scenario, record } = run;
  const { timeout, isTimeoutStated } = programOf(scenario)!;
  const self = { v: 'run', node: scenario.nodes[0]!.id, life: 1 } as const;
  let isLate = false;
  record({ ...self, k: 'start' });
  const timer = run.scheduleTimeout(host.now() + timeout, () => {
    isLate = true;
    program.kill();
  });
  program.start(({ code, signal, output, tail }) => {
    timer.cancel();
    const late = `did not exit within ${timeout / 1e9} s`;
    const advice = 'If it needs longer, raise --program-timeout';
    record({ v: 'run', k: 'output', body: JSON.stringify({ text: output, tail }) });
    // The default is only our guess, and in real time the machine may just be slow.
    const isRequired = isTimeoutStated && host.kind === 'sim';
    if (isLate && isRequired) record({ ...self, k: 'misbehaved', why: `${late} of virtual time. ${advice}` });
    if (isLate || code === 0) record({ ...self, k: 'stop' });
    else record({ ...self, k: 'exit', why: signal ?? `code ${code}` });
    if (isLate && !isRequired)
      run.abort(`the program ${late}. ${advice}${tail === '' ? '' : `. Its last output:\n${tail}`}`);
    else if (output === undefined && code === 0)
      run.abort(`the program's output exceeds ${MAX_PROGRAM_OUTPUT / 2 ** 20} MiB`);
    else run.advanceTo('stopping');
  });
}
