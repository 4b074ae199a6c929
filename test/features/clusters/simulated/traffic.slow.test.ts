import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { globSync } from 'tinyglobby';
import { readTraffic } from '../../../../src/app/reports/node-logs.js';
import { clusterOf } from '../../../../src/features/clusters/adapter/api/members.js';
import { openPcapFile } from '../../../../src/features/clusters/capture/pcap-file.js';
import { findMissingServer } from '../../../../src/features/clusters/members/requirements.js';
import { readHistoryFile } from '../../../../src/history/io/read.js';
import { openScenario } from '../../../../src/run/open-scenario.js';
import { openSystemFile } from '../../../../src/run/open-system.js';
import { runInSimulation } from '../../../../src/run/simulate-in-memory.js';
import { PACKAGE_ROOT } from '../../../../src/support/package-root.js';
import { runCli } from '../../../support/cli/run-cli.js';
import { summarizeExchange } from '../../../support/decode-segments.js';
import { probeProgram, testUnlessMissing } from '../../../support/external-programs.js';
import { probeNativeLink } from '../../../support/native-link.js';
import { createScriptedNetwork } from '../../../support/run/scripted-network.js';
import { skipConfirmations } from '../../../support/run/skip-confirmations.js';

const TESTDATA = join(PACKAGE_ROOT, 'test/features/clusters/simulated/testdata/traffic');
const system = join(TESTDATA, 'system.yaml');
const scenario = join(TESTDATA, 'scenario.yaml');
const folder = mkdtempSync(join(tmpdir(), 'traffic-'));
const pcap = join(folder, 'run.pcapng');
const notes = join(folder, 'notes.txt');
writeFileSync(notes, 'not a capture');
afterAll(() => rmSync(folder, { recursive: true, force: true }));
skipConfirmations();

const missingTshark = probeProgram('tshark', folder, 'tshark', '--version');
const testService = testUnlessMissing(
  missingTshark,
  probeNativeLink(),
  findMissingServer(clusterOf(openSystemFile(system))!),
);

/** Returns Wireshark's summary of each packet, and expects it to have no complaint except about resets. */
function dissect(): string {
  const checksums = ['ip', 'tcp', 'udp'].flatMap((protocol) => ['-o', `${protocol}.check_checksum:TRUE`]);
  const args = ['-r', pcap, '-N', 'n', ...checksums, '-P', '-z', 'expert,warn'];
  const output = execFileSync('tshark', args, { encoding: 'utf8', stdio: 'pipe' }).replace(/ +/g, ' ');
  expect(output.match(/^ \d+ [A-Z](?!.*Connection reset).*/gm)).toBeNull();
  expect(output).not.toMatch(/\[TCP (?!segment of a reassembled)|Malformed/);
  return output;
}

const findHistory = (out: string) => globSync('*/history.jsonl', { cwd: out, absolute: true })[0]!;

function summarizeSavedTraffic(out: string): string[] {
  const history = findHistory(out);
  return readTraffic(history, readHistoryFile(history))!.exchanges.map(summarizeExchange);
}

const LOST_INSERT = "postgresql write ok: INSERT INTO elements SELECT 2::int, '***' WHERE 2 <> 2 => INSERT 0";

testService(
  'a failing run saves its traffic, Wireshark decodes its packets, and neither changes the history',
  async () => {
    const out = join(folder, 'run');
    writeFileSync(pcap, '', { mode: 0o644 });
    const { out: report } = await runCli(['run', scenario, '--sim', '--pcap', pcap, '--out', out]);
    expect(report).toMatch(/^FAIL/);
    expect(summarizeSavedTraffic(out)).toEqual(
      expect.arrayContaining(['http write ok: POST /2 => 200 "added"', LOST_INSERT]),
    );
    expect(statSync(pcap).mode & 0o777).toBe(0o600);
    const packets = dissect();
    expect(packets).toMatch(/adapter \S+ n1 HTTP \d+ POST \/2 /);
    expect(packets).toMatch(/n1 \S+ db1 PGSQL \d+ >P\/B\/D\/E\/S/);
    const history = readFileSync(findHistory(out), 'utf8');
    expect(Buffer.from(runInSimulation(openScenario(scenario)).bytes!).toString()).toBe(history);
  },
);

testUnlessMissing(missingTshark)('Wireshark follows large messages, reused ports and loopback addresses', async () => {
  const file = openPcapFile(pcap);
  for (const [i, host] of ['10.0.0.2', '127.0.0.1', '::1'].entries()) {
    const { connect, write, end, sendDatagram } = createScriptedNetwork(
      (packet) =>
        file.tap({
          ...packet,
          time: packet.time + i * 1e9,
          ...(packet.connection && { connection: packet.connection + 10 * i }),
        } as never),
      host,
    );
    connect(7001);
    for (const ending of ['fin', 'reset'] as const) {
      connect();
      write('a', `PUT /${ending} HTTP/1.1\r\nContent-Length: 200001\r\n\r\n${'x'.repeat(200_001)}`);
      write('b', 'HTTP/1.1 204 No Content\r\n\r\n');
      end('a', ending);
      end('b', ending);
    }
    sendDatagram('odd');
  }
  file.close();
  const packets = dissect();
  expect(packets.match(/ a \S+ b HTTP \d+ PUT /g)).toHaveLength(6);
  expect(packets.match(/ a \S+ b UDP .* Len=3/g)).toHaveLength(3);
});

test.each([
  ['requires --sim', [scenario, '--pcap', pcap]],
  ['one run, but there are \\d+', ['mutex-ledger', '--sim', '--pcap', pcap]],
  ['use no sockets', ['mutex-ledger/reference-contention', '--sim', '--pcap', pcap]],
  ['cannot be combined with --input', ['--system', 'mutex-ledger', '--input', scenario, '--sim', '--pcap', pcap]],
  ['would overwrite', [scenario, '--sim', '--pcap', notes]],
  ['cannot write', [scenario, '--sim', '--pcap', folder]],
])('--pcap is refused before the run: %s', async (message, args) => {
  const { code, err } = await runCli(['run', ...args, '--out', folder]);
  expect([code, err.replace(/\s+/g, ' ')]).toEqual([2, expect.stringMatching(`--pcap.*${message}`)]);
});
