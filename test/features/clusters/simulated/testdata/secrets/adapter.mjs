import net from 'node:net';

// Sends the operation's word as a line, and returns what the member answers before it closes.
export default {
  open: (member) => member,
  async invoke({ host, ports }, { word }) {
    const socket = net.connect(ports.tcp, host);
    socket.write(`${word}\n`);
    let said = '';
    for await (const part of socket) said += part;
    return { said };
  },
};
