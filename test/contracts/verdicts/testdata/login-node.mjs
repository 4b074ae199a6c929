// Answers every request, and reports its login in an event and in its log.
import { createInterface } from 'node:readline';

const password = process.argv[3] ?? process.env.DB_PASSWORD;
const login = `app/${password}`;
for await (const line of createInterface({ input: process.stdin })) {
  const { src, dest, body } = JSON.parse(line);
  console.error(`connected as ${login}`);
  console.log(JSON.stringify({ kind: 'connected', login, pin: Number(password) }));
  const reply = { type: `${body.type}_ok`, in_reply_to: body.msg_id, login };
  console.log(JSON.stringify({ src: dest, dest: src, body: reply }));
}
