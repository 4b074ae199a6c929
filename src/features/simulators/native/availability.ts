import { spawnSync } from 'node:child_process';
import { utilityOptions } from '../../../support/processes/child-processes.js';
import { whyNativeLinkUnavailable } from './build.js';
import { NAMESPACE_REMEDIES } from './refusals.js';

let probe: { problem: string | undefined } | undefined;

/** Returns the reason and the remedy if this machine lacks the platform, the compiler or the namespaces of the native simulator. */
export function whyNoSimulator(): string | undefined {
  probe ??= { problem: process.platform === 'linux' && process.arch === 'x64' ? probeNamespaces() : undefined };
  return probe.problem ?? whyNativeLinkUnavailable();
}

/** Only a clear denial counts. A link that the user has installed may have permissions that `unshare` lacks. */
function probeNamespaces(): string | undefined {
  if (process.env.TOUCHSTONE_NATIVE_LINK) return undefined;
  const options = utilityOptions({ PATH: '/usr/bin:/bin' });
  const { stderr } = spawnSync('unshare', ['--map-root-user', '--mount', 'true'], options);
  const denial = /.*(not permitted|denied|No space).*/.exec(stderr ?? '')?.[0];
  return (
    denial && [`The native simulator may not create namespaces here (${denial}).`, ...NAMESPACE_REMEDIES].join('\n')
  );
}
