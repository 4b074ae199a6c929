// All three servers read a request as one line of words, and answer with one line of JSON.
import { once } from 'node:events';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';

async function open({ host, ports }, signal) {
  const socket = connect({ host, port: ports.client, noDelay: true, signal });
  await once(socket, 'connect');
  return { socket, lines: createInterface({ input: socket })[Symbol.asyncIterator]() };
}

async function send({ socket, lines }, line) {
  socket.write(`${line}\n`);
  const { done, value } = await lines.next();
  if (done) throw new Error('the member closed the connection');
  return JSON.parse(value);
}

/** Sends one request on a new connection, and throws unless it succeeds. A missing key is a success. */
export async function call(member, line, timeoutMs = 3000) {
  const connection = await open(member, AbortSignal.timeout(timeoutMs));
  try {
    const reply = await send(connection, line);
    if (reply.error && reply.error !== 20) throw new Error(`${line} at ${member.name}: ${reply.text}`);
    return reply;
  } finally {
    connection.socket.destroy();
  }
}

/** Returns the member that claims to lead in the highest term. */
export async function findLeader({ members }) {
  const ask = async (member) => ({ member, ...(await call(member, 'status', 300).catch(() => {})) });
  const leaders = (await Promise.all(members.map(ask))).filter((status) => status.leader);
  if (leaders.length === 0) throw new Error('there is no leader');
  return leaders.sort((a, b) => b.term - a.term)[0].member;
}

/** Returns the leader and its status, once it has shown that it still has a quorum. */
export async function confirmLeader(cluster) {
  const leader = await findLeader(cluster);
  await call(leader, 'read 0');
  const status = await call(leader, 'status');
  if (!status.leader) throw new Error('the leader has changed');
  return { ...status, leader };
}

export const raftAddress = ({ host, ports }) => `${host}:${ports.raft}`;

export const client = {
  open: (member) => open(member),
  close: ({ socket }) => socket.destroy(),
  invoke: (connection, { type, key, value, from, to }) =>
    send(connection, [type, key, ...{ read: [], write: [value], cas: [from, to] }[type]].join(' ')),
  leader: (cluster) => findLeader(cluster).catch(() => undefined),

  // Every member must apply what the leader has applied.
  async recovered(cluster) {
    const { applied } = await confirmLeader(cluster);
    for (const member of cluster.members) {
      for (let tries = 0; (await call(member, 'status')).applied < applied; tries++) {
        if (tries === 15) throw new Error(`${member.name} has not caught up`);
        await new Promise((resolve) => setTimeout(resolve, 100));
      }
    }
  },
};
