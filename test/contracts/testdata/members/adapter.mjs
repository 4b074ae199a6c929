// Sends each request to the first member, as a line of JSON on a connection of its own.
import { connect } from 'node:net';
import { json } from 'node:stream/consumers';

function invoke({ host, ports }, request) {
  const socket = connect(ports.client, host);
  socket.write(`${JSON.stringify(request)}\n`);
  return json(socket);
}

export default {
  open: (_member, { members }) => members[0],
  invoke,
  recovered: ({ members }) => Promise.all(members.map((member) => invoke(member, {}))),
};
