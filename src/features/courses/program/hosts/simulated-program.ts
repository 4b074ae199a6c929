import type { HostListener } from '../../../../hosts/host.js';
import { createSimulator, type Simulator, type SimulatorOptions } from '../../../../hosts/sim/simulator.js';
import { createNativeLinkCommand } from '../../../simulators/lockstep/environment.js';
import { linkProgram } from '../../../simulators/machine-simulator.js';
import { findNativeProgram } from '../../../simulators/native/program.js';
import type { ProgramEnd, ProgramHost } from '../program-host.js';
import type { WholeProgram } from '../whole-program.js';
import { createOutputCollector, placeInput } from './program-io.js';

const INPUT_TEXT = '/run/program.in';
const OUTPUT_COPY = '/run/program.out';
const STDERR = '/run/program.err';

/**
 * Takes the input's path, the file for stdin, the output file or '', and the command. Stdout is the machine's terminal. Stderr is not, because
 * a warning is no part of the result. The simulated machine has a private copy of the output file's folder.
 */
const LAUNCH = `cat <${INPUT_TEXT} >"$1"
input=$2 output=$3; shift 3
exec 2>>${STDERR}
[ -n "$output" ] || exec "$@" <"$input"
rm -f -- "$output"
"$@" <"$input" || exit
[ ! -f "$output" ] || cat -- "$output" >>${OUTPUT_COPY}`;

/** Simulates a whole program and all its processes as the machine `node`. Throws NotSimulableError. */
export function createProgramSimulator(
  node: string,
  program: WholeProgram,
  options: Omit<SimulatorOptions, 'programs'>,
  listener: HostListener,
): Simulator & { program: ProgramHost } {
  const collector = createOutputCollector(program);
  const located = findNativeProgram(program.command);
  const inputPath = `/run/tmp/${program.input.name}`;
  const { argv, stdin } = placeInput({ ...program, command: located.argv }, inputPath);
  const launch = { ...located, argv: ['/bin/sh', '-c', LAUNCH, 'sh', inputPath, stdin, program.output ?? '', ...argv] };
  const command = {
    ...createNativeLinkCommand(program.command, launch, program.inheritEnv),
    server: {
      canStall: true,
      stallsBriefly: true,
      files: { [INPUT_TEXT]: program.input.text },
      outputs: [OUTPUT_COPY, STDERR],
      onOutput: (index: number, bytes: Buffer) => collector.add(index === 0 ? 'file' : 'stderr', bytes),
      onTerminalOutput: (bytes: Buffer) => collector.add('stdout', bytes),
      onStdout() {},
    },
  };
  let onEnd: (end: ProgramEnd) => void;
  const simulator = createSimulator(
    { ...options, programs: { [node]: linkProgram(command) } },
    {
      ...listener,
      started() {},
      exited(_node, _incarnation, { code, signal }) {
        onEnd({ code, signal, ...collector.read() });
      },
    },
  );
  return {
    ...simulator,
    get output() {
      return collector.listFiles().map((saved) => ({ node, incarnation: 1, ...saved }));
    },
    program: {
      start(given) {
        onEnd = given;
        simulator.start(node, 1);
      },
      kill: () => simulator.end(node, 1, 'stop'),
    },
  };
}
