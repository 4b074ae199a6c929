#!/usr/bin/env node
import { createInterface } from 'node:readline';

let count = 0;

createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line);
  const reply = { type: `${body.type}_ok`, in_reply_to: body.msg_id };
  if (body.type === 'generate') reply.id = `${dest}-${count++}`;
  console.log(JSON.stringify({ src: dest, dest: src, body: reply }));
});
