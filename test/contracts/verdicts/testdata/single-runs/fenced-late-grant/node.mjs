// n1 grants leases of 1 s with growing tokens, and is also the storage, which rejects an old token.
import { createInterface } from 'node:readline';

let [token, freeAt, highest, self, request, bug] = [0, 0, 0];
const print = (line) => console.log(JSON.stringify(line));
const send = (dest, body) => print({ src: self, dest, body });

function grant(dest) {
  if (Date.now() < freeAt) return void setTimeout(grant, 100, dest);
  freeAt = Date.now() + 1100;
  send(dest, { type: 'grant', token: bug === 'counts-down' ? 9 - ++token : ++token });
}

for await (const line of createInterface({ input: process.stdin })) {
  const { src, dest, body } = JSON.parse(line);
  self = dest;
  bug ??= body.config.bug;
  if (body.type === 'init') send(src, { type: 'init_ok', in_reply_to: body.msg_id });
  else if (body.type === 'work') {
    request = { src, id: body.msg_id };
    send('n1', { type: 'acquire' });
  } else if (body.type === 'acquire') grant(src);
  else if (body.type === 'grant') {
    print({ kind: 'locked', token: body.token });
    send('n1', { type: 'write', token: body.token });
    setTimeout(print, 900, { kind: 'unlocked', token: body.token });
  } else if (body.type === 'write') {
    const isAccepted = body.token >= highest || bug === 'accepts-all';
    if (isAccepted) highest = body.token;
    if (isAccepted && bug !== 'silent') print({ kind: 'stored', token: highest });
    send(src, { type: 'written', isAccepted });
  } else if (body.type === 'written')
    send(request.src, { type: 'work_ok', in_reply_to: request.id, stored: body.isAccepted });
}
