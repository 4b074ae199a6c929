"""The example node of paxos-bank, with planted bugs that cluster_bank.py does not have."""
import asyncio, inspect, sys, textwrap
from planting import BUG, load_example
import link, paxos
example = sys.modules['example'] = load_example('paxos-bank')

class Node(example.Node):
    pass

BUGS = {}
def bug(plant):
    BUGS[plant.__name__] = plant
    return plant

def override(cls, name, *edits):
    """Overrides a method with a copy in which each (old, new) pair is replaced. `old` must occur exactly once."""
    method = getattr(cls, name)
    source, scope = textwrap.dedent(inspect.getsource(method)), {}
    for old, new in edits:
        if source.count(old) != 1:
            raise ValueError(f'expected exactly one {old!r} in {name}')
        source = source.replace(old, new)
    exec(source, method.__globals__, scope)
    setattr(cls, name, scope[name])

@bug
def cross_cluster_overdraft():
    """The leader checks the funds only for a transfer within its cluster.

    Ordinary run: account 1 has 10 and sends 12 to another cluster. The transfer commits and leaves a balance of -2.
    """
    override(Node, 'submit', ("if self.would_overdraw(transfer):", "if 'clusters' not in transfer and self.would_overdraw(transfer):"))

@bug
def own_writes_off_by_one():
    """A replica compares `since` with the account's next version instead of its current one.

    Ordinary run: a client's transfer makes version 4, and the client reads with `since: 4` at a replica that has not
    executed it yet. The replica returns version 3.
    """
    override(Node, 'has_seen_version', ("account['version'] >= body['since']", "account['version'] + 1 >= body['since']"))

@bug
def commit_ignores_ballot():
    """On COMMIT, a follower executes whatever it has accepted in the slot, even from an older ballot.

    n1 accepts A in slot 5 alone and is partitioned. n2 leads and gets B chosen there. n1 misses the ACCEPT for B but
    receives the COMMIT, and executes A.
    """
    override(paxos.Paxos, 'on_commit', (" if self.accepted[instance]['ballot'] >= ballot", ""))

@bug
def forward_timeout_is_definite():
    """A follower whose forwarded request gets no ANSWER within `patienceMs` replies with the definite error 11.

    The leader commits a forwarded transfer, but its ANSWER is lost or it crashes first. The follower reports that
    the request had no effect, although the transfer is applied.
    """
    def on_request(self, request):
        example.Node.on_request(self, request)
        key = request[0], request[1]['msg_id']
        def expire():
            if key in self.forwarded:
                self.forwarded.remove(key)
                self.fail(request, 11, 'the leader did not reply')
        if request[2] is None and key in self.forwarded:
            asyncio.get_running_loop().call_later(self.timeout, expire)
    Node.on_request = on_request

@bug
def participant_aborts_on_timeout():
    """A prepared participant uses the coordinator's retry limit, and aborts when it learns no decision in time.

    The participant votes and the coordinator commits. A partition then separates the clusters for more than ten times
    `patienceMs`. The participant aborts, so the sender is debited and the receiver is never credited.
    """
    override(Node, 'retry_open_transfers', ("if transfer['from'] not in self.accounts:",
        "if transfer['from'] not in self.accounts and self.attempts[transfer['tx']] <= MAX_PREPARE_ATTEMPTS:"))

@bug
def ack_omits_open_decisions():
    """An ACK lists only the slots after the candidate's last executed slot, and omits decisions in earlier open slots.

    n1 and n3 choose to commit the transfer in slot 5, and n1 replies to the client and crashes. n2 has executed only
    the prepare entry and wins the election without learning the decision. If the participant is unreachable, n2 times
    out and gets an abort chosen for the same instance.
    """
    override(paxos.Paxos, 'on_prepare', ("self.accepted_after(progress)", "self.accepted_after({**progress, 'open': []})"))

if __name__ == '__main__':
    if BUG:
        BUGS[BUG]()
    asyncio.run(link.main(Node()))
