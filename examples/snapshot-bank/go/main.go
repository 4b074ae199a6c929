// An example node for snapshot-bank. It implements specs/README.md and specs/snapshot-bank/README.md.
package main

import (
	"encoding/json"
	"log"
	"slices"

	"example.com/node/internal/stdio"
)

type fields = stdio.Fields

// A message has the fields of all incoming messages.
type message struct {
	messageID
	delivery int
	Type     string
	NodeIDs  []string `json:"node_ids"`
	Config   struct {
		Balances map[string]int
		Late     []string
		Manual   bool
	}
	Vclock                 map[string]int
	Tx, From, To, Snapshot string
	Amount                 int
	After                  *string
}

type messageID struct {
	src   string
	MsgID int `json:"msg_id"`
}

type transfer struct {
	to       string
	amount   int
	response fields
}

type node struct {
	*stdio.Link
	names            []string
	members          map[string]bool // the nodes that have joined
	version, balance int
	vclock           map[string]int
	consumed         map[messageID]bool
	transfers        map[string]transfer // by tx

	snapshots map[string]*snapshot
	complete  []string // the snapshots that are complete here, in order of completion

	createRequests []*message
	awaitingHello  map[string]bool

	manual *manualChannels // nil unless clients decide when messages are consumed
}

func main() {
	err := stdio.Run(func(link *stdio.Link) (stdio.Handler, error) {
		n := &node{
			Link:          link,
			members:       map[string]bool{},
			vclock:        map[string]int{link.ID: 0},
			consumed:      map[messageID]bool{},
			transfers:     map[string]transfer{},
			snapshots:     map[string]*snapshot{},
			awaitingHello: map[string]bool{},
		}
		return n.deliver, nil
	})
	if err != nil {
		log.Fatal(err)
	}
}

func (n *node) deliver(src string, body json.RawMessage) error {
	msg := &message{src: src, delivery: n.Delivery}
	if err := json.Unmarshal(body, msg); err != nil {
		n.reply(msg, stdio.Failure(12, err.Error()))
	} else if n.manual != nil {
		n.deliverManually(msg)
	} else {
		n.consume(msg)
	}
	return nil
}

// consume returns false for a duplicate.
func (n *node) consume(msg *message) bool {
	if !slices.Contains(n.names, msg.src) {
		if response := n.serve(msg); response != nil {
			n.reply(msg, response)
		}
		return true
	}
	for name, count := range msg.Vclock {
		n.vclock[name] = max(n.vclock[name], count)
	}
	if n.consumed[msg.messageID] {
		return false
	}
	n.consumed[msg.messageID] = true
	switch msg.Type {
	case "Transfer":
		n.change("credit", msg, msg.Amount)
		n.recordInFlight(msg)
	case "SnapshotToken":
		if n.snapshots[msg.Snapshot] == nil {
			n.record(msg.Snapshot, false)
		}
		n.closeChannel(msg.Snapshot, msg.src)
	case "Hello":
		n.members[msg.src] = true
		n.sendTo(msg.src, fields{"type": "Hello_ok", "in_reply_to": msg.MsgID})
	case "Hello_ok":
		delete(n.awaitingHello, msg.src)
		n.replyToCreates()
	}
	return true
}

// serve returns the reply to a request from a client or the harness, or nil if it will come later.
func (n *node) serve(msg *message) fields {
	switch msg.Type {
	case "init":
		return n.init(msg)
	case "balance":
		return stdio.Merge(fields{"type": "balance_ok", "result": "read"}, n.account())
	case "dump":
		accounts := []fields{}
		if msg.After == nil {
			accounts = append(accounts, n.account())
		}
		return fields{"type": "dump_ok", "accounts": accounts, "more": false}
	case "outcome":
		outcomes := map[any]string{"applied": "applied", "refused": "never", nil: "unknown"}
		result := n.transfers[msg.Tx].response["result"]
		return fields{"type": "outcome_ok", "tx": msg.Tx, "outcome": outcomes[result]}
	case "create":
		n.create(msg)
		return nil
	}
	switch {
	case !n.members[n.ID]:
		return stdio.Failure(11, "this node has not joined yet")
	case msg.Type == "send":
		return n.send(msg)
	case msg.Type == "snapshot":
		return n.startSnapshot(msg.Snapshot)
	case msg.Type == "collect":
		return n.collect(msg.Snapshot)
	case n.manual != nil && msg.Type == "receive":
		return n.receive(msg.From)
	case n.manual != nil && (msg.Type == "receiveAll" || msg.Type == "keep"):
		n.drain(msg)
		return nil
	default:
		return stdio.Failure(10, "unknown message type: "+msg.Type)
	}
}

func (n *node) init(msg *message) fields {
	n.names = msg.NodeIDs
	n.balance = msg.Config.Balances[n.ID]
	for _, name := range n.names {
		n.members[name] = !slices.Contains(msg.Config.Late, name)
	}
	if msg.Config.Manual {
		n.manual = &manualChannels{waiting: map[string][]*message{}}
	}
	if n.members[n.ID] {
		n.report("join", n.account())
	}
	return fields{"type": "init_ok"}
}

func (n *node) send(msg *message) fields {
	if msg.Tx == "" || msg.Amount <= 0 {
		return stdio.Failure(12, "expected a tx and a positive amount")
	}
	if msg.To == n.ID || !n.members[msg.To] {
		return stdio.Failure(1, msg.To+" is not another node that has joined")
	}
	if earlier, isRepeated := n.transfers[msg.Tx]; isRepeated {
		if earlier.to != msg.To || earlier.amount != msg.Amount {
			return stdio.Failure(12, msg.Tx+" is already used by another transfer")
		}
		return earlier.response
	}
	response := stdio.Merge(fields{"type": "send_ok", "tx": msg.Tx, "result": "refused"}, n.account())
	if msg.Amount <= n.balance {
		debited := n.change("debit", msg, -msg.Amount)
		response = stdio.Merge(response, debited, fields{"result": "applied"})
		n.sendTo(msg.To, fields{"type": "Transfer", "tx": msg.Tx, "amount": msg.Amount})
	}
	n.transfers[msg.Tx] = transfer{msg.To, msg.Amount, response}
	return response
}

func (n *node) change(kind string, msg *message, change int) fields {
	n.version++
	n.balance += change
	changed := stdio.Merge(n.account(), fields{"previous": n.version - 1})
	n.report(kind, stdio.Merge(changed, fields{"tx": msg.Tx, "amount": msg.Amount}))
	return changed
}

// create joins late. The reply follows once every other node has acknowledged the Hello.
func (n *node) create(msg *message) {
	n.createRequests = append(n.createRequests, msg)
	if !n.members[n.ID] {
		n.members[n.ID] = true
		n.report("join", n.account())
		for _, name := range n.names {
			if name != n.ID {
				n.awaitingHello[name] = true
				n.sendTo(name, fields{"type": "Hello"})
			}
		}
	}
	n.replyToCreates()
}

func (n *node) replyToCreates() {
	if len(n.awaitingHello) > 0 {
		return
	}
	for _, msg := range n.createRequests {
		n.reply(msg, fields{"type": "create_ok", "result": "created"})
	}
	n.createRequests = nil
}

func (n *node) account() fields {
	return fields{"account": n.ID, "version": n.version, "balance": n.balance}
}

func (n *node) reply(request *message, body fields) {
	n.Reply(request.src, request.MsgID, body)
}

// Every local event and every message to another node advances the vector clock.

func (n *node) report(kind string, event fields) {
	n.vclock[n.ID]++
	n.Event(stdio.Merge(event, fields{"kind": kind, "vclock": n.vclock}))
}

func (n *node) sendTo(dest string, body fields) {
	n.vclock[n.ID]++
	n.Send(dest, stdio.Merge(body, fields{"vclock": n.vclock}))
}
