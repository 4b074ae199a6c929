import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import type { AdapterReply, HealthCall } from './api/adapter-protocol.js';
import type { Member } from './api/members.js';

/** As in Kubernetes, any status below 400 is a success. The error is a clause about the member. */
export async function checkHealth({ host, ports }: Member, call: HealthCall): Promise<AdapterReply> {
  const port = ports[call.port];
  const signal = AbortSignal.timeout(call.timeoutMs);
  // Frameworks that check the host accept this name in development.
  const request = get({ host, port, path: call.http, headers: { host: `localhost:${port}` }, agent: false, signal });
  try {
    const [{ statusCode }] = (await once(request, 'response')) as [IncomingMessage];
    return statusCode! < 400 ? {} : { error: `it answers with the status ${statusCode}` };
  } catch (error) {
    return { error: signal.aborted ? 'it does not answer' : `the request fails: ${(error as Error).message}` };
  } finally {
    request.on('error', () => {}).destroy();
  }
}
