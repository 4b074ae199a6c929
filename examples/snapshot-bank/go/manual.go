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

func (n *node) deliverManually(msg *message) {
	n.OutOfOrder = true
	if msg.Type != "Transfer" && msg.Type != "SnapshotToken" {
		n.Event(fields{"kind": "recv", "delivery": msg.delivery})
		n.consume(msg)
		return
	}
	n.manual.waiting[msg.src] = append(n.manual.waiting[msg.src], msg)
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
	msg := n.manual.waiting[src][0]
	n.manual.waiting[src] = n.manual.waiting[src][1:]
	n.manual.count--
	n.Event(fields{"kind": "recv", "delivery": msg.delivery})
	isNew := n.consume(msg)
	n.replyToDrains()
	if !isNew {
		return n.receive(from)
	}
	content := fields{"snapshot": msg.Snapshot}
	if msg.Type == "Transfer" {
		content = fields{"tx": msg.Tx, "amount": msg.Amount}
	}
	response := fields{"type": "receive_ok", "result": "received", "message": msg.Type, "from": src}
	return stdio.Merge(response, content, n.account())
}

func (n *node) receiveSoon() {
	n.After(rand.N(2*time.Millisecond), func() { n.receive("") })
}

func (n *node) drain(msg *message) {
	n.manual.drainRequests = append(n.manual.drainRequests, msg)
	if msg.Type == "receiveAll" && !n.manual.isDraining {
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
	for _, msg := range n.manual.drainRequests {
		n.manual.isDraining = msg.Type == "receiveAll"
		n.reply(msg, fields{"type": msg.Type + "_ok", "result": results[msg.Type]})
	}
	n.manual.drainRequests = nil
}
