"""The example node of branch-bank, with planted bugs.

ack-clears-all-branches     the first acknowledgment of a write stops its retransmission to every branch
dependencies-from-customer  a write depends only on its customer's write set and its branch's own writes
duplicate-not-acknowledged  a branch ignores a write that it has already applied, without acknowledging it
held-retry-applied-twice    a branch looks up a request's tx when the request arrives, and not again after holding it
overdraft-clamped           a propagated withdrawal never takes the balance below zero
query-not-held              a query is answered at once, even if the branch lacks the customer's writes
refusal-forgotten           a branch remembers only applied transactions
remote-tx-forgotten         a branch does not recognize a retry of a request that another branch accepted
"""
import asyncio
from planting import BUG, bug, load_example
import link

class Node(load_example('branch-bank').Node):
    def hear(self, src, body):
        is_ack = body['type'] in ('propagate_deposit_ok', 'propagate_withdraw_ok')
        if is_ack and bug('ack-clears-all-branches'):
            for messages in self.unacknowledged.values():
                messages.pop(body['seq'], None)
        if body['type'] == 'query' and bug('query-not-held', not self.is_ready(body)):
            body = {**body, 'seen': {}, 'also': []}
        if body['type'] in ('deposit', 'withdraw'):
            body = {**body, 'was_new': body.get('tx') not in self.transactions}
        super().hear(src, body)

    def serve(self, src, body):
        is_duplicate = src in self.node_ids and self.has_applied(body['by'], body['seq'])
        if not bug('duplicate-not-acknowledged', is_duplicate):
            super().serve(src, body)

    def handle_request(self, body):
        tx, self.customer_seen = body.get('tx'), body.get('seen', {})
        if bug('held-retry-applied-twice', body['was_new'] and tx in self.transactions):
            del self.transactions[tx]
        response = super().handle_request(body)
        if bug('refusal-forgotten', response.get('result') == 'refused'):
            del self.transactions[tx]
        return response

    def apply(self, by, seq, kind, tx, amount):
        if bug('overdraft-clamped', kind == 'withdraw' and amount > self.balance):
            self.balance = amount
        super().apply(by, seq, kind, tx, amount)
        if bug('remote-tx-forgotten', by != self.id):
            del self.transactions[tx]

    def send(self, dest, **body):
        if BUG == 'dependencies-from-customer' and body['type'] in ('propagate_deposit', 'propagate_withdraw'):
            # The first copy of a write is sent while its request is being handled.
            seen = self.transactions[body['tx']].setdefault('customer_seen', self.customer_seen)
            body['seen'] = {**seen, **{by: seq for by, seq in body['seen'].items() if by == self.id}}
        return super().send(dest, **body)

asyncio.run(link.main(Node()))
