const words = (list: string): ReadonlySet<string> => new Set(list.split(/\s+/));

/** The words of an assignment output that the grammar knows, by their meaning. */
export const OUTPUT_WORDS = {
  node: words('node server replica site peer'),
  cluster: words('cluster shard group'),
  account: words('account acct acc item client customer user key'),
  balance: words('balance balances bal value val amount funds'),
  read: words('read get query'),
  sender: words('from sender src source payer s'),
  receiver: words('to receiver recipient dst dest destination target payee r'),
  amount: words('amount amt value'),
  transfer: words('transfer transferred transaction txn tx payment pay pays paid send sends sent sending'),
  outcome: words('result status outcome reply response'),
  /** Words that may stand in a line of balances without changing what it says. */
  filler: words(`of for on at in from is are has have holds with the and all each across id no number data current final
    now currently got received responded replied report dump querying reading fetching checking getting shows reports returned returns says result results reply response status state type event op cmd command msg
    message level info map dict hash ordered some ok success true enter select choose choice option please nodes servers
    replicas accounts items clients values entries modified db database store table leader follower backup primary
    contact up live alive active online connected stale contents only linearizable eventual`),
  /** Further words that may stand in a transfer's line without stating or changing its outcome. */
  narration: words(`a an was were been by via after as it its this new next process processing executing execute running
    submit submitting submitted request requesting requested req issuing initiating handling forwarding forwarded
    transferring proposing propose proposed accept prepare prepared preparing promise vote votes voted consensus reached
    paxos intra cross inter coordinator participant log entry debug trace main money unit units dollars retry attempt t
    sufficient retried`),
  /** Words that mark a line as statistics or as a description of the setup. */
  statistic: words(`throughput latency tps elapsed duration average avg mean median min max total count time uptime
    transactions transfers performance rate summary timeout messages loaded parsed found started starting initialized initializing initial
    configured config version seed live active alive contact leader leaders quorum majority range menu exit quit`),
  /** Words that label a count of transfers. */
  tally: words(
    'done ok committed commits succeeded success successful failed failures aborted aborts queued skipped pending',
  ),
} as const;
