/**
 * Builds a Go program for the simulator. It reads a GoBuildRequest from its argument and prints a GoBuildResult, both as
 * JSON. It is a program of its own, so that commands that do not use Go never load it.
 */
import { createHash } from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { GoBuildRequest, GoBuildResult } from '../../../src/features/simulators/lockstep/wasi/go-modules.js';
import { buildGoModule } from './build.js';
import { hasOwnLink, listPackages } from './packages.js';
import { createAtomically, GoBuildError, inspectToolchain } from './toolchain.js';

function build({ command, transport, folder }: GoBuildRequest): GoBuildResult {
  Object.assign(process.env, command.variables);
  process.chdir(command.directory);
  // Without a C compiler, Go would leave out the files that use cgo.
  const variables = { CGO_ENABLED: process.env.CGO_ENABLED ?? '1' };
  const packages = listPackages(command.go, [...command.flags, ...command.targets], variables);
  if (hasOwnLink(packages)) return { kind: 'linked' };
  // A program on NATS may have a link in a package that is missing. Running it reports what is wrong.
  if (transport === 'nats')
    return { kind: packages.length === 0 || packages.some((one) => one.Error) ? 'linked' : 'unlinked' };
  const toolchain = inspectToolchain(command.go);
  const module = buildGoModule(command, toolchain, packages);
  const digest = createHash('sha256').update(module).digest('hex');
  const path = join(folder, `${digest}.wasm`);
  if (!existsSync(path)) createAtomically(path, (temporary) => writeFileSync(temporary, module));
  return { kind: 'module', path, version: toolchain.GOVERSION };
}

function buildOrExplain(request: GoBuildRequest): GoBuildResult {
  try {
    return build(request);
  } catch (error) {
    const { message, cause } = error as Error;
    const why = error instanceof GoBuildError ? message : `it could not be built: ${message}`;
    return { kind: 'failed', why, failsNatively: cause === 'source' };
  }
}

process.stdout.write(JSON.stringify(buildOrExplain(JSON.parse(process.argv[2]!))));
