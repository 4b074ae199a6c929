/**
 * Limits per incarnation; a node that exceeds one is killed. They are a hundred times what any protocol needs, yet low
 * enough to protect memory, disk space and checking time. specs/README.md documents them for node authors.
 */
export const PUBLISH_LIMITS = {
  /** Messages and local events. Each delivery from another participant adds `perDelivery`. */
  publications: 100_000,
  perDelivery: 1000,
  /** Their total size. Each such delivery adds `bytesPerDelivery`. */
  bytes: 64 * 2 ** 20,
  bytesPerDelivery: 2 ** 20,
  /** Forbidden actions that the broker reports. */
  brokerErrors: 100,
} as const;

/** Limit on the bytes published in a whole run. A larger history would be impractical to check. */
export const MAX_RUN_BYTES = 2 ** 31;

/** Enforces PUBLISH_LIMITS and MAX_RUN_BYTES. */
export interface PublishQuota {
  /** Counts a delivery from another participant, which raises the incarnation's limits. */
  delivered(node: string, incarnation: number): void;
  /** Counts a publication and returns whether it is within the limits. */
  admitPublication(node: string, incarnation: number, bytes: number): boolean;
  /** Counts a forbidden action reported by the broker and returns whether it is within the limit. */
  admitBrokerError(node: string, incarnation: number): boolean;
}

/**
 * `cutOff` is called once per incarnation that exceeds a limit. `why` completes a sentence whose subject is the node. Each of
 * `bonusDeliveries` raises all limits as a delivery does.
 */
export function createPublishQuota(
  cutOff: (node: string, incarnation: number, why: string) => void,
  onRunFull: (why: string) => void,
  bonusDeliveries: () => number = () => 0,
): PublishQuota {
  const usages = new Map<string, Usage>();
  let total = 0;

  function usageOf(node: string, incarnation: number): Usage {
    let usage = usages.get(node);
    if (usage?.incarnation !== incarnation) {
      usage = { incarnation, publications: 0, bytes: 0, deliveries: 0, brokerErrors: 0, isExceeded: false };
      usages.set(node, usage);
    }
    return usage;
  }

  function exceed(node: string, usage: Usage, why: string): false {
    usage.isExceeded = true;
    cutOff(node, usage.incarnation, why);
    return false;
  }

  return {
    delivered(node, incarnation) {
      usageOf(node, incarnation).deliveries++;
    },
    admitPublication(node, incarnation, bytes) {
      const usage = usageOf(node, incarnation);
      if (usage.isExceeded) return false;
      const { deliveries } = usage;
      const credit = deliveries + bonusDeliveries();
      usage.publications++;
      usage.bytes += bytes;
      if (usage.publications > PUBLISH_LIMITS.publications + credit * PUBLISH_LIMITS.perDelivery)
        return exceed(
          node,
          usage,
          `was killed for publishing more than ${usage.publications - 1} messages and events ${describeDeliveries(deliveries)}`,
        );
      if (usage.bytes > PUBLISH_LIMITS.bytes + credit * PUBLISH_LIMITS.bytesPerDelivery)
        return exceed(
          node,
          usage,
          `was killed for publishing more than ${usage.bytes - bytes} bytes ${describeDeliveries(deliveries)}`,
        );
      const before = total;
      total += bytes;
      if (total > MAX_RUN_BYTES && before <= MAX_RUN_BYTES)
        onRunFull(`the nodes published more than ${MAX_RUN_BYTES} bytes, which is the limit for one run`);
      return true;
    },
    admitBrokerError(node, incarnation) {
      const usage = usageOf(node, incarnation);
      if (usage.isExceeded) return false;
      if (++usage.brokerErrors <= PUBLISH_LIMITS.brokerErrors) return true;
      return exceed(
        node,
        usage,
        `was killed after the broker reported ${PUBLISH_LIMITS.brokerErrors} forbidden actions`,
      );
    },
  };
}

function describeDeliveries(deliveries: number): string {
  return `after receiving ${deliveries} ${deliveries === 1 ? 'message' : 'messages'}`;
}

interface Usage {
  incarnation: number;
  publications: number;
  bytes: number;
  deliveries: number;
  brokerErrors: number;
  isExceeded: boolean;
}
