import { LinkLimitError } from '../../../hosts/sim/not-simulable-error.js';
import type { NativeServer } from '../native/program.js';
import { refuseNatively } from '../native/refusals.js';
import { listMachineVariables } from '../native/settings.js';
import { createMachineSockets } from '../native/sockets.js';
import { processVariables } from './environment.js';
import { integerArgument } from './frames.js';
import type { AdapterMachine } from './hosted/link-api.js';
import type { LinkedNode, LinkKind } from './link-kind.js';
import { refuseProgram, type UserProgram } from './refusal.js';
import { createFrameTransport } from './transports.js';

/** A cluster's adapter under the Node.js link (links/node/adapter). It sees the machine that the native link would give it. */
export function createAdapterKind(node: LinkedNode, server: NativeServer): LinkKind {
  const { command, context, output } = node;
  const { program } = command.adapter!;
  const sockets = createMachineSockets(command, context);
  return {
    transport: { ...createFrameTransport(node), readStdout: ({ payload }) => server.onStdout!(payload) },
    stallsThreads: false,
    boot(seed, _stalls, dataFolder) {
      sockets.attach(node.interrupt);
      const env = {
        ...listMachineVariables({
          node: context.node,
          program,
          environment: command.environment,
          server,
        }),
        ...processVariables('stdio', dataFolder),
      };
      const machine: AdapterMachine = {
        name: context.node,
        cwd: program.cwd,
        addresses: context.network.layout.addresses,
        files: server.files ?? {},
        outputs: server.outputs ?? [],
      };
      return Buffer.from(JSON.stringify({ seed, env, machine }));
    },
    applyFrame(frame) {
      if (frame.words[0] === 'output') server.onOutput?.(integerArgument(frame, 1), frame.payload);
      else sockets.apply(frame);
    },
    refuse: (frame) => refusePortableAdapter(command, output.decode(frame)),
    refuseUnlinked: ({ hang }) =>
      hang === undefined
        ? refusePortableAdapter(command, 'the link for adapters does not work with this Node.js')
        : refuseNatively(command, 'hang', hang, output.collectTail()),
    // The limit is in real time, so a hang must not choose the simulator.
    refuseEnd: ({ hang }) =>
      hang === undefined ? undefined : refuseNatively(command, 'hang', hang, output.collectTail()),
    explainExit: (_code, frame) => output.decode(frame),
  };
}

/** Reports that the adapter needs the native link. `why` is a clause, such as "it opens a TLS connection". */
export function refusePortableAdapter(adapter: UserProgram, why: string): LinkLimitError {
  return new LinkLimitError(refuseProgram(adapter, why).message, why, 'the adapter');
}
