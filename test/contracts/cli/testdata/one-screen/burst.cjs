// n0 sends n1 the messages a, b and c at once. Usage: burst.cjs CULPRIT [sync|timer]
const fs = require('node:fs');
const [culprit, wait] = process.argv.slice(2);
const print = (line) => console.log(JSON.stringify(line));
const fail = () => print({ kind: 'assert', name: 'all is well', ok: false });

function handleCulprit() {
  if (wait === 'timer') setTimeout(fail, 50);
  else if (wait === 'sync') fs.fsync(fs.openSync(`${process.env.TOUCHSTONE_DATA_DIR}/log`, 'w'), fail);
  else fail();
}

require('node:readline')
  .createInterface({ input: process.stdin })
  .on('line', (line) => {
    const { src, dest, body } = JSON.parse(line);
    if (src === 'n0') return body.type === culprit && handleCulprit();
    if (body.type === 'echo') for (const type of ['a', 'b', 'c']) print({ src: dest, dest: 'n1', body: { type } });
    print({ src: dest, dest: src, body: { type: `${body.type}_ok`, in_reply_to: body.msg_id, echo: body.echo } });
  });
