// An echo node that reports, logs and stores its variables. With the argument `strict`, it needs DEPLOY_TOKEN to start.
import { writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';

if (process.argv[2] === 'strict' && !process.env.DEPLOY_TOKEN) process.exit(1);
const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => /^(DEPLOY|DATABASE|CACHE)_/.test(name)));
console.error(JSON.stringify(env));
console.log(JSON.stringify({ kind: 'started', env }));
writeFileSync(`${process.env.TOUCHSTONE_DATA_DIR}/settings.json`, JSON.stringify(env));
createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  const reply = { type: `${body.type}_ok`, in_reply_to: body.msg_id, echo: body.echo };
  console.log(JSON.stringify({ src: dest, dest: src, body: reply }));
});
