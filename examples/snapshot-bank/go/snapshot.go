package main

import (
	"slices"

	"example.com/node/internal/stdio"
)

// This file implements the Chandy-Lamport snapshot: record the local state first, then the transfers in flight on each
// incoming channel.

type snapshot struct {
	balance     int
	isInitiator bool
	channels    map[string]*channel // by sender
}

type channel struct {
	isClosed  bool
	amount    int
	transfers []string
}

func (n *node) startSnapshot(name string) fields {
	if name == "" {
		return stdio.Failure(12, "expected the name of a snapshot")
	}
	if n.snapshots[name] == nil {
		n.record(name, true)
	}
	if !n.snapshots[name].isInitiator {
		return stdio.Failure(21, name+" was started by another node")
	}
	return fields{"type": "snapshot_ok", "result": "begun", "snapshot": name}
}

func (n *node) record(name string, isInitiator bool) {
	n.report("record", fields{"snapshot": name, "balance": n.balance})
	recorded := &snapshot{balance: n.balance, isInitiator: isInitiator, channels: map[string]*channel{}}
	n.snapshots[name] = recorded
	for _, other := range n.names {
		if other != n.ID && n.members[other] {
			recorded.channels[other] = &channel{transfers: []string{}}
			n.sendTo(other, fields{"type": "SnapshotToken", "snapshot": name})
		}
	}
	n.noteIfComplete(name)
}

func (n *node) recordInFlight(msg *message) {
	for _, recorded := range n.snapshots {
		if incoming := recorded.channels[msg.src]; incoming != nil && !incoming.isClosed {
			incoming.amount += msg.Amount
			incoming.transfers = append(incoming.transfers, msg.Tx)
		}
	}
}

func (n *node) closeChannel(name, from string) {
	incoming := n.snapshots[name].channels[from]
	incoming.isClosed = true
	n.noteIfComplete(name)
	n.report("channel", fields{"snapshot": name, "from": from, "amount": incoming.amount, "transfers": incoming.transfers})
}

func (n *node) noteIfComplete(name string) {
	for _, incoming := range n.snapshots[name].channels {
		if !incoming.isClosed {
			return
		}
	}
	n.complete = append(n.complete, name)
}

// collect returns what this node recorded. Without a name, it takes the snapshot that completed last.
func (n *node) collect(name string) fields {
	if name == "" && len(n.complete) > 0 {
		name = n.complete[len(n.complete)-1]
	}
	if !slices.Contains(n.complete, name) {
		return stdio.Failure(11, "the snapshot is not complete here")
	}
	recorded := n.snapshots[name]
	channels := []fields{}
	for _, from := range n.names {
		if incoming := recorded.channels[from]; incoming != nil {
			channels = append(channels, fields{"from": from, "amount": incoming.amount})
		}
	}
	return fields{"type": "collect_ok", "result": "collected", "snapshot": name, "account": n.ID,
		"balance": recorded.balance, "channels": channels}
}
