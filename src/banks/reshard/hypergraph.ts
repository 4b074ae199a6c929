/** Nets in compressed rows: the vertices ("pins") of net `e` are `pins[start[e]]` up to `pins[start[e + 1]]`. */
export interface NetList {
  count: number;
  start: Int32Array;
  pins: Int32Array;
  /** The number of transactions that each net stands for. */
  weight: Int32Array;
}

/**
 * A vertex is an account, or after coarsening a group of accounts. A net joins the vertices of a transaction. Every net
 * has at least two distinct pins, and no two nets have the same pins.
 */
export interface Hypergraph {
  vertexCount: number;
  partCount: number;
  /** The number of accounts in each vertex. */
  vertexWeight: Int32Array;
  /** `homeWeight[v * partCount + p]` is how many accounts of vertex `v` cluster `p` owns before any move. */
  homeWeight: Int32Array;
  nets: NetList;
  /** The nets of vertex `v` are `incidentNet[incidenceStart[v]]` up to `incidentNet[incidenceStart[v + 1]]`. */
  incidenceStart: Int32Array;
  incidentNet: Int32Array;
  /** For each entry of `incidentNet`, the other pin, or -1 if there are several. Transfers take this shortcut. */
  partner: Int32Array;
}

/** Creates the hypergraph in which account `v` is vertex `v` and is owned by `homeOf[v]`. Nets may repeat. */
export function createHypergraph(homeOf: Int32Array, partCount: number, transactions: NetList): Hypergraph {
  const vertexCount = homeOf.length;
  const homeWeight = new Int32Array(vertexCount * partCount);
  for (let v = 0; v < vertexCount; v++) homeWeight[v * partCount + homeOf[v]] = 1;
  const identity = homeOf.map((_, v) => v);
  const nets = mergeNets(transactions, identity);
  const vertexWeight = new Int32Array(vertexCount).fill(1);
  return { vertexCount, partCount, vertexWeight, homeWeight, nets, ...indexIncidence(nets, vertexCount) };
}

/** Merges the vertices of each group into one. A partition of the result has the same cut as its projection. */
export function contractHypergraph(graph: Hypergraph, groupOf: Int32Array, vertexCount: number): Hypergraph {
  const { partCount } = graph;
  const vertexWeight = new Int32Array(vertexCount);
  const homeWeight = new Int32Array(vertexCount * partCount);
  for (let v = 0; v < graph.vertexCount; v++) {
    vertexWeight[groupOf[v]] += graph.vertexWeight[v];
    for (let p = 0; p < partCount; p++) homeWeight[groupOf[v] * partCount + p] += graph.homeWeight[v * partCount + p];
  }
  const nets = mergeNets(graph.nets, groupOf);
  return { vertexCount, partCount, vertexWeight, homeWeight, nets, ...indexIncidence(nets, vertexCount) };
}

/** Renames the pins, drops nets that are left with one pin, and adds up the weights of equal nets. */
function mergeNets(nets: NetList, renamed: Int32Array): NetList {
  const start = new Int32Array(nets.count + 1);
  const pins = new Int32Array(nets.start[nets.count]);
  const weight = new Int32Array(nets.count);
  // An open-addressing hash table of net numbers, at most half full.
  const bits = 33 - Math.clz32(nets.count + 1);
  const table = new Int32Array(1 << bits).fill(-1);
  let count = 0;
  for (let net = 0; net < nets.count; net++) {
    const first = start[count];
    let end = first;
    for (let i = nets.start[net]; i < nets.start[net + 1]; i++)
      end = insertSorted(pins, first, end, renamed[nets.pins[i]]);
    if (end - first < 2) continue;
    start[count + 1] = end;
    let hash = 0;
    for (let i = first; i < end; i++) hash = Math.imul((hash >>> 15) ^ hash ^ pins[i], 0x9e3779b1);
    let slot = hash >>> (32 - bits);
    while (table[slot] >= 0 && !haveSamePins(start, pins, table[slot], count)) slot = (slot + 1) & (table.length - 1);
    if (table[slot] < 0) table[slot] = count++;
    weight[table[slot]] += nets.weight[net];
  }
  return { count, start, pins: pins.subarray(0, start[count]), weight };
}

/** Adds `pin` to the sorted range from `first` to `end`, unless it is there already. Returns the new end. */
function insertSorted(pins: Int32Array, first: number, end: number, pin: number): number {
  let position = end;
  while (position > first && pins[position - 1] > pin) position--;
  if (position > first && pins[position - 1] === pin) return end;
  for (let i = end; i > position; i--) pins[i] = pins[i - 1];
  pins[position] = pin;
  return end + 1;
}

function haveSamePins(start: Int32Array, pins: Int32Array, a: number, b: number): boolean {
  const size = start[a + 1] - start[a];
  if (size !== start[b + 1] - start[b]) return false;
  for (let i = 0; i < size; i++) if (pins[start[a] + i] !== pins[start[b] + i]) return false;
  return true;
}

function indexIncidence({ count, start, pins }: NetList, vertexCount: number) {
  const incidenceStart = sumDegrees(pins, vertexCount);
  const next = incidenceStart.slice();
  const incidence = { incidenceStart, incidentNet: new Int32Array(pins.length), partner: new Int32Array(pins.length) };
  const { incidentNet, partner } = incidence;
  for (let net = 0; net < count; net++) {
    const first = start[net];
    const end = start[net + 1];
    for (let i = first; i < end; i++) {
      const entry = next[pins[i]]++;
      incidentNet[entry] = net;
      partner[entry] = end - first === 2 ? pins[i === first ? first + 1 : first] : -1;
    }
  }
  return incidence;
}

/** Returns, for each vertex and one beyond the last, the total degree of the vertices before it. */
function sumDegrees(pins: Int32Array, vertexCount: number): Int32Array {
  const sums = new Int32Array(vertexCount + 1);
  for (let i = 0; i < pins.length; i++) sums[pins[i] + 1]++;
  for (let v = 0; v < vertexCount; v++) sums[v + 1] += sums[v];
  return sums;
}
