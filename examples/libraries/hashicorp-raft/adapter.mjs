// Adds an operator's requests to the shared adapter. They use the same port.
import shared from '../adapter.mjs';

const KEY_DOES_NOT_EXIST = 20;

async function send(member, request) {
  const connection = await shared.open(member);
  try {
    const reply = await shared.invoke(connection, request);
    if (reply.error && reply.error !== KEY_DOES_NOT_EXIST) throw new Error(reply.text);
    return reply;
  } finally {
    shared.close(connection);
  }
}

/** Sends a request to all members, because only the leader performs it. */
function sendToLeader({ members }, request) {
  return Promise.any(members.map((member) => send(member, request))).catch(({ errors }) => {
    throw new Error([...new Set(errors.map(({ message }) => message))].join(', '));
  });
}

const idOf = ({ host, ports }) => `${host}:${ports.raft}`;

export default {
  ...shared,
  actions: {
    // The member becomes the leader. If it leads already, the library chooses its successor.
    'transfer-leadership': (cluster, member) => sendToLeader(cluster, { type: 'transfer', member: idOf(member) }),
    snapshot: (_cluster, member) => send(member, { type: 'snapshot' }),
  },
  leave: (cluster, member) => sendToLeader(cluster, { type: 'remove', member: idOf(member) }),
  join: (cluster, member) => sendToLeader(cluster, { type: 'add', member: idOf(member) }),

  async recovered(cluster) {
    const readApplied = () => Promise.all(cluster.members.map((member) => send(member, { type: 'status' })));
    const highest = Math.max(...(await readApplied()).map(({ applied }) => applied));
    await sendToLeader(cluster, { type: 'read', key: 0 });
    if ((await readApplied()).some(({ applied }) => applied < highest)) throw new Error('a member is behind');
  },
};
