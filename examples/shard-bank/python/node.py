"""An example node for shard-bank. It implements specs/README.md, specs/shard-bank/ and specs/paxos-bank/."""

import asyncio
import functools
import random
import sys

sys.path.append(f'{sys.path[0]}/../..')  # finds link.py, paxos.py and replica.py in examples/ if they are not here
import link
from replica import Replica, transfer_of


class Node(Replica):
    read_modes = ['latest', 'copy']

    def __init__(self):
        super().__init__()
        self.requests = {}  # by (client, msg_id)
        self.pending = set()  # the requests and transfers that were unfinished at the last timer tick

    def init(self, *args):
        super().init(*args)
        self.retry_pending()

    def on_message(self, src, body):
        kind = body['type']
        if kind in ('balance', 'transfer', '2PC-PREPARE', '2PC-COMMIT', '2PC-ABORT'):
            self.on_request(src, body)
        elif kind == '2PC-ASK':
            self.on_ask(src, body)
        else:
            self.fail(src, body, 10, 'unknown message type')

    def fail(self, src, body, code, text):
        self.reply(src, body, type='error', code=code, text=text)

    # A contact server that receives a request tries to become the leader.
    def on_request(self, src, body):
        if not self.is_valid_request(body) or not self.is_for_this_cluster(body):
            self.fail(src, body, 12, 'expected valid accounts (one in this cluster), a positive amount and a tx')
        elif body.get('read') == 'copy':
            self.reply_with_balance(src, body)
        else:
            self.requests[src, body['msg_id']] = {**body, 'ballot_on_arrival': self.paxos.promised}
            if not self.paxos.is_leader and self.paxos.acks is None:
                self.paxos.campaign()

    def is_for_this_cluster(self, body):
        if body['type'] == 'balance':
            return True
        local_accounts = 2 if body['type'] == 'transfer' else 1  # the client coordinates cross-cluster transfers
        return len(self.changes(body)) == local_accounts

    def after_message(self):
        """Replies to the requests that now have a result. The leader proposes the next step for the others."""
        for (src, msg_id), body in list(self.requests.items()):
            if self.paxos.is_serving and body['type'] == 'balance':
                del self.requests[src, msg_id]
                if body['ballot_on_arrival'] < self.paxos.promised:  # a new quorum has just confirmed this leader
                    self.reply_with_latest(src, body)
                else:
                    self.paxos.confirm_leadership(functools.partial(self.reply_with_latest, src, body))
            elif self.paxos.is_serving and not self.response_to(body):
                self.propose_step(body)
            if response := self.response_to(body):
                del self.requests[src, msg_id]
                if src not in self.node_ids:  # a decision passed on by another cluster needs no reply
                    self.reply(src, body, **response)

    def response_to(self, body):
        """Returns the reply to a request about a transfer, or None if there is no result yet."""
        state, details = self.outcomes.get(body.get('tx'), (None, None))
        kind = body['type']
        if kind == 'transfer' and state == 'commit':
            return {'type': 'transfer_ok', 'result': 'applied', 'tx': body['tx'], 'legs': details}
        elif kind == '2PC-PREPARE' and state in ('prepared', 'commit'):
            return {'type': '2PC-PREPARED', 'tx': body['tx'], 'leg': details[0]}
        elif kind in ('transfer', '2PC-PREPARE') and state == 'abort' and details is None:
            return {'type': 'error', 'code': 14, 'text': 'aborted: another transfer had locked an account'}
        elif kind == 'transfer' and state == 'abort':
            return {'type': 'transfer_ok', 'result': 'refused', 'tx': body['tx'], **details}
        elif kind == '2PC-PREPARE' and state == 'abort':
            return {'type': '2PC-REFUSED', 'result': 'refused', 'tx': body['tx'], **details}
        elif (kind, state) in (('2PC-COMMIT', 'commit'), ('2PC-ABORT', 'abort')):
            return {'type': '2PC-ACK', 'tx': body['tx']}
        elif (kind, state) in (('2PC-COMMIT', 'abort'), ('2PC-ABORT', 'commit')):
            return {'type': 'error', 'code': 22, 'text': f'the decision was to {state}'}

    def reply_with_balance(self, src, body):
        account = body['account']
        self.reply(src, body, type='balance_ok', result='read', account=account, **self.accounts[account])

    def reply_with_latest(self, src, body):
        if any(body['account'] in transfer['on'] for transfer in self.paxos.open.values()):
            self.fail(src, body, 30, 'the account is locked by a transfer that the other cluster may have committed')
        else:
            self.reply_with_balance(src, body)

    # The participant side of two-phase commit. Each step is chosen in the cluster's log.
    def propose_step(self, body):
        transfer = transfer_of(body)
        changes = self.changes(body)
        in_progress = self.paxos.in_progress()
        is_new = body['type'] in ('transfer', '2PC-PREPARE')
        if self.state(body['tx']) == 'prepared' and not is_new:
            self.paxos.decide(body['tx'], decision='commit' if body['type'] == '2PC-COMMIT' else 'abort')
        elif any(other['tx'] == body['tx'] for other in in_progress):
            pass  # already proposed: wait for the result
        elif not is_new or any(changes.keys() & other['on'] for other in in_progress):
            # Abort for good: either the transfer was never prepared here, or another transfer has locked an account.
            self.paxos.submit({**transfer, 'never': 'prepared'}, [])
        elif self.would_overdraw(transfer):
            self.paxos.submit({**transfer, 'never': 'allowed'}, changes)
        elif len(changes) == 2:
            self.paxos.submit(transfer, changes)
        else:
            self.paxos.submit({**transfer, 'prepares': True}, changes)

    def on_applied(self, transfer):
        pass  # after_message() replies to the waiting requests

    # Clients crash and other contact servers take over, so a timer resumes unfinished work.
    def retry_pending(self):
        asyncio.get_running_loop().call_later(self.timeout * (1 + random.random()), self.retry_pending)
        in_doubt = {transfer['tx']: transfer for transfer in self.paxos.open.values()}
        overdue = self.pending
        self.pending = {*self.requests, *in_doubt}
        # Drop old requests, which the client retries elsewhere. Keep decisions: no other node may have them.
        for key, body in list(self.requests.items()):
            if key in overdue and body['type'] not in ('2PC-COMMIT', '2PC-ABORT'):
                del self.requests[key]
        if self.paxos.is_serving:
            for tx in in_doubt.keys() & overdue:
                self.ask_other_cluster(transfer_of(in_doubt[tx]))
        elif self.requests.keys() & overdue:
            self.paxos.campaign()

    def ask_other_cluster(self, transfer):
        participants = {*self.holders(transfer['from']), *self.holders(transfer['to'])}
        for node in participants - set(self.paxos.members):
            self.send(node, type='2PC-ASK', **transfer)

    def on_ask(self, src, body):
        state = self.state(body['tx'])
        if state in ('commit', 'abort'):
            self.send(src, type=f'2PC-{state.upper()}', **transfer_of(body))
        elif state is None and self.paxos.is_serving:
            self.propose_step(body)  # make sure that it is never prepared here; a prepared node is in doubt too


if __name__ == '__main__':
    asyncio.run(link.main(Node()))
