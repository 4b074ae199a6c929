import { connect, headers } from '@nats-io/transport-node';

const [TEMPORARILY_UNAVAILABLE, KEY_DOES_NOT_EXIST, PRECONDITION_FAILED] = [11, 20, 22];
const [NO_MESSAGE_FOUND, WRONG_LAST_SEQUENCE] = [10037, 10071];
const timeout = 1500;

// A client must stay with its member.
const connectAs = ({ host, ports }, user) =>
  connect({ servers: `${host}:${ports.client}`, reconnect: false, ignoreClusterUpdates: true, timeout, ...user });
const ADMIN = { user: 'admin', pass: 'admin' };

async function request(nats, subject, body) {
  const reply = (await nats.request(`$JS.API.${subject}`, body && JSON.stringify(body), { timeout })).json();
  if (reply.error && reply.error.err_code !== NO_MESSAGE_FOUND) throw new Error(reply.error.description);
  return reply;
}

async function ask(member, subject, body, user) {
  const nats = await connectAs(member, user);
  return request(nats, subject, body).finally(() => nats.close());
}

async function readFromLeader(nats, subject) {
  const { message } = await request(nats, 'STREAM.MSG.GET.KV_test', { last_by_subj: subject });
  return message && { value: JSON.parse(atob(message.data)), sequence: message.seq };
}

async function readFromReplica(nats, subject) {
  const reply = await nats.request(`$JS.API.DIRECT.GET.KV_test.${subject}`, '', { timeout });
  if (reply.headers.code === 404) return undefined;
  if (reply.headers.code) throw new Error(reply.headers.description);
  return { value: reply.json() };
}

/** With `sequence`, it writes only if that is still the key's. Returns whether it has written. */
async function put(nats, subject, value, sequence) {
  const expected = headers();
  if (sequence !== undefined) expected.set('Nats-Expected-Last-Subject-Sequence', `${sequence}`);
  const { error } = (await nats.request(subject, JSON.stringify(value), { timeout, headers: expected })).json();
  if (error && error.err_code !== WRONG_LAST_SEQUENCE) throw new Error(error.description);
  return !error;
}

export default {
  open: (member) => connectAs(member),
  close: (nats) => nats.close(),

  async invoke(nats, { type, key, value, from, to }, { config }) {
    const subject = `$KV.test.${key}`;
    if (type === 'write') return void (await put(nats, subject, value));
    if (type === 'read') {
      const entry = await (config.direct ? readFromReplica : readFromLeader)(nats, subject);
      return entry ? { value: entry.value } : { error: KEY_DOES_NOT_EXIST };
    }
    const entry = await readFromLeader(nats, subject).catch((failure) => ({ failure }));
    if (entry?.failure) return { error: 'failed', text: entry.failure.message };
    if (entry?.value !== from) return { error: entry ? PRECONDITION_FAILED : KEY_DOES_NOT_EXIST };
    if (await put(nats, subject, to, entry.sequence)) return;
    // Another sequence number does not prove that the key has another value.
    return { error: TEMPORARILY_UNAVAILABLE, text: 'the key has changed' };
  },

  prepare: ({ members }) =>
    ask(members[0], 'STREAM.CREATE.KV_test', {
      name: 'KV_test',
      subjects: ['$KV.test.>'],
      num_replicas: members.length,
      max_msgs_per_subject: 1,
      allow_direct: true,
    }),

  async recovered({ members }) {
    for (const member of members) {
      const { cluster } = await ask(member, 'STREAM.INFO.KV_test');
      if (!cluster.leader || cluster.replicas?.some(({ current }) => !current)) throw new Error('a replica is behind');
    }
  },

  // An isolated leader names itself for some time, so a majority must agree.
  async leader({ members }) {
    const votes = {};
    return Promise.any(
      members.map(async (member) => {
        const { leader } = (await ask(member, 'STREAM.INFO.KV_test')).cluster;
        votes[leader] = (votes[leader] ?? 0) + 1;
        return 2 * votes[leader] > members.length ? leader : Promise.reject();
      }),
    );
  },

  // The member only passes these requests on to the leader.
  actions: {
    'step-down': (_cluster, member) => ask(member, 'STREAM.LEADER.STEPDOWN.KV_test'),
    'meta-step-down': (_cluster, member) => ask(member, 'META.LEADER.STEPDOWN', undefined, ADMIN),
  },
};
