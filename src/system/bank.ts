import type { System } from './system.js';

/** A built-in bank. It has a folder of its name in src/banks, specs, scenarios and examples. */
export interface Bank<Config> extends System<Config> {
  starter: BankStarter;
  /** The sections of a system file whose events and messages must have the fields that this bank's spec gives them. */
  definesSections?: readonly string[];
}

/** What `init` needs besides the bank's example nodes. */
export interface BankStarter {
  formatScenario(command: string): string;
  /** Whether the examples import the shared Paxos modules. */
  usesPaxos?: boolean;
  /** Whether the examples talk over stdio, with neither a link nor a library. The scenario must then name the node. */
  isStandalone?: boolean;
}
