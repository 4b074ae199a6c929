"""An example node for branch-bank. It implements specs/README.md and specs/branch-bank/README.md."""

import asyncio
import collections
import sys

sys.path.append(f'{sys.path[0]}/../..')  # finds link.py in examples/ if there is no copy next to this file
import link

MAX_RETRANSMITTED_WRITES = 4  # to one branch at a time


class Node(link.Node):
    def __init__(self):
        super().__init__()
        self.node_ids = []
        self.clock = 0
        self.writes = collections.Counter()  # version vector: for each branch, how many of its writes are applied here
        self.transactions = {}  # by tx: the kind and amount, the outcome, and the reply that the client got
        self.waiting = []  # requests and remote writes that depend on a write that has not arrived yet
        self.unacknowledged = {}  # by branch, then by sequence number: (time first sent, message)

    def init(self, node_ids, config):
        self.node_ids = node_ids
        self.balance = config['initialBalance']
        self.retransmit_interval = config['retransmitMs'] / 1000
        self.unacknowledged = {branch: {} for branch in node_ids if branch != self.id}
        self.retransmit()

    def tick(self, received=0):
        self.clock = max(self.clock, received) + 1
        return self.clock

    def account(self):
        return {'account': 'joint', 'balance': self.balance, 'seen': dict(self.writes)}

    def has_applied(self, by, seq):
        """A write is identified by the branch that accepted it, and its sequence number there."""
        return self.writes[by] >= seq

    def is_ready(self, body):
        dependencies = [*body.get('seen', {}).items(), *body.get('also', [])]
        return all(self.has_applied(by, seq) for by, seq in dependencies)

    def hear(self, src, body):
        kind = body['type']
        if kind in ('query', 'deposit', 'withdraw', 'propagate_deposit', 'propagate_withdraw'):
            ids = {field: body[field] for field in ('by', 'seq', 'request') if field in body}
            clock = self.tick(body.get('clock', 0))
            self.event('receive', clock=clock, interface=kind, **{'from': src}, **ids)
            self.serve_or_hold(src, body)
        elif kind in ('propagate_deposit_ok', 'propagate_withdraw_ok'):
            self.unacknowledged[src].pop(body['seq'], None)
        elif kind == 'init':
            if not self.node_ids:  # init may be delivered more than once
                self.init(body['node_ids'], body['config'])
            self.reply(src, body, type='init_ok')
        elif kind == 'dump':
            accounts = [] if 'after' in body else [{'version': sum(self.writes.values()), **self.account()}]
            self.reply(src, body, type='dump_ok', accounts=accounts, more=False)
        elif kind == 'outcome':
            self.reply(src, body, type='outcome_ok', tx=body['tx'], outcome=self.find_outcome(body['tx']))
        else:
            self.reply(src, body, type='error', code=10, text=f'unknown message type: {kind}')

    def find_outcome(self, tx):
        if tx not in self.transactions:
            return 'unknown'
        result = self.transactions[tx]['outcome']['result']
        return 'applied' if result == 'applied' else 'never'

    # A client request or a remote write waits until all the writes that it depends on have been applied.
    def serve_or_hold(self, src, body):
        if body['type'] != 'query' and not is_valid_write(body):
            self.reply(src, body, type='error', code=12, text='expected a tx and a positive amount')
            return
        self.waiting.append((src, body))
        while ready := self.find_ready():
            self.waiting.remove(ready)
            self.serve(*ready)
        if (src, body) in self.waiting and src not in self.node_ids:
            self.event('hold', interface=body['type'], **{'from': src})

    def find_ready(self):
        for src, body in self.waiting:
            if self.is_ready(body):
                return src, body
        return None

    def serve(self, src, body):
        kind = body['type']
        if kind in ('propagate_deposit', 'propagate_withdraw'):
            by, seq = body['by'], body['seq']
            if not self.has_applied(by, seq):
                self.apply(by, seq, kind.removeprefix('propagate_'), body['tx'], body['amount'])
            self.reply(src, body, type=f'{kind}_ok', by=by, seq=seq)
        elif kind == 'query':
            self.reply(src, body, type='query_ok', result='read', **self.account())
        else:
            self.reply(src, body, **self.handle_request(body))

    def handle_request(self, body):
        kind = body['type']
        tx = body['tx']
        amount = body['amount']
        if tx not in self.transactions:
            if kind == 'deposit' or amount <= self.balance:
                self.accept(kind, tx, amount, body.get('request'))
            else:
                self.transactions[tx] = {'arguments': (kind, amount), 'outcome': {'result': 'refused'}}
        transaction = self.transactions[tx]
        if transaction['arguments'] != (kind, amount):
            return {'type': 'error', 'code': 12, 'text': f'{tx} is already used by another transaction'}
        if 'response' not in transaction:
            transaction['response'] = {'type': f'{kind}_ok', 'tx': tx, **transaction['outcome'], **self.account()}
        return transaction['response']

    def apply(self, by, seq, kind, tx, amount):
        change = amount if kind == 'deposit' else -amount
        self.balance += change
        self.writes[by] = seq
        self.transactions[tx] = {'arguments': (kind, amount), 'outcome': {'result': 'applied', 'write': [by, seq]}}
        self.event('apply', by=by, seq=seq, tx=tx, account='joint', change=change, balance=self.balance)

    # A write accepted here is sent to every other branch and retransmitted until that branch acknowledges it.
    def accept(self, kind, tx, amount, request_number):
        before = dict(self.writes)
        seq = self.writes[self.id] + 1
        self.apply(self.id, seq, kind, tx, amount)
        message = {
            'type': f'propagate_{kind}',
            'by': self.id,
            'seq': seq,
            'tx': tx,
            'amount': amount,
            'balance': self.balance,
            'seen': before,
        }
        if request_number is not None:
            message['request'] = request_number
        for branch, messages in self.unacknowledged.items():
            messages[seq] = self.now(), message
            self.send(branch, **message, clock=self.tick())

    def retransmit(self):
        for branch, messages in self.unacknowledged.items():
            oldest = list(messages.values())[:MAX_RETRANSMITTED_WRITES]
            for first_sent, message in oldest:
                if self.now() - first_sent >= self.retransmit_interval:
                    self.send(branch, **message, clock=self.tick())
        asyncio.get_running_loop().call_later(self.retransmit_interval, self.retransmit)

    def now(self):
        return asyncio.get_running_loop().time()


def is_valid_write(body):
    tx = body.get('tx')
    amount = body.get('amount')
    return type(tx) is str and tx != '' and type(amount) is int and amount > 0


if __name__ == '__main__':
    asyncio.run(link.main(Node()))
