/** Ends a run by reading what it wrote. A lost or stale write shows only if some read asks for its key. */

import type { ScenarioWorkload } from '../../scenario/scenario.js';
import { createLatestWrites } from '../../system/clients/latest-writes.js';
import { splitMix } from '../../system/clients/mix.js';
import type { DriverContext } from './driver.js';
import type { RequestGenerator } from './requests.js';

type ReadBackPorts = Pick<DriverContext, 'nodes' | 'operations' | 'clients' | 'now' | 'schedule'> & {
  model: object | undefined;
};

/** Returns a generator that also remembers the updates of a workload, and the function that reads them at its end. */
export function createReadBack({ mix, route }: ScenarioWorkload, generator: RequestGenerator, ports: ReadBackPorts) {
  const { nodes, operations, clients } = ports;
  const { reads } = splitMix(mix, operations);
  const clientNames = [...clients.keys()];
  const latest = createLatestWrites(ports, reads);

  const requests: RequestGenerator = {
    ...generator,
    observe(client, request, completion) {
      generator.observe(client, request, completion);
      for (const one of completion.kind === 'fail' ? [] : (request.steps ?? [request]))
        if (!reads.includes(one.name)) latest.add(one, client);
    },
  };

  /** A client that stays with one node reads only there. The writer is among those, so it reads its own write either way. */
  function chooseReader(index: number, writer: string): string | undefined {
    if (route === 'any') return writer;
    const own = clientNames.filter((_, i) => i % nodes.length === index);
    return own.includes(writer) ? writer : own[0];
  }

  function readBack(done: () => void): void {
    const planned = latest
      .list()
      .flatMap(({ read, writer }) => nodes.map((at, i) => ({ read, at, client: chooseReader(i, writer) })));
    // A follower would only turn away each further read, and a silent node would cost a timeout for each.
    const failed = new Set<string>();
    function next(): void {
      if (planned.length === 0) return done();
      const { read, at, client } = planned.shift()!;
      if (client === undefined || failed.has(at)) return next();
      const drawn = generator.generateFor(client, clientNames.indexOf(client), { at, name: read.name });
      if (drawn.name !== read.name || drawn.at !== at) return next();
      clients.get(client)!.perform({ ...drawn, arguments: { ...drawn.arguments, ...read.arguments } }, (completion) => {
        if (completion?.kind !== 'ok') failed.add(at);
        ports.schedule(ports.now(), next);
      });
    }
    next();
  }

  return { requests, readBack };
}
