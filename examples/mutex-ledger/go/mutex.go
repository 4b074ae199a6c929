package main

import "encoding/json"

// This file implements Lamport's mutual exclusion and the critical section.

// advance requests the lock if a transfer is waiting, and enters the critical section as soon as that is allowed.
func (n *node) advance() {
	if n.current == nil && len(n.waiting) > 0 {
		n.current, n.waiting = n.waiting[0], n.waiting[1:]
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
	n.current, n.inside = nil, false
	n.advance()
}

// decide applies or refuses a transfer. It runs in the critical section, where the local table is up to date.
func (n *node) decide(t *transfer) fields {
	if n.ledger.applied[t.Tx] {
		return failure(30, "another account has already used tx "+t.Tx)
	}
	own := n.ledger.table[n.id]
	if own.Balance < t.Amount {
		n.event("refuse", fields{"request": n.requests, "tx": t.Tx, "account": n.id,
			"version": own.Version, "balance": own.Balance})
		return fields{"type": "transfer_ok", "result": "refused", "tx": t.Tx, "account": n.id,
			"version": own.Version, "balance": own.Balance}
	}
	b := n.ledger.next(n.id, t.To, t.Amount, t.Tx)
	legs := n.append(b)
	n.broadcast("BLOCK", b.fields())
	return fields{"type": "transfer_ok", "result": "applied", "tx": t.Tx, "account": n.id, "legs": legs}
}

// onBlock buffers a block until its predecessor has been applied. Each link is FIFO, but blocks from different
// nodes can arrive out of order.
func (n *node) onBlock(body []byte) error {
	var b block
	if err := json.Unmarshal(body, &b); err != nil {
		return err
	}
	if b.Height <= n.ledger.height {
		n.event("reject", b.fields())
		return nil
	}
	n.ledger.early[b.Height] = b
	for {
		height := n.ledger.height + 1
		b, found := n.ledger.early[height]
		if !found {
			return nil
		}
		delete(n.ledger.early, height)
		if n.ledger.isValidNext(b) {
			n.append(b)
		} else {
			n.event("reject", b.fields())
		}
	}
}

func (n *node) append(b block) []leg {
	n.event("block", b.fields())
	// An invariant, which Touchstone checks.
	funds := n.ledger.table[b.From].Balance
	n.event("assert", fields{"name": "no overdraft", "ok": funds >= b.Amount, "funds": funds})
	return n.ledger.append(b)
}
