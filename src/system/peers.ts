import type { EventFields } from '../hosts/node-api/message.js';
import type { NodeContext, NodeProgram } from '../hosts/node-api/program.js';

/** Returns a program that runs `program` with some functions of its context replaced. */
export function interceptProgram<Config>(
  program: NodeProgram<Config>,
  intercept: (node: NodeContext, config: Config) => Partial<NodeContext>,
): NodeProgram<Config> {
  const intercepted: NodeProgram<Config> = (node, config) => program({ ...node, ...intercept(node, config) }, config);
  return Object.assign(intercepted, program.features && { features: program.features });
}

/** A field that no specification mentions. Its value has every JSON type. */
export const UNKNOWN_FIELD = { x_trace: { span: 'é-1', hops: [1, null, true] } };

/** Returns a peer that omits all clocks, and sends other nodes a field that they must ignore. */
export function createSparsePeer<Config>(program: NodeProgram<Config>): NodeProgram<Config> {
  const withoutClocks = <Fields extends EventFields>({ clock: _clock, vclock: _vclock, ...fields }: Fields) =>
    fields as Fields;
  return interceptProgram(program, (node) => {
    const extraFor = (dest: string) => (node.peers.includes(dest) ? UNKNOWN_FIELD : {});
    return {
      send: (dest, body) => node.send(dest, { ...withoutClocks(body), ...extraFor(dest) }),
      reply: (request, body) => node.reply(request, { ...withoutClocks(body), ...extraFor(request.src) }),
      record: (kind, fields = {}) => node.record(kind, withoutClocks(fields)),
    };
  });
}
