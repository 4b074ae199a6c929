"""The example node of mutex-ledger, with planted bugs.

early-block-not-drained   a node appends at most one block per BLOCK message, although it has buffered the next
funds-read-before-lock    a node decides on the balance that it read when it requested the critical section
ids-compared-as-numbers   ties are broken by the number in the node ID
pending-retry-requeued    a retry of a transfer that is still in progress is queued again
refusal-forgotten         a node remembers only applied transfers
replies-counted           a node counts REPLY messages, including duplicates, instead of tracking their senders
request-queued-by-clock   a REQUEST is queued under its clock instead of its stamp
requests-expire           a node removes another node's request from its queue after two seconds
stamps-compared-as-text   the queue is ordered by the decimal text of the stamps
"""
import asyncio
from planting import BUG, bug, load_example
import link

class OneBlockPerMessage(dict):
    is_used = False
    def __setitem__(self, height, block):
        super().__setitem__(height, block)
        self.is_used = False
    def pop(self, height, default):
        if bug('early-block-not-drained', self.is_used and height in self):
            return default
        self.is_used = True
        return super().pop(height, default)

class Node(load_example('mutex-ledger').Node):
    def __init__(self):
        super().__init__()
        self.early_blocks = OneBlockPerMessage()

    def handle_request(self, src, body):
        pending = self.transfers.get(body.get('tx')) if body['type'] == 'transfer' else None
        if bug('pending-retry-requeued', pending and pending['response'] is None):
            self.backlog.append(body['tx'])
        return super().handle_request(src, body)

    def on_message(self, src, body):
        if body['type'] == 'REPLY' and bug('replies-counted'):
            self.tick(body['clock'])
            self.awaited = set(sorted(self.awaited)[1:])
            return
        if body['type'] == 'REQUEST' and bug('request-queued-by-clock'):
            body = {**body, 'stamp': body['clock']}
        if body['type'] == 'REQUEST' and BUG == 'requests-expire':
            asyncio.get_running_loop().call_later(2, self.expire, src, body['stamp'])
        super().on_message(src, body)
    def expire(self, node, stamp):
        if bug('requests-expire', self.queue.get(node) == stamp):
            del self.queue[node]
            self.advance()

    def event(self, kind, **fields):
        if kind == 'request':
            self.account_at_request = self.table[self.id]
        super().event(kind, **fields)

    def is_first_in_queue(self):
        if bug('ids-compared-as-numbers', len(self.node_ids) > 9):
            return min(self.queue, key=lambda node: (self.queue[node], int(node[1:]))) == self.id
        if bug('stamps-compared-as-text', len({len(str(stamp)) for stamp in self.queue.values()}) > 1):
            return min(self.queue, key=lambda node: (str(self.queue[node]), node)) == self.id
        return super().is_first_in_queue()

    def decide_and_leave(self):
        tx, account = self.current_tx, self.table[self.id]
        is_covered = lambda account: account['balance'] >= self.transfers[tx]['amount']
        if bug('funds-read-before-lock', is_covered(account) and not is_covered(self.account_at_request)):
            self.table[self.id] = self.account_at_request
            super().decide_and_leave()
            self.table[self.id] = account
        else:
            super().decide_and_leave()
        if bug('refusal-forgotten', self.outcomes[tx] == 'never'):
            del self.outcomes[tx], self.transfers[tx]

asyncio.run(link.main(Node()))
