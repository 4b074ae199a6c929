import { hasServerErrorNote } from '../../../../checkers/base/verdict.js';
import type { TestbedOptions } from '../../../run/result.js';
import type { Testbed } from '../../../run/testbed.js';
import { isDrivenBySection } from '../../../scenario/section.js';
import { joinTaps, type NetworkTap } from '../../simulators/network/tap.js';
import { openPcapFile } from '../capture/pcap-file.js';
import { omitStateTraffic, writeTraffic } from '../capture/run-tap.js';
import { createTrafficCapture } from '../capture/traffic-capture.js';
import { chooseProxyUse } from '../setup/proxy-use.js';

/** The core passes these options on to the testbed of members, without knowing them. */
export interface MemberTestbedOptions extends TestbedOptions {
  /** Watches the members' traffic. Real members therefore get proxies. */
  tap?: NetworkTap | undefined;
  /** Watches whatever traffic the run shows anyway. Only the testbed itself sets this. */
  captureTap?: NetworkTap | undefined;
}

/** Captures the members' traffic. Decoding is costly, so the traffic is saved only if it has something to explain. */
export const openTrafficEvidence: Testbed['openEvidence'] = (scenario, given: MemberTestbedOptions, source) => {
  const { tap, pcap, keepsTraffic } = given;
  const isCaptured =
    source === 'sim' || (source === 'nats' && chooseProxyUse(scenario, tap !== undefined) !== undefined);
  const capture = isCaptured ? createTrafficCapture() : undefined;
  const pcapFile = source === 'sim' && pcap !== undefined ? openPcapFile(pcap) : undefined;
  const options: MemberTestbedOptions = { captureTap: joinTaps(capture?.tap, pcapFile?.tap) };
  return {
    options,
    save(result, folder, readRest) {
      const hasPassed = result.verdict.verdict === 'pass' && result.asExpected;
      if (hasPassed && !keepsTraffic && !hasServerErrorNote(result.checks)) return result;
      const captured = result.traffic ?? readRest?.().traffic ?? capture?.decode();
      if (captured === undefined) return result;
      const traffic = isDrivenBySection(scenario) ? omitStateTraffic(captured, result.log) : captured;
      writeTraffic(folder, traffic, result.log);
      return { ...result, traffic };
    },
    close: () => pcapFile?.close(),
  };
};
