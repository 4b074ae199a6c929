import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { globSync } from 'tinyglobby';
import { findCachedFolder } from '../../src/features/simulators/native/cache.js';
import { PACKAGE_ROOT } from '../../src/support/package-root.js';

/** A threaded node for `g-counter`. See the README beside the sources. */
export interface NativeCounter {
  /** A command that succeeds if the language is installed. */
  probe: [string, ...string[]];
  system: string;
  /** Compiles the node if necessary, and returns its command. */
  build(): string[];
}

const SOURCES = join(PACKAGE_ROOT, 'test/features/simulators/native-link/testdata/counters');
const DURABLE = join(SOURCES, 'durable.yaml');

/** Runs a compiler in the sources' folder, with the output folder in place of `OUT`, and returns that folder. */
function compile(command: string): string {
  const texts = globSync('**', { cwd: SOURCES, absolute: true })
    .sort()
    .map((path) => readFileSync(path, 'utf8'));
  return findCachedFolder('test-nodes', [command, texts], (out) => {
    const [program, ...args] = command.split(' ').map((word) => word.replace('OUT', out));
    execFileSync(program, args, { cwd: SOURCES, stdio: 'pipe' });
  });
}

function inRust(name: string): NativeCounter {
  const command = 'cargo build --locked --manifest-path rust/Cargo.toml --target-dir OUT';
  return { probe: ['cargo', '--version'], system: 'g-counter', build: () => [join(compile(command), 'debug', name)] };
}

export const NATIVE_COUNTERS: Readonly<Record<string, NativeCounter>> = {
  'C++': {
    probe: ['c++', '--version'],
    system: 'g-counter',
    build: () => [join(compile('c++ -g -O2 -pthread counter.cpp -o OUT/counter'), 'counter')],
  },
  'Rust with threads': inRust('threads'),
  'Rust with tokio': inRust('tasks'),
  Java: {
    probe: ['javac', '-version'],
    system: 'g-counter',
    build: () => ['java', '-cp', compile('javac -d OUT Counter.java'), 'Counter'],
  },
  Ruby: { probe: ['ruby', '--version'], system: 'g-counter', build: () => ['ruby', join(SOURCES, 'counter.rb')] },
  'Python with SQLite': {
    probe: ['python3', '-c', 'import sqlite3'],
    system: DURABLE,
    build: () => ['python3', join(SOURCES, 'counter.py')],
  },
  'Go with bbolt': {
    probe: ['go', 'version'],
    system: DURABLE,
    build: () => [join(compile('go build -C go -buildvcs=false -o OUT/counter'), 'counter')],
  },
};
