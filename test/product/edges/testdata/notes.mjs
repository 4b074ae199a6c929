// A list of notes, which n1 keeps. `bug` in the configuration plants a bug that only one kind of edge case shows.
import { createInterface } from 'node:readline';

const done = new Set();
const notes = [];
let bug;
let self;
let nodes;
let served = 0;

const send = (dest, body) => console.log(JSON.stringify({ src: self, dest, body }));

function execute(body) {
  if (body.type === 'notes') return { type: 'notes_ok', all: notes };
  const ref = bug === 'folds-case' ? body.ref.toLowerCase() : body.ref;
  if (done.has(ref) && bug === 'rejects-retries') return { type: 'error', code: 21 };
  if (!done.has(ref) || bug === 'forgets-refs') notes.push(bug === 'int32' ? body.entry | 0 : body.entry);
  done.add(ref);
  return { type: 'note_ok' };
}

function reject(body) {
  const known = ['type', 'msg_id', 'entry', 'ref'];
  if (!['note', 'notes'].includes(body.type)) return bug === 'wrong-code' ? 22 : 10;
  if (bug === 'strict' && Object.keys(body).some((key) => !known.includes(key))) return 12;
  if (bug === 'trusting') return void (body.type === 'note' && body.entry.toString());
  return body.type === 'note' && !Number.isInteger(body.entry) ? 12 : undefined;
}

createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, body } = JSON.parse(line);
  const reply = (client, request, fields) => send(client, { ...fields, in_reply_to: request.msg_id });
  if (body.type === 'init') {
    ({ node_id: self, node_ids: nodes } = body);
    ({ bug } = body.config);
    return reply(src, body, { type: 'init_ok' });
  }
  if (body.type === 'forward') return reply(body.client, body.request, execute(body.request));
  if (bug === 'ignores' && reject(body) !== undefined) return;
  if (reject(body) !== undefined) return reply(src, body, { type: 'error', code: reject(body) });
  if (bug === 'overflows' && ++served > 90) throw new Error('the table is full');
  // In the order of text, n9 is the last of eleven nodes.
  const keeper = bug === 'sorts-names' && self === 'n11' ? nodes.toSorted().at(-1) : 'n1';
  send(keeper, { type: 'forward', client: src, request: body });
});
