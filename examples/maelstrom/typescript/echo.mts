// The echo workload.
import { type EchoProtocol, serve } from 'touchstone/node';

serve<EchoProtocol>((node) => ({
  echo(request) {
    node.reply(request, { type: 'echo_ok', echo: request.body.echo });
  },
}));
