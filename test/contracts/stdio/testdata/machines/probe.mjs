// An echo node that reports its clocks, and how many requests its unsynced file has counted.
import { appendFileSync, statSync } from 'node:fs';
import { createInterface } from 'node:readline';

const file = `${process.env.TOUCHSTONE_DATA_DIR}/count`;
const print = (line) => console.log(JSON.stringify(line));
const uptime = () => Number(process.hrtime.bigint());

createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  appendFileSync(file, 'x');
  print({ kind: 'monotonic', key: 'count', value: statSync(file).size });
  print({ kind: 'clocks', at: dest, wallMs: Date.now(), uptimes: [uptime(), uptime()] });
  print({ src: dest, dest: src, body: { type: `${body.type}_ok`, in_reply_to: body.msg_id, echo: body.echo } });
});
