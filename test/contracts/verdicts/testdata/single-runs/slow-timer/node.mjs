// A correct set of tags. Each node sends its tags to the others now and then. With `isDeaf`, it ignores theirs.
import { createInterface } from 'node:readline';

let tags = new Set();
let isDeaf;
createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  const send = (to, fields) => console.log(JSON.stringify({ src: dest, dest: to, body: fields }));
  if (body.type === 'gossip') return void (isDeaf || (tags = tags.union(new Set(body.tags))));
  if (body.type === 'init') isDeaf = body.config.isDeaf;
  if (body.type === 'init')
    setInterval(() => {
      for (const peer of body.node_ids) if (peer !== dest) send(peer, { type: 'gossip', tags: [...tags] });
    }, body.config.periodMs);
  if (body.type === 'tag') tags.add(body.tag);
  send(src, {
    type: `${body.type}_ok`,
    in_reply_to: body.msg_id,
    ...(body.type === 'list' && { tags: [...tags].sort() }),
  });
});
