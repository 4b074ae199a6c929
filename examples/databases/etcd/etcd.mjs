// Uses etcd's JSON gateway, which needs no driver. `fetch` would work too, but costs several times as much CPU.
import { once } from 'node:events';
import { request } from 'node:http';
import { json } from 'node:stream/consumers';

const [KEY_DOES_NOT_EXIST, PRECONDITION_FAILED] = [20, 22];
const encode = (value) => btoa(JSON.stringify(value));

async function call({ host, ports }, path, body = {}, timeoutMs = 2000) {
  const options = { method: 'POST', signal: AbortSignal.timeout(timeoutMs) };
  const sent = request(`http://${host}:${ports.client}/v3/${path}`, options).end(JSON.stringify(body));
  const [response] = await once(sent, 'response');
  const reply = await json(response);
  if (response.statusCode !== 200) throw new Error(reply.message);
  return reply;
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

  // An isolated leader does not know at once that it has been replaced, so the highest term decides.
  async leader({ members }) {
    const ask = async (member) => ({ member, ...(await call(member, 'maintenance/status', {}, 300).catch(() => {})) });
    const leaders = (await Promise.all(members.map(ask))).filter(
      (one) => one.leader && one.leader === one.header.member_id,
    );
    return leaders.sort((a, b) => b.raftTerm - a.raftTerm)[0]?.member;
  },
};
