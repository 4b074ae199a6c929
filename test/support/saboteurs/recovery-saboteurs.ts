import type { Body, Message } from '../../../src/hosts/node-api/message.js';
import type { Handlers, NodeProgram } from '../../../src/hosts/node-api/program.js';
import type { System } from '../../../src/system/system.js';
import { sabotageProgram, UNAVAILABLE } from './saboteurs.js';

/** Returns a program for all nodes of one run. */
export type ProgramWrapper = (system: System, correct: NodeProgram<never>) => NodeProgram<never>;

/** Ways to break any system that show only after a fault. */
export const RECOVERY_SABOTEURS = {
  'never resends': (_system, correct) => (node, config) => {
    const sent = new Set<string>();
    function send(dest: string, body: Body): number {
      const { msg_id: _msgId, clock: _clock, vclock: _vclock, ...content } = body;
      const key = JSON.stringify([dest, content]);
      if (node.peers.includes(dest) && sent.has(key)) return 0;
      sent.add(key);
      return node.send(dest, body);
    }
    return correct({ ...node, send }, config);
  },

  // Only one node falls silent, and only to clients, so the system as a whole keeps working.
  'stays silent after a restart'(_system, correct) {
    const started = new Set<string>();
    let silent: string | undefined;
    return (node, config) => {
      if (started.has(node.id)) silent ??= node.id;
      started.add(node.id);
      // Without a reply to topology, the node would already fail to start.
      return filterMessages(
        correct(node, config),
        ({ src, body }) => node.id !== silent || started.has(src) || body.type === 'topology',
      );
    };
  },

  'refuses updates after a fault'(system, correct) {
    const { program, hasSeenFault } = watchForFaults(correct);
    return sabotageProgram(system, program, (request) =>
      request.ordinal > 0 && !request.isRead && hasSeenFault() ? request.reply(UNAVAILABLE) : request.execute(),
    );
  },
} satisfies Record<string, ProgramWrapper>;

/** A message counts as lost or held once this many later ones have been sent. That holds at any time scale. */
const MAX_MESSAGE_AGE = 50;

/** Notices a restart, a clock that goes back, and a message between nodes that does not arrive. */
function watchForFaults(correct: NodeProgram<never>) {
  const started = new Set<string>();
  const inFlight = new Map<string, number>();
  let sent = 0;
  let hasSeenFault = false;
  const program: NodeProgram<never> = (node, config) => {
    hasSeenFault ||= started.has(node.id);
    started.add(node.id);
    let lastTime = node.now();
    function send(dest: string, body: Body): number {
      hasSeenFault ||= node.now() < lastTime;
      lastTime = node.now();
      const msgId = node.send(dest, body);
      if (node.peers.includes(dest)) inFlight.set(`${node.id} ${dest} ${msgId}`, sent++);
      const [oldest = sent] = inFlight.values();
      hasSeenFault ||= sent - oldest > MAX_MESSAGE_AGE;
      return msgId;
    }
    return filterMessages(correct({ ...node, send }, config), ({ src, body }) => {
      inFlight.delete(`${src} ${node.id} ${body.msg_id}`);
      return true;
    });
  };
  return { program, hasSeenFault: () => hasSeenFault };
}

function filterMessages(handlers: Handlers, accepts: (message: Message) => boolean): Handlers {
  function receive(message: Message): void {
    if (accepts(message)) handlers[message.body.type]!(message);
  }
  return Object.fromEntries(Object.keys(handlers).map((type) => [type, receive]));
}
