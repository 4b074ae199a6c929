// Uses etcd's JSON gateway, which needs no driver. `fetch` would work too, but costs several times as much CPU.
import { once } from 'node:events';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';

const [KEY_DOES_NOT_EXIST, PRECONDITION_FAILED] = [20, 22];
const encode = (value) => btoa(JSON.stringify(value));

async function call({ host, ports }, path, body = {}, timeoutMs = 2000) {
  const options = { method: 'POST', signal: AbortSignal.timeout(timeoutMs) };
  const sent = request(`http://${host}:${ports.client}/v3/${path}`, options).end(JSON.stringify(body));
  const [response] = await once(sent, 'response');
  // A stream has one line for each part.
  const reply = JSON.parse((await text(response)).trim().split('\n').at(-1));
  if (response.statusCode !== 200 || reply.error) throw new Error(reply.message ?? reply.error.message);
  return reply;
}

// An isolated leader does not know at once that it has been replaced, so the highest term decides.
async function leader({ members }) {
  const ask = async (member) => ({ member, ...(await call(member, 'maintenance/status', {}, 300).catch(() => {})) });
  const leaders = (await Promise.all(members.map(ask))).filter(
    (one) => one.leader && one.leader === one.header.member_id,
  );
  return leaders.sort((a, b) => b.raftTerm - a.raftTerm)[0]?.member;
}

const catchUp = (member) => call(member, 'kv/range', { key: encode(0) });
const peerUrlOf = ({ host, ports }) => `http://${host}:${ports.peer}`;

// Returns a member's entry in the cluster, and another member that is up to date.
function lookUp({ members }, member) {
  const ask = async (other) => {
    await catchUp(other);
    const list = (await call(other, 'cluster/member/list')).members;
    return { other, entry: list.find(({ peerURLs }) => peerURLs.includes(peerUrlOf(member))) };
  };
  return Promise.any(members.filter((other) => other !== member).map(ask));
}

export default {
  // A write to a member that is down then fails for certain, which leaves fewer operations in doubt.
  open: (member) => call(member, 'maintenance/status').then(() => member),

  async invoke(member, { type, key, value, from, to }, { config }) {
    if (type === 'read') {
      const { kvs } = await call(member, 'kv/range', { key: encode(key), serializable: config.serializable });
      return kvs ? { value: JSON.parse(atob(kvs[0].value)) } : { error: KEY_DOES_NOT_EXIST };
    }
    if (type === 'write') return void (await call(member, 'kv/put', { key: encode(key), value: encode(value) }));
    const { succeeded } = await call(member, 'kv/txn', {
      compare: [{ key: encode(key), target: 'VALUE', value: encode(from) }],
      success: [{ requestPut: { key: encode(key), value: encode(to) } }],
    });
    return succeeded ? {} : { error: PRECONDITION_FAILED };
  },

  recovered: ({ members }) => Promise.all(members.map((member) => call(member, 'kv/range', { key: encode(0) }, 500))),

  leader,

  actions: {
    async 'move-leader'(cluster, member) {
      const current = await leader(cluster);
      if (!current) throw new Error('there is no leader');
      const { members } = await call(current, 'cluster/member/list');
      const target = members.find(({ peerURLs }) => peerURLs.includes(peerUrlOf(member)));
      if (!target) throw new Error('it is not a member');
      await call(current, 'maintenance/transfer-leadership', { targetID: target.ID });
    },
    async compact(_cluster, member) {
      const { header } = await call(member, 'maintenance/status');
      await call(member, 'kv/compaction', { revision: header.revision, physical: true });
    },
    defragment: (_cluster, member) => call(member, 'maintenance/defragment'),
    snapshot: (_cluster, member) => call(member, 'maintenance/snapshot'),
  },

  async leave(cluster, member) {
    const { other, entry } = await lookUp(cluster, member);
    if (entry) await call(other, 'cluster/member/remove', { ID: entry.ID });
    // The new member would take its old ID from a peer that has not applied the removal.
    await Promise.all(cluster.members.filter((one) => one !== member).map(catchUp));
  },

  // A learner does not vote, and can be promoted only once it has caught up.
  async join(cluster, member) {
    const { other, entry } = await lookUp(cluster, member);
    const add = () => call(other, 'cluster/member/add', { peerURLs: [peerUrlOf(member)], isLearner: true });
    const { ID, isLearner } = entry ?? (await add()).member;
    if (isLearner) await call(other, 'cluster/member/promote', { ID });
  },
};
