/**
 * What one life may publish: a hundred times more than any protocol asks for, and little enough that memory, disk and
 * judgement can bear it. Who goes beyond is cut off. specs/README.md tells authors of nodes.
 */
export const PUBLISH_LIMITS = {
  /** Messages and events, and how many more for each delivery that is not from itself. */
  publications: 100_000,
  perDelivery: 1000,
  /** Their bytes together. */
  bytes: 64 * 2 ** 20,
  bytesPerDelivery: 2 ** 20,
  /** How often the broker may catch it at what it may not do. */
  complaints: 100,
} as const;

/** What all lives of a run together may publish, in bytes: more than this no reader wants to judge at once. */
export const MAX_RUN_BYTES = 2 ** 31;

/** Keeps count of what each life does, and tells once when it is too much. */
export interface PublishQuota {
  /** It was handed a message of another. */
  delivered(node: string, incarnation: number): void;
  /** Whether this publication may still be taken in. */
  admitPublication(node: string, incarnation: number, bytes: number): boolean;
  /** Whether this complaint about it may still be taken in. */
  admitBrokerError(node: string, incarnation: number): boolean;
}

/** `cutOff` is called once for a life that has gone too far; `why` is the rest of a sentence about it. */
export function createPublishQuota(
  cutOff: (node: string, incarnation: number, why: string) => void,
  onRunFull: (why: string) => void,
): PublishQuota {
  const usages = new Map<string, Usage>();
  let total = 0;

  function usageOf(node: string, incarnation: number): Usage {
    let usage = usages.get(node);
    if (usage?.incarnation !== incarnation) {
      usage = { incarnation, publications: 0, bytes: 0, deliveries: 0, complaints: 0, isExceeded: false };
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
      usage.publications++;
      usage.bytes += bytes;
      if (usage.publications > PUBLISH_LIMITS.publications + deliveries * PUBLISH_LIMITS.perDelivery)
        return exceed(
          node,
          usage,
          `was cut off: it published over ${usage.publications - 1} messages and events, ${describeDeliveries(deliveries)}`,
        );
      if (usage.bytes > PUBLISH_LIMITS.bytes + deliveries * PUBLISH_LIMITS.bytesPerDelivery)
        return exceed(
          node,
          usage,
          `was cut off: it published over ${usage.bytes - bytes} bytes, ${describeDeliveries(deliveries)}`,
        );
      const before = total;
      total += bytes;
      if (total > MAX_RUN_BYTES && before <= MAX_RUN_BYTES)
        onRunFull(`the nodes have published over ${MAX_RUN_BYTES} bytes, which is all that one run may record`);
      return true;
    },
    admitBrokerError(node, incarnation) {
      const usage = usageOf(node, incarnation);
      if (usage.isExceeded) return false;
      if (++usage.complaints <= PUBLISH_LIMITS.complaints) return true;
      return exceed(node, usage, `was cut off: the broker had caught it ${PUBLISH_LIMITS.complaints} times`);
    },
  };
}

function describeDeliveries(deliveries: number): string {
  return deliveries === 1 ? 'when one had been delivered to it' : `when ${deliveries} had been delivered to it`;
}

interface Usage {
  incarnation: number;
  publications: number;
  bytes: number;
  deliveries: number;
  complaints: number;
  isExceeded: boolean;
}
