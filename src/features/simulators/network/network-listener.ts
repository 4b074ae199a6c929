import type { HostListener } from '../../../hosts/host.js';
import type { RoutePorts } from './routes.js';
import type { WireListener } from './wire.js';

/** The listener of a host whose machines can reach each other. */
export interface NetworkListener extends HostListener {
  /** A simulated machine is sending a packet to another. */
  packetSent?: RoutePorts['decide'];
  hasTotalLoss?: RoutePorts['hasTotalLoss'];
  /** Called only if the simulator `decodesTraffic`. */
  wireMessage?: WireListener;
}
