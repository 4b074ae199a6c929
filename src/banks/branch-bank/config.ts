/** The account that every branch replicates. */
export const JOINT_ACCOUNT = 'joint';

/**
 * The assignment's phases: 1 is replication, 2 is logical clocks, and 3 is read-your-writes. Each uses different keys.
 */
export type BranchPhase = 1 | 2 | 3;

/** The configuration that every node receives in `init`. */
export interface BranchConfig {
  /** The initial balance at every branch, in minor units. */
  initialBalance: number;
  /** How long a branch waits for an acknowledgment before it retransmits a write, in milliseconds. */
  retransmitMs: number;
  /** Decimal places of printed amounts. 2 means that the minor unit is a cent. */
  decimals: number;
  /**
   * The assignment phase to print, and the assignment's IDs for the clients and nodes. Absent if there is no assignment
   * output.
   */
  original?: { phase: BranchPhase; customers: number[]; branches: number[] };
}

const LABELS = { type: 'array', items: { type: 'integer' } };

/** JSON Schema of `config` in a scenario. */
export const BRANCH_CONFIG_SCHEMA = {
  type: 'object',
  additionalProperties: false,
  properties: {
    initialBalance: {
      description: 'Initial balance of the account at every branch, in minor units.',
      type: 'integer',
      minimum: 0,
      maximum: Number.MAX_SAFE_INTEGER,
      default: 1000,
    },
    retransmitMs: {
      description:
        'How long a branch waits for an acknowledgment before it retransmits a write, in milliseconds. Must be shorter than the idle time after which the system counts as settled.',
      type: 'integer',
      minimum: 1,
      maximum: 250,
      default: 100,
    },
    decimals: {
      description: 'Decimal places of amounts in assignment output.',
      type: 'integer',
      minimum: 0,
      maximum: 15,
      default: 0,
    },
    original: {
      description:
        "The assignment phase whose output to print, and the assignment's IDs for the customers c1, c2, ... and the branches n1, n2, ...",
      type: 'object',
      additionalProperties: false,
      required: ['phase', 'customers', 'branches'],
      properties: {
        phase: { description: 'The phase of the assignment.', enum: [1, 2, 3] },
        customers: { description: "The assignment's ID of each client.", ...LABELS },
        branches: { description: "The assignment's ID of each node.", ...LABELS },
      },
    },
  },
};

/** Fills in defaults. */
export function resolveBranchConfig(config: Record<string, unknown>): BranchConfig {
  return {
    initialBalance: (config.initialBalance ?? 1000) as number,
    retransmitMs: (config.retransmitMs ?? 100) as number,
    decimals: (config.decimals ?? 0) as number,
    ...(config.original === undefined ? {} : { original: config.original as NonNullable<BranchConfig['original']> }),
  };
}
