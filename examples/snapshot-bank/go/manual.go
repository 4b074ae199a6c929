package main

import (
	"math/rand/v2"
	"slices"
	"time"

	"example.com/node/internal/stdio"
)

// This file implements manual mode, in which clients decide when messages are consumed. "receive" consumes one
// message, and "receiveAll" consumes all messages until a client sends "keep".

type manualChannels struct {
	waiting       map[string][]*message // by sender
	count         int
	isDraining    bool
	drainRequests []*message // requests that wait for the channels to be empty
}

func (n *node) deliverManually(m *message) {
	n.OutOfOrder = true
	if m.Type != "Transfer" && m.Type != "SnapshotToken" {
		n.Event(fields{"kind": "recv", "delivery": m.delivery})
		n.consume(m)
		return
	}
	n.manual.waiting[m.src] = append(n.manual.waiting[m.src], m)
	n.manual.count++
	if n.manual.isDraining {
		n.receiveSoon()
	}
}

// receive consumes the next message from a sender, or from a random one if from is empty.
func (n *node) receive(from string) fields {
	senders := slices.DeleteFunc(slices.Clone(n.names), func(name string) bool {
		return len(n.manual.waiting[name]) == 0 || from != "" && name != from
	})
	if len(senders) == 0 {
		return stdio.Failure(22, "no message is waiting")
	}
	src := senders[rand.IntN(len(senders))]
	m := n.manual.waiting[src][0]
	n.manual.waiting[src] = n.manual.waiting[src][1:]
	n.manual.count--
	n.Event(fields{"kind": "recv", "delivery": m.delivery})
	isNew := n.consume(m)
	n.replyToDrains()
	if !isNew {
		return n.receive(from)
	}
	content := fields{"snapshot": m.Snapshot}
	if m.Type == "Transfer" {
		content = fields{"tx": m.Tx, "amount": m.Amount}
	}
	return stdio.Merge(fields{"type": "receive_ok", "result": "received", "message": m.Type, "from": src}, content, n.account())
}

func (n *node) receiveSoon() {
	n.After(rand.N(2*time.Millisecond), func() { n.receive("") })
}

func (n *node) drain(m *message) {
	n.manual.drainRequests = append(n.manual.drainRequests, m)
	if m.Type == "receiveAll" && !n.manual.isDraining {
		n.manual.isDraining = true
		for range n.manual.count {
			n.receiveSoon()
		}
	}
	n.replyToDrains()
}

func (n *node) replyToDrains() {
	if n.manual.count > 0 {
		return
	}
	results := map[string]string{"receiveAll": "received", "keep": "kept"}
	for _, m := range n.manual.drainRequests {
		n.manual.isDraining = m.Type == "receiveAll"
		n.reply(m, fields{"type": m.Type + "_ok", "result": results[m.Type]})
	}
	n.manual.drainRequests = nil
}
