import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { discardPooledProcesses } from '../../../src/features/simulators/lockstep/pool.js';
import { openScenario } from '../../../src/run/open-scenario.js';
import { runInSimulation } from '../../../src/run/simulate-in-memory.js';
import { withNodeCommand } from '../../../src/scenario/overrides.js';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { buildGoNode, testWithLanguages } from '../../support/examples/languages.js';
import { printedLines } from '../../support/examples/node-programs.js';

const folder = mkdtempSync(join(tmpdir(), 'touchstone-go-'));
afterAll(() => {
  discardPooledProcesses();
  rmSync(folder, { recursive: true });
});

/** Uses every part of the link. With an argument, it also starts a goroutine. */
const PROGRAM = `package main
import ("encoding/json"; "errors"; "os"; "syscall"; "time"; "touchstone")
var starts int
func main() {
	touchstone.Run(func(link *touchstone.Link) (touchstone.Handler, error) {
		if len(os.Args) > 1 { go time.Sleep(time.Hour) }
		starts++
		state, _ := os.ReadFile(link.Path("a b/state"))
		link.Logf("start %d %q %d", starts, state, link.Now().Year())
		link.Logf("random %d", link.Rand.Int())
		link.Mkdir("a b")
		file, _ := link.OpenFile("a b/new", os.O_CREATE|os.O_WRONLY|os.O_TRUNC)
		file.Write([]byte("saved twice"))
		file.Seek(0, 0)
		file.Write([]byte("S"))
		file.Truncate(5)
		file.Sync()
		link.Rename("a b/new", "a b/state")
		for _, name := range []string{"a b", "."} {
			folder, _ := link.OpenFile(name, os.O_RDONLY)
			folder.Sync()
		}
		start := link.Monotonic()
		link.After(time.Millisecond, func() { link.Logf("stopped") }).Stop()
		link.After(1500*time.Millisecond, func() {
			link.Logf("timer %v", (link.Monotonic()-start).Round(time.Microsecond))
			_, err := file.Write([]byte("longer than before"))
			link.Logf("sync fails %v", errors.Is(file.Sync(), syscall.EIO))
			link.Logf("no space %v", errors.Is(err, syscall.ENOSPC) && errors.Is(link.Mkdir("c"), syscall.ENOSPC))
		})
		return func(src string, body json.RawMessage) error {
			var request struct { Type string; ID int \`json:"msg_id"\` }
			json.Unmarshal(body, &request)
			if request.Type == "init" {
				link.Send(src, map[string]any{"type": "init_ok", "in_reply_to": request.ID})
			} else {
				link.Send(src, map[string]any{"type": "error", "code": 10, "text": "no", "in_reply_to": request.ID})
			}
			return nil
		}, nil
	})
}`;

const SCENARIO = `{scenario: one node, system: paxos-bank, seed: 1, nodes: {count: 1}, checks: [protocol], steps: [{wait: 3s}],
  faults: [{at: 1s, for: 1ms, crash: n1}, {at: 2s, for: 1s, failed-sync: n1}, {at: 2s, for: 1s, disk-full: n1}]}`;

testWithLanguages('go')(
  'the Go link simulates timers, clocks, randomness and files, and refuses goroutines',
  async () => {
    const example = join(PACKAGE_ROOT, 'examples/mutex-ledger/go');
    const module = readFileSync(join(example, 'go.mod'), 'utf8').replace('../../..', PACKAGE_ROOT);
    for (const [name, text] of Object.entries({ 'go.mod': module, 'main.go': PROGRAM, 'scenario.yaml': SCENARIO }))
      writeFileSync(join(folder, name), text);
    cpSync(join(example, 'go.sum'), join(folder, 'go.sum'));
    buildGoNode(folder);
    const scenario = openScenario(join(folder, 'scenario.yaml'));
    const run = (...args: string[]) =>
      printedLines(runInSimulation(withNodeCommand(scenario, [join(folder, 'mutex-ledger'), ...args])));

    const lines = run();
    const random = expect.stringMatching(/^random \d+$/);
    expect(lines).toEqual([
      'start 1 "" 2024',
      random,
      'start 1 "Saved" 2024',
      random,
      'timer 1.5s',
      'sync fails true',
      'no space true',
    ]);
    expect(lines[1]).not.toBe(lines[3]);
    expect(run()).toEqual(lines);
    expect(() => run('goroutine')).toThrow('it leaves a goroutine running at main.go:6.');
  },
);
