import { once } from 'node:events';
import { connect } from 'node:net';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

async function send({ host, ports }, request, timeoutMs = 800) {
  const socket = connect({ host, port: ports.client, signal: AbortSignal.timeout(timeoutMs) });
  try {
    await once(socket, 'connect');
  } catch (error) {
    return { error: 'failed', text: error.message };
  }
  socket.write(`${JSON.stringify(request)}\n`);
  return json(socket);
}

const askAll = (members) => Promise.all(members.map((one) => send(one, { type: 'status' }, 200).catch(() => ({}))));

async function leader({ members }) {
  const leaders = (await askAll(members)).filter(({ isLeader }) => isLeader).sort((a, b) => b.term - a.term);
  return members.find(({ name }) => name === leaders[0]?.name);
}

const operate = (type) => async (cluster, member) => {
  const target = await leader(cluster);
  if (target === undefined) throw new Error('there is no leader');
  const { error, text } = await send(target, { type, member: member.name });
  if (error !== undefined) throw new Error(text);
};

export default {
  open: (member) => member,
  async invoke(member, request, { members }, route) {
    route.asks(member);
    const reply = await send(member, request);
    const other = members.find(({ name }) => name === reply.leader);
    if (other === undefined) return reply;
    route.asks(other);
    return send(other, request);
  },
  leader,
  async recovered({ members }) {
    const all = await askAll(members);
    const { commit, voters } = all.find(({ isLeader }) => isLeader) ?? {};
    // Followers learn of a commit with the next heartbeat.
    await sleep(120);
    const after = await askAll(members);
    if (voters !== members.length || !after.every((one) => one.commit >= commit)) throw new Error('a member is behind');
  },
  actions: { transfer: operate('transfer') },
  leave: operate('remove'),
  join: operate('add'),
};
