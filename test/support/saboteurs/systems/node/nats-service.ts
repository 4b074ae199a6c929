import { connect } from '@nats-io/transport-node';
import type { Blueprint } from '../blueprint.js';
import { type Program, startAsService } from './standalone.js';

/** The command's argument is the member's folder. */
export async function serve(program: Program, system: Blueprint): Promise<void> {
  const { NATS_URL, NATS_TOKEN } = process.env;
  const answer = startAsService(program, system, process.argv[2]!);
  const patience = { maxReconnectAttempts: -1, waitOnFirstConnect: true };
  const connection = await connect({ servers: NATS_URL!, ...(NATS_TOKEN && { token: NATS_TOKEN }), ...patience });
  connection.subscribe('generated.*', {
    callback(_error, message) {
      answer(message.subject.split('.')[1]!, message.string(), (_status, reply) =>
        message.respond(JSON.stringify(reply)),
      );
    },
  });
  await connection.flush();
  console.log('ready');
}
