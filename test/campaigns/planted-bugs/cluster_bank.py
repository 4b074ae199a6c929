"""The example nodes of paxos-bank and shard-bank, with planted bugs. The argument names the system:

    touchstone run SCENARIO --node "env BUG=majority-is-two python3 cluster_bank.py paxos-bank"

abort-not-undone-on-backups  a prepared change is applied at once, and only the leader undoes it on abort
accept-ignores-promise       an acceptor votes in a ballot below its promise
commit-ignores-ballot        a COMMIT makes a node execute a value that it accepted in an earlier ballot
decision-of-wrong-tx         a request for a decision is answered with the latest decision on any transfer
early-abort-forgotten        an abort that arrives before its prepare is acknowledged but not logged (shard-bank)
holds-hidden                 locks appear in no event and no dump
leader-trusts-own-log        a new leader ignores the values that the other nodes have accepted
lock-leaked-and-hidden       an aborted transfer keeps its locks, and locks appear in no event
lock-released-at-prepare     a prepared transfer does not keep other transfers from its account
majority-is-two              two votes are a quorum in a cluster of any size
old-checkpoint               recovery reads the latest checkpoint but not the log after it
old-promises-counted         a candidate counts promises for an earlier ballot
participant-aborts-after-1s  a participant that has voted aborts if it gets no decision within a second
promise-not-persisted        a restarted node remembers the ballots of its votes, but not its promise
read-passes-hold             a linearizable read does not wait for a prepared transfer
results-not-restored         a transfer that is retried after a restart is applied again
retry-applied-twice          a transfer that is retried is applied again
since-ignored                a read-your-writes read is served by a replica that is too old (paxos-bank)
stale-leader-reads           a leader serves reads without confirming that it still leads
stale-leader-stays           the same, and a leader without a quorum never steps down
tentative-read               a read returns the change of a transfer that is only prepared
votes-counted-twice          a leader counts a duplicated vote as two
votes-not-persisted          a restarted node forgets its votes for values that it does not know to be chosen
"""
import asyncio, itertools, sys
from planting import BUG, bug, load_example
import link, paxos
from paxos import instance_of
from replica import transfer_of

SYSTEM = sys.argv[1]
CHECKPOINT_INTERVAL = 25  # log records

class Paxos(paxos.Paxos):
    def __init__(self, node, members, config):
        self.recovered_promise = None
        super().__init__(node, members, config)
        if bug('majority-is-two', self.quorum > 2):
            self.quorum = 2
        if self.promised[0]:  # after a restart
            self.recovered_promise = self.promised
            if BUG == 'promise-not-persisted':
                self.promised = self.highest_vote()

    def highest_vote(self):
        return max([[0, ''], *(proposal['ballot'] for proposal in self.accepted.values())])

    def handle(self, src, body):
        type, ballot = body['type'], body.get('ballot')
        if type in ('PREPARE', 'NEW-VIEW', 'ACCEPT') and self.recovered_promise:
            bug('promise-not-persisted', self.highest_vote() <= ballot < self.recovered_promise)
        if bug('accept-ignores-promise', type == 'ACCEPT' and ballot < self.promised):
            return self.on_accept(src, ballot, body['entries'])
        if type == 'ACK' and self.acks is not None:
            if bug('old-promises-counted', ballot != self.promised and src not in self.acks):
                return self.on_ack(src, body['accepted'])
        super().handle(src, body)

    def become_leader(self, values):
        own = {instance_of(proposal): proposal['value'] for proposal in self.acks.get(self.node.id, [])}
        super().become_leader(own if bug('leader-trusts-own-log', own != values) else values)

    def on_accepted(self, src, accepted):
        repeated = [instance for instance in map(instance_of, accepted) if src in self.votes.get(instance, ())]
        if bug('votes-counted-twice', src != self.node.id and repeated):
            for instance in repeated:
                self.votes[instance].add(f'{src}/{len(self.votes[instance])}')
        super().on_accepted(src, accepted)

    def on_commit(self, ballot, instances):
        known = [instance for instance in instances if instance in self.accepted]
        outdated = [instance for instance in known if self.accepted[instance]['ballot'] < ballot]
        if bug('commit-ignores-ballot', set(outdated) - self.chosen):
            return self.choose(known)
        super().on_commit(ballot, known)

    def campaign(self):
        if self.is_leader and BUG == 'stale-leader-stays':
            return self.reset_deadline()
        super().campaign()

    def confirm_leadership(self, action):
        is_read = action != self.reset_deadline
        if bug('stale-leader-reads', is_read) or bug('stale-leader-stays', is_read):
            return action()
        super().confirm_leadership(action)

    def in_progress(self):
        return super().in_progress()[len(self.open) if self.node.ignores_locks else 0:]
    def next_instance(self):
        entry = self.executed + 1, 'entry'
        return super().next_instance() or (entry if BUG == 'lock-released-at-prepare' and entry in self.chosen else None)
    def execute(self, number, phase):
        value = self.accepted[number, phase]['value']
        if value and value.get('again'):
            self.node.outcomes.pop(value['tx'], None)
        super().execute(number, phase)
paxos.Paxos = Paxos

example = load_example(SYSTEM)

class Node(example.Node):
    def __init__(self):
        super().__init__()
        self.ignores_locks, self.is_relaying, self.last_decision = False, False, None
        self.prepared_at = {}  # by tx
        self.leaked = set()  # accounts
        self.restored, self.retried = set(), set()  # transfers
    def init(self, *args):
        super().init(*args)
        self.restored = set(self.outcomes)
        self.abort_overdue_transfers()

    def read_log(self):
        records = list(super().read_log())
        if bug('old-checkpoint', tail := len(records) % CHECKPOINT_INTERVAL):
            records = records[:-tail]
        chosen = {tuple(instance) for method, argument in records if method == 'choose' for instance in argument}
        votes = [argument for method, argument in records if method == 'accept']
        if bug('votes-not-persisted', set(map(instance_of, itertools.chain(*votes))) - chosen):
            for proposals in votes:
                proposals[:] = [proposal for proposal in proposals if instance_of(proposal) in chosen]
        return records

    def hear(self, src, body):
        request = body.get('question', body)
        if self.paxos and self.paxos.is_serving:
            transfer = request.get('command', request)
            if request['type'] == 'transfer':
                self.apply_retry(transfer)
            if request['type'] in ('transfer', '2PC-PREPARE') and self.is_new(transfer):
                self.ignores_locks = bug('lock-released-at-prepare', any(map(self.holds_on, self.changes(transfer))))
            if body['type'] == '2PC-ABORT' and src not in self.node_ids and bug('early-abort-forgotten', self.is_new(body)):
                return self.reply(src, body, type='2PC-ACK', tx=body['tx'])
        if body['type'] == 'balance' and body.get('account') in self.accounts:
            if bug('since-ignored', body.get('since', 0) > self.accounts[body['account']]['version']):
                return self.reply_with_balance(example.Request(src, body, None))
        super().hear(src, body)
        self.ignores_locks = False

    def is_new(self, transfer):
        tx = transfer['tx']
        return self.state(tx) is None and all(other['tx'] != tx for other in self.paxos.in_progress())
    def holds_on(self, account):
        return [transfer for transfer in self.paxos.open.values() if account in transfer['on']]

    def apply_retry(self, transfer):
        tx = transfer.get('tx')
        if self.state(tx) != 'commit' or len(changes := self.changes(transfer)) != 2 or tx in self.retried:
            return
        if self.would_overdraw(transfer) or any(changes.keys() & other['on'] for other in self.paxos.in_progress()):
            return
        if bug('retry-applied-twice') or bug('results-not-restored', tx in self.restored):
            self.retried.add(tx)
            del self.outcomes[tx]
            self.paxos.submit({**transfer_of(transfer), 'again': True}, changes)

    # Reads.
    def read_when_unlocked(self, request):  # paxos-bank
        if bug('read-passes-hold', self.holds_on(request[1]['account'])):
            return self.reply_with_balance(request)
        super().read_when_unlocked(request)
    def reply_with_latest(self, src, body):  # shard-bank
        if bug('read-passes-hold', self.holds_on(body['account'])):
            return self.reply_with_balance(src, body)
        super().reply_with_latest(src, body)

    def send(self, dest, **body):
        response = body.get('answer', body)
        if response['type'] == 'balance_ok' and not self.is_relaying:
            if bug('tentative-read', holds := self.holds_on(response['account'])):
                response['balance'] += self.changes(holds[0])[response['account']]
                response['version'] += 1
        if body['type'] == 'dump_ok' and bug('holds-hidden', body['held']):
            body['held'] = []
        return super().send(dest, **body)
    def on_message(self, src, body):
        self.is_relaying = body['type'] == 'ANSWER'
        super().on_message(src, body)
        self.is_relaying = False
    def event(self, kind, **fields):
        if not (kind in ('hold', 'release') and BUG in ('holds-hidden', 'lock-leaked-and-hidden')):
            super().event(kind, **fields)

    # Two-phase commit.
    def apply(self, transfer):
        is_aborted = transfer.get('decision') == 'abort'
        if bug('abort-not-undone-on-backups', is_aborted and not (self.paxos and self.paxos.is_leader)):
            for account, change in self.changes(transfer).items():
                self.accounts[account]['balance'] += change
        if bug('lock-leaked-and-hidden', is_aborted):
            self.leaked |= self.changes(transfer).keys()
        if 'decision' in transfer and transfer['from'] in self.accounts:
            self.last_decision = transfer['decision']
        super().apply(transfer)
    def submit(self, transfer):  # paxos-bank
        return not self.leaked & self.changes(transfer).keys() and super().submit(transfer)
    def propose_step(self, body):  # shard-bank
        if self.leaked & self.changes(body).keys() and self.is_new(body):
            return self.paxos.submit({**transfer_of(body), 'never': 'prepared'}, [])
        super().propose_step(body)

    def on_other_cluster(self, type, transfer, share):  # paxos-bank
        state = self.state(transfer['tx'])
        if type == '2PC-PREPARED' and state in ('commit', 'abort'):
            if bug('decision-of-wrong-tx', self.last_decision not in (None, state)):
                return self.send_to_other_cluster(transfer, f'2PC-{self.last_decision.upper()}')
        super().on_other_cluster(type, transfer, share)
    def on_ask(self, src, body):  # shard-bank
        state = self.state(body['tx'])
        latest = next((other for other, _ in reversed(self.outcomes.values()) if other != 'prepared'), None)
        if bug('decision-of-wrong-tx', state in ('commit', 'abort') and latest != state):
            return self.send(src, type=f'2PC-{latest.upper()}', **transfer_of(body))
        super().on_ask(src, body)

    def abort_overdue_transfers(self):
        loop = asyncio.get_running_loop()
        loop.call_later(0.1, self.abort_overdue_transfers)
        for transfer in list(self.paxos.open.values()):
            waited = loop.time() - self.prepared_at.setdefault(transfer['tx'], loop.time())
            is_participant = SYSTEM == 'shard-bank' or transfer['from'] not in self.accounts
            if bug('participant-aborts-after-1s', self.paxos.is_serving and is_participant and waited > 1):
                self.paxos.decide(transfer['tx'], decision='abort')

if __name__ == '__main__':
    asyncio.run(link.main(Node()))
