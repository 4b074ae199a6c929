"""The example node of snapshot-bank, with planted bugs.

closed-channel-still-recorded  a node records all channels until the whole snapshot is complete
collect-returns-live-balance   collect returns the current balance instead of the recorded one
duplicate-recorded-in-channel  a duplicate Transfer is credited once but recorded twice
hello-ignored-before-join      a node that has not joined acknowledges a Hello but does not remember its sender
latest-by-start                collect without a name returns the complete snapshot that started last
refusal-forgotten              a node remembers only applied transfers
retry-resends-transfer         a retried send is debited once, but its Transfer is sent again
transfer-recorded-once         a transfer is added only to the first snapshot that is recording its channel
"""
import asyncio
from planting import bug, load_example
import link

class Node(load_example('snapshot-bank').Node):
    def on_message(self, src, body):
        is_duplicate = (src, body['msg_id']) in self.consumed_ids
        super().on_message(src, body)
        if body['type'] == 'Hello' and bug('hello-ignored-before-join', self.id not in self.members):
            self.members.discard(src)
        if body['type'] != 'Transfer':
            return
        incomplete = [snapshot for snapshot in self.snapshots.values() if snapshot['open']]
        recording = [snapshot['channels'][src] for snapshot in incomplete if src in snapshot['open']]
        closed = [snapshot['channels'].get(src, []) for snapshot in incomplete if src not in snapshot['open']]
        if bug('duplicate-recorded-in-channel', is_duplicate and recording):
            for channel in recording:
                channel.append(body)
        if bug('closed-channel-still-recorded', not is_duplicate and closed):
            for channel in closed:
                channel.append(body)
        if bug('transfer-recorded-once', not is_duplicate and recording[1:]):
            for channel in recording[1:]:
                channel.pop()

    def send_transfer(self, tx, to, amount):
        is_retry = tx in self.transfers
        response = super().send_transfer(tx, to, amount)
        if bug('retry-resends-transfer', is_retry and response.get('result') == 'applied'):
            self.send_to([to], type='Transfer', amount=amount, tx=tx)
        if bug('refusal-forgotten', response.get('result') == 'refused'):
            del self.transfers[tx]
        return response

    def collect(self, name):
        by_start = [key for key in self.snapshots if key in self.complete]
        if bug('latest-by-start', name is None and by_start[-1:] != self.complete[-1:]):
            name = by_start[-1]
        response = super().collect(name)
        if bug('collect-returns-live-balance', response.get('balance', self.balance) != self.balance):
            response['balance'] = self.balance
        return response

asyncio.run(link.main(Node()))
