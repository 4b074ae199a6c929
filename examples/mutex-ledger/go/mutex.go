package main

import "encoding/json"

// This file implements Lamport's mutual exclusion and the critical section.

// advance requests the lock if a transfer is waiting, and enters the critical section as soon as that is allowed.
func (n *node) advance() {
	if n.current == nil && len(n.waiting) > 0 {
		n.current = n.waiting[0]
		n.waiting = n.waiting[1:]
		n.requests++
		stamp := n.tick(0)
		n.queue[n.id] = stamp
		n.event("request", fields{"request": n.requests, "clock": stamp, "tx": n.current.Tx})
		n.awaited = n.broadcast("REQUEST", fields{"request": n.requests, "stamp": stamp})
	}
	if n.current != nil && !n.inside && len(n.awaited) == 0 && n.isFirstInQueue() {
		n.inside = true
		n.event("enter", fields{"request": n.requests, "clock": n.tick(0)})
		n.link.After(n.hold, n.decideAndLeave)
	}
}

func (n *node) isFirstInQueue() bool {
	own := n.queue[n.id]
	for id, stamp := range n.queue {
		if stamp < own || stamp == own && id < n.id {
			return false
		}
	}
	return true
}

func (n *node) decideAndLeave() {
	done := n.current
	done.response = n.decide(done)
	n.event("leave", fields{"request": n.requests, "clock": n.tick(0)})
	delete(n.queue, n.id)
	n.broadcast("RELEASE", fields{"request": n.requests})
	for _, from := range done.requests {
		n.reply(from, done.response)
	}
	n.current = nil
	n.inside = false
	n.advance()
}

// decide applies or refuses a transfer. It runs in the critical section, where the local table is up to date.
func (n *node) decide(pending *transfer) fields {
	if n.ledger.applied[pending.Tx] {
		return failure(30, "another account has already used tx "+pending.Tx)
	}
	own := n.ledger.table[n.id]
	if own.Balance < pending.Amount {
		n.event("refuse", fields{"request": n.requests, "tx": pending.Tx, "account": n.id,
			"version": own.Version, "balance": own.Balance})
		return fields{"type": "transfer_ok", "result": "refused", "tx": pending.Tx, "account": n.id,
			"version": own.Version, "balance": own.Balance}
	}
	next := n.ledger.next(n.id, pending.To, pending.Amount, pending.Tx)
	legs := n.append(next)
	n.broadcast("BLOCK", next.fields())
	return fields{"type": "transfer_ok", "result": "applied", "tx": pending.Tx, "account": n.id, "legs": legs}
}

// onBlock buffers a block until its predecessor has been applied. Each link is FIFO, but blocks from different
// nodes can arrive out of order.
func (n *node) onBlock(body []byte) error {
	var received block
	if err := json.Unmarshal(body, &received); err != nil {
		return err
	}
	if received.Height <= n.ledger.height {
		n.event("reject", received.fields())
		return nil
	}
	n.ledger.early[received.Height] = received
	for {
		height := n.ledger.height + 1
		next, found := n.ledger.early[height]
		if !found {
			return nil
		}
		delete(n.ledger.early, height)
		if n.ledger.isValidNext(next) {
			n.append(next)
		} else {
			n.event("reject", next.fields())
		}
	}
}

func (n *node) append(next block) []leg {
	n.event("block", next.fields())
	// An invariant, which Touchstone checks.
	funds := n.ledger.table[next.From].Balance
	n.event("assert", fields{"name": "no overdraft", "ok": funds >= next.Amount, "funds": funds})
	return n.ledger.append(next)
}
