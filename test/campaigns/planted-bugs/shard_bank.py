"""The example node of shard-bank, with planted bugs that cluster_bank.py does not have.

ack-when-decision-proposed  the leader acknowledges a decision as soon as it has proposed it
ballots-compared-by-number  a candidate ignores the node that breaks a tie between the ballots of two reported votes
exact-balance-refused       a transfer of an account's whole balance is refused
follower-presumes-abort     a follower that has no record of a transfer replies to 2PC-ASK with an abort
latest-read-ignores-lock    a linearizable read returns the balance of an account that a prepared transfer has locked
replaced-vote-not-logged    an acceptor writes only its first vote for an instance to disk
"""
import asyncio, itertools
from planting import bug, load_example
import link, paxos
from paxos import instance_of
from replica import transfer_of

class Paxos(paxos.Paxos):
    def accept(self, accepted):
        replacing = [proposal for proposal in accepted if self.accepted.get(instance_of(proposal), proposal) != proposal]
        if bug('replaced-vote-not-logged', replacing):
            self.accepted.update({instance_of(proposal): proposal for proposal in replacing})
        super().accept(accepted)

    def become_leader(self, values):
        known = sorted(itertools.chain(*self.acks.values()), key=lambda proposal: proposal['ballot'][0])
        by_number = {instance_of(proposal): proposal['value'] for proposal in known}
        super().become_leader(by_number if bug('ballots-compared-by-number', by_number != values) else values)
paxos.Paxos = Paxos

class Node(load_example('shard-bank').Node):
    def would_overdraw(self, transfer):
        is_exact = any(self.accounts[account]['balance'] + change == 0 for account, change in self.changes(transfer).items())
        return bug('exact-balance-refused', is_exact) or super().would_overdraw(transfer)

    def response_to(self, body):
        if body['type'] in ('2PC-COMMIT', '2PC-ABORT') and self.paxos.is_serving:
            proposed = [transfer['tx'] for number, transfer in self.paxos.open.items() if (number, 'decision') in self.paxos.votes]
            if bug('ack-when-decision-proposed', body['tx'] in proposed):
                return {'type': '2PC-ACK', 'tx': body['tx']}
        return super().response_to(body)

    def reply_with_latest(self, src, body):
        if bug('latest-read-ignores-lock', any(body['account'] in transfer['on'] for transfer in self.paxos.open.values())):
            return self.reply_with_balance(src, body)
        super().reply_with_latest(src, body)

    def on_ask(self, src, body):
        if bug('follower-presumes-abort', self.state(body['tx']) is None and not self.paxos.is_leader):
            return self.send(src, type='2PC-ABORT', **transfer_of(body))
        super().on_ask(src, body)

if __name__ == '__main__':
    asyncio.run(link.main(Node()))
