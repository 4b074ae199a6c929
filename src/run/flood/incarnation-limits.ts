import { pluralize } from '../../support/text/pluralize.js';
import { type Allowance, createAllowance } from './allowance.js';

export const INCARNATION_LIMITS = {
  publications: 100_000,
  /** Each delivery from another participant adds this many. */
  perDelivery: 1000,
  bytes: 64 * 2 ** 20,
  bytesPerDelivery: 2 ** 20,
  /** Forbidden actions that the broker reports. */
  brokerErrors: 100,
} as const;

export interface IncarnationLimitOptions {
  now(): number;
  /** If true, each second raises the limits as a delivery does, because the run has no end. */
  isCallerDriven: boolean;
  /** `limits.traffic`. */
  factor: number;
  onExceeded(traffic: string): void;
  /** Called once for each incarnation that keeps trying forbidden actions. The node is the subject of `why`. */
  cutOff(node: string, incarnation: number, why: string): void;
}

interface Usage {
  incarnation: number;
  publicationsLeft: Allowance;
  bytesLeft: Allowance;
  publications: number;
  bytes: number;
  deliveries: number;
  /** The seconds of a caller-driven run that have raised the limits. */
  seconds: number;
  brokerErrors: number;
  isCutOff: boolean;
}

/** The allowances of each process. See flood-limit.ts. */
export function createIncarnationLimits({ now, isCallerDriven, factor, onExceeded, cutOff }: IncarnationLimitOptions) {
  const usages = new Map<string, Usage>();

  function usageOf(node: string, incarnation: number): Usage {
    let usage = usages.get(node);
    if (usage?.incarnation !== incarnation) {
      usage = {
        incarnation,
        publicationsLeft: createAllowance(INCARNATION_LIMITS.publications, factor),
        bytesLeft: createAllowance(INCARNATION_LIMITS.bytes, factor),
        publications: 0,
        bytes: 0,
        deliveries: 0,
        seconds: 0,
        brokerErrors: 0,
        isCutOff: false,
      };
      usages.set(node, usage);
    }
    return usage;
  }

  function grant({ publicationsLeft, bytesLeft }: Usage, deliveries: number): void {
    publicationsLeft.grant(deliveries * INCARNATION_LIMITS.perDelivery);
    bytesLeft.grant(deliveries * INCARNATION_LIMITS.bytesPerDelivery);
  }

  return {
    isCutOff: (node: string, incarnation: number): boolean => usageOf(node, incarnation).isCutOff,
    countDelivery(node: string, incarnation: number): void {
      const usage = usageOf(node, incarnation);
      usage.deliveries++;
      grant(usage, 1);
    },
    admit(node: string, incarnation: number, bytes: number): boolean {
      const usage = usageOf(node, incarnation);
      if (isCallerDriven) {
        const before = usage.seconds;
        usage.seconds = Math.floor(now() / 1e9);
        grant(usage, usage.seconds - before);
      }
      function exceedWith(amount: string): false {
        onExceeded(`${node} published more than ${amount} after receiving ${pluralize(usage.deliveries, 'message')}`);
        return false;
      }
      if (!usage.publicationsLeft.spend(1)) return exceedWith(`${usage.publications} messages and events`);
      if (!usage.bytesLeft.spend(bytes)) return exceedWith(`${usage.bytes} bytes`);
      usage.publications++;
      usage.bytes += bytes;
      return true;
    },
    admitBrokerError(node: string, incarnation: number): boolean {
      const usage = usageOf(node, incarnation);
      const { brokerErrors } = INCARNATION_LIMITS;
      if (usage.isCutOff) return false;
      if (++usage.brokerErrors <= brokerErrors) return true;
      usage.isCutOff = true;
      cutOff(node, incarnation, `was killed after the broker reported ${brokerErrors} forbidden actions`);
      return false;
    },
  };
}
