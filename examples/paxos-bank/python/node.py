"""An example node for paxos-bank. It implements specs/README.md and specs/paxos-bank/."""

import asyncio
import collections
import functools
import sys

sys.path.append(f'{sys.path[0]}/../..')  # finds link.py, paxos.py and replica.py in examples/ if they are not here
import link
from replica import Replica, transfer_of

MAX_PREPARE_ATTEMPTS = 10  # a coordinator aborts after this many requests for a vote

# forwarded_by is the node that forwarded the client's request, or None.
Request = collections.namedtuple('Request', ['client', 'body', 'forwarded_by'])


class Node(Replica):
    read_modes = ['leader', 'linearizable', 'eventual', 'own-writes']

    def __init__(self):
        super().__init__()
        self.waiting = collections.defaultdict(list)  # client requests, by the tx that they are waiting for
        self.blocked_reads = []  # requests that wait for an account's lock
        self.forwarded = set()  # (client, msg_id) of the requests that wait for the leader's reply
        self.attempts = collections.Counter()  # by tx: how many times this node has resent to the other cluster

    def init(self, *args):
        super().init(*args)
        self.retry_open_transfers()

    def on_message(self, src, body):
        kind = body['type']
        if kind in ('transfer', 'balance'):
            self.on_request(Request(src, body, None))
        elif kind == 'FORWARD':
            client, request = body['from'], body['question']
            # A duplicate must not apply a transfer that was rejected.
            if request['type'] == 'balance' or self.paxos.record_request([client, request['msg_id']]):
                self.on_request(Request(client, request, src))
        elif kind == 'ANSWER':
            client, msg_id = body['to'], body['answers']
            if (client, msg_id) in self.forwarded:  # else a duplicate, or forwarded before a restart
                self.forwarded.remove((client, msg_id))
                self.send(client, in_reply_to=msg_id, **body['answer'])
        elif kind.startswith('2PC-'):
            if self.paxos.is_serving:  # only the leader acts for its cluster
                self.on_other_cluster(kind, body['command'], body.get('share'))
        else:
            self.reply(src, body, type='error', code=10, text='unknown message type')

    def after_message(self):
        pass

    # The leader serves a request, and a follower forwards it.
    def on_request(self, request):
        client, body, forwarded_by = request
        _ballot_number, leader = self.paxos.promised
        account = body.get('from', body.get('account'))
        if not self.is_valid_request(body) or account not in self.accounts:
            self.fail(request, 12, 'expected valid accounts (the sender in this cluster), a positive amount and a tx')
        elif body.get('read') == 'eventual' or self.has_seen_version(body):
            self.reply_with_balance(request)
        elif self.paxos.is_serving and body['type'] == 'transfer':
            self.start_transfer(request)
        elif self.paxos.is_serving:
            self.start_read(request)
        elif forwarded_by is None and leader not in ('', self.id):
            self.forwarded.add((client, body['msg_id']))
            self.send(leader, type='FORWARD', question=body, **{'from': client})
        else:
            self.fail(request, 11, 'no leader is known')

    def has_seen_version(self, body):  # whether this replica is recent enough for a read-your-writes read
        account = self.accounts.get(body.get('account'))
        return account is not None and 'since' in body and account['version'] >= body['since']

    def respond(self, request, **response):
        client, body, forwarded_by = request
        if forwarded_by is None:
            self.reply(client, body, **response)
        else:
            self.send(forwarded_by, type='ANSWER', to=client, answers=body['msg_id'], answer=response)

    def fail(self, request, code, text):
        self.respond(request, type='error', code=code, text=text)

    def start_read(self, request):
        if request.body['read'] == 'leader':
            self.reply_with_balance(request)
        else:
            self.paxos.confirm_leadership(functools.partial(self.read_when_unlocked, request))

    def read_when_unlocked(self, request):
        # The other cluster may already have committed and acknowledged a transfer that is only prepared here.
        if any(request.body['account'] in transfer['on'] for transfer in self.paxos.open.values()):
            self.blocked_reads.append(request)
        else:
            self.reply_with_balance(request)

    def reply_with_balance(self, request):
        account = request.body['account']
        self.respond(request, type='balance_ok', result='read', account=account, **self.accounts[account])

    def start_transfer(self, request):
        transfer = transfer_of(request.body)
        clusters = [self.group_of[transfer['from']], self.group_of[transfer['to']]]
        if clusters[0] != clusters[1]:
            transfer['clusters'] = clusters
        if self.state(transfer['tx']) in ('commit', 'abort'):
            self.reply_with_outcome(request)
        elif self.submit(transfer):
            self.waiting[transfer['tx']].append(request)
        else:
            self.fail(request, 30, 'another transfer has locked an account')

    def reply_with_outcome(self, request):
        tx = request.body['tx']
        state, details = self.outcomes[tx]
        if state == 'commit':
            self.respond(request, type='transfer_ok', result='applied', tx=tx, legs=details)
        elif state == 'abort' and details is None:
            self.fail(request, 14, 'aborted: the other cluster did not vote to commit')
        elif state == 'abort':
            self.respond(request, type='transfer_ok', result='refused', tx=tx, **details)

    def submit(self, transfer):
        """Proposes a transfer to the cluster. Returns False if another transfer has locked one of its accounts."""
        changes = self.changes(transfer)
        in_progress = self.paxos.in_progress()
        if any(other['tx'] == transfer['tx'] for other in in_progress):
            return True
        if any(changes.keys() & other['on'] for other in in_progress):
            return False
        if self.would_overdraw(transfer):
            flags = {'never': 'allowed'}
        elif 'clusters' in transfer:
            flags = {'prepares': True}
        else:
            flags = {}
        self.paxos.submit({**transfer, **flags}, changes)
        return True

    # Two-phase commit. The sender's cluster coordinates. Each step is chosen in the log before it is announced.
    def on_applied(self, transfer):
        if self.paxos is None:  # replaying the log: the messages were sent before the restart
            return
        state = self.state(transfer['tx'])
        if state != 'prepared':
            for request in self.waiting.pop(transfer['tx'], []):
                self.reply_with_outcome(request)
            blocked_reads = self.blocked_reads
            self.blocked_reads = []
            for request in blocked_reads:
                self.read_when_unlocked(request)
        if self.paxos.is_serving and 'clusters' in transfer and transfer.get('never') != 'allowed':
            is_coordinator = transfer['from'] in self.accounts
            if state == 'prepared' and is_coordinator:
                self.send_to_other_cluster(transfer, '2PC-PREPARE')
            elif state == 'prepared':
                self.send_to_other_cluster(transfer, '2PC-PREPARED')
            elif is_coordinator or 'never' in transfer:
                self.send_to_other_cluster(transfer, f'2PC-{state.upper()}')
            else:
                self.send_to_other_cluster(transfer, '2PC-ACK')

    def send_to_other_cluster(self, transfer, message_type):
        command = {**transfer_of(transfer), 'clusters': transfer['clusters']}
        body = {'type': message_type, 'command': command}
        if message_type == '2PC-PREPARED':
            _state, legs = self.outcomes[transfer['tx']]
            body['share'] = legs[0]
        other_account = transfer['to'] if transfer['from'] in self.accounts else transfer['from']
        for node in self.holders(other_account):
            self.send(node, **body)

    def on_other_cluster(self, message_type, transfer, share):
        tx = transfer['tx']
        state = self.state(tx)
        if message_type == '2PC-ACK':
            pass  # a participant that missed the decision asks for it
        elif message_type == '2PC-PREPARE' and state is None:
            if not self.submit(transfer):
                self.paxos.submit({**transfer, 'never': 'prepared'}, [])
        elif state is None:  # unless it is already proposed, make sure that it is never prepared
            if all(other['tx'] != tx for other in self.paxos.in_progress()):
                self.paxos.submit({**transfer, 'never': 'prepared'}, [])
        elif message_type == '2PC-PREPARED' and state == 'prepared':
            self.paxos.decide(tx, decision='commit', share=share)
        elif message_type == '2PC-COMMIT' and state == 'prepared':
            self.paxos.decide(tx, decision='commit')
        elif message_type == '2PC-ABORT' and state == 'prepared':
            self.paxos.decide(tx, decision='abort')
        elif message_type == '2PC-PREPARE' and state in ('prepared', 'commit'):
            self.send_to_other_cluster(transfer, '2PC-PREPARED')
        elif message_type in ('2PC-PREPARE', '2PC-PREPARED'):
            self.send_to_other_cluster(transfer, f'2PC-{state.upper()}')
        else:
            self.send_to_other_cluster(transfer, '2PC-ACK')

    def retry_open_transfers(self):  # messages may be lost and leaders may change
        asyncio.get_running_loop().call_later(self.timeout, self.retry_open_transfers)
        if not self.paxos.is_serving:
            return
        for transfer in list(self.paxos.open.values()):
            self.attempts[transfer['tx']] += 1
            if transfer['from'] not in self.accounts:
                self.send_to_other_cluster(transfer, '2PC-PREPARED')
            elif self.attempts[transfer['tx']] <= MAX_PREPARE_ATTEMPTS:
                self.send_to_other_cluster(transfer, '2PC-PREPARE')
            else:
                self.paxos.decide(transfer['tx'], decision='abort')


if __name__ == '__main__':
    asyncio.run(link.main(Node()))
