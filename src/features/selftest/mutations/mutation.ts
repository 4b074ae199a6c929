/** A change to a history that imitates a bug in a node or in its recording. */
export interface HistoryMutation {
  /** A one-line description of the imitated bug. */
  says: string;
  /** The rules expected to detect it, as checker/rule. A violation of any rule of the same checker also counts. */
  detectedBy: readonly string[];
  /** The condition under which no checker could detect it. Such sites are counted but not tried. */
  undetectableWhen?: string;
}
