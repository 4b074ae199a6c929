import { cpSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGE_ROOT } from '../../../src/support/package-root.js';
import { runCli } from '../../support/cli/run-cli.js';
import { inProject, type Project, runProject, withBug, withScenario } from '../../support/verdicts/project.js';

// Nodes that answer each other for ever must be stopped with a small history, and nodes that are merely busy must pass.

const MAX_OUTPUT_BYTES = 50e6;

const CHATTER: Project = {
  system: {
    name: 'chatter',
    node: { command: ['node', join(PACKAGE_ROOT, 'test/contracts/cli/testdata/chatter.mjs')], transport: 'stdio' },
    config: { bug: 'none' },
    operations: { generate: {} },
    checks: ['unique-ids'],
  },
  scenario: { nodes: { count: 3 }, workload: { clients: 2, operations: 12, think: '100ms' } },
};

function sizeOf(folder: string): number {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  return files.reduce((sum, file) => sum + statSync(join(folder, file)).size, 0);
}

test('conform stops at the flood of a node that never empties its backlog', () =>
  inProject(CHATTER, async ({ paths }) => {
    const examples = `${paths.out}-examples`;
    const main = join(examples, 'mutex-ledger', 'javascript/node.mjs');
    cpSync(join(PACKAGE_ROOT, 'examples/link.mjs'), join(examples, 'link.mjs'));
    cpSync(join(PACKAGE_ROOT, 'examples', 'mutex-ledger', 'javascript'), join(main, '..'), { recursive: true });
    symlinkSync(join(PACKAGE_ROOT, 'node_modules'), join(examples, 'node_modules'));
    writeFileSync(main, readFileSync(main, 'utf8').replace('current = backlog.shift();', ';'));

    const options = ['--node', `node ${main}`, '--sim', '--jobs', '1', '--no-shrink', '--out', paths.out];
    const { code, out } = await runCli(['conform', 'mutex-ledger', ...options]);
    expect(code).toBe(4);
    expect(out.replace(/\s+/g, ' ')).toContain('not run because the traffic exceeded');
    expect(out.replace(/\s+/g, ' ')).toMatch(/Touchstone's limit: [^;]* from n\d [^;]*; types "REQUEST"/);
    expect(sizeOf(paths.out)).toBeLessThan(MAX_OUTPUT_BYTES);
  }));

test("a user's system is stopped at a flood of large messages", () =>
  inProject(
    withScenario(withBug(CHATTER, 'large'), { network: { delay: '1ms' }, limits: { quiet: '1m' } }),
    async (project) => {
      const { code, output } = await project.run();
      expect(code).toBe(4);
      expect(output).toMatch(/^BROKEN +the traffic exceeded Touchstone's limit: .* types "ping" 100%/);
    },
  ));

test('a node may send a heartbeat every millisecond through a partition', async () => {
  const faults = [{ at: '100ms', for: '900ms', partition: { isolate: 'n1' } }];
  expect((await runProject(withScenario(withBug(CHATTER, 'heartbeats'), { faults }))).code).toBe(0);
});

test('nodes that answer each other for ever, below the limit, get a note', async () => {
  const note = /kept sending without a pause after the last request: n\d sent n\d \d+ messages .* "ping"/;
  const [bouncing, idle] = [await runProject(withBug(CHATTER, 'bounce')), await runProject(CHATTER)];
  expect([bouncing.code, idle.code]).toEqual([0, 0]);
  expect(bouncing.output.replace(/\s+/g, ' ')).toMatch(note);
  expect(idle.output).not.toContain('kept sending');
});
