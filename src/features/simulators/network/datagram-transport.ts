import type { ConnectionPorts } from './connection.js';
import type { createDeadEndLog } from './dead-ends.js';
import type { MachineKernel } from './kernel.js';
import type { NetworkLayout } from './layout.js';
import { answerNameQuery, NAME_SERVER } from './name-server.js';
import type { PortRefusal, SocketAddress, UdpDatagram } from './packets.js';
import type { MachineRoute, RoutePorts } from './routes.js';

interface DatagramPorts extends ConnectionPorts, Pick<RoutePorts, 'udp'> {
  layout: NetworkLayout;
  findReceiver(sender: MachineKernel, protocol: 'udp', to: SocketAddress): MachineKernel | undefined;
  deadEnds: ReturnType<typeof createDeadEndLog>;
}

/** Carries UDP between machines, and answers the queries to the name server. */
export function createDatagramTransport(ports: DatagramPorts) {
  const { layout, now, schedule, tap, routeOf, findReceiver, meter, deadEnds } = ports;

  function resolveName(sender: MachineKernel, { from, to, bytes }: UdpDatagram): void {
    const { reply, unknownName } =
      answerNameQuery(bytes, { localhost: '127.0.0.1', ...layout.aliases, ...layout.addresses }) ?? {};
    if (unknownName !== undefined) deadEnds.noteAttempt({ from: sender.name, host: unknownName });
    if (reply !== undefined)
      schedule(now(), () => sender.receive?.({ kind: 'datagram', from: to, to: from, bytes: reply }));
  }

  function sendDatagram(sender: MachineKernel, datagram: UdpDatagram): void {
    if (layout.hasNameServer && datagram.to.host === NAME_SERVER) return resolveName(sender, datagram);
    const receiver = findReceiver(sender, 'udp', datagram.to);
    if (receiver === undefined) return;
    const route = routeOf(sender.name, receiver.name);
    const tapDatagram = (hasArrived: boolean) =>
      tap?.({ time: now(), hasArrived, from: route.from, to: route.to, content: datagram });
    meter.count(route, datagram);
    tapDatagram(false);
    const deliver = () => {
      if (receiver.receive !== undefined) {
        tapDatagram(true);
        receiver.receive(datagram);
      } else if (receiver.hasPower) sendRefusal(receiver, { kind: 'refused', from: datagram.to, to: datagram.from });
    };
    for (const due of route.planArrivals(datagram))
      schedule(due, () => {
        if (route.isCut) route.hits++;
        if (!route.isCut || ports.udp?.isLossless) route.held.push(deliver);
        releaseDatagrams(route);
      });
  }

  function releaseDatagrams({ isCut, held }: MachineRoute): void {
    if (!isCut) for (const deliver of held.splice(0)) deliver();
  }

  /** A refusal is no message of the program's, so it is not counted, and only a partition stops it. */
  function sendRefusal(sender: MachineKernel, refusal: PortRefusal): void {
    const receiver = findReceiver(sender, 'udp', refusal.to);
    if (receiver !== undefined && !routeOf(sender.name, receiver.name).isCut)
      schedule(now(), () => receiver.receive?.(refusal));
  }

  return { sendDatagram, sendRefusal, releaseDatagrams };
}
