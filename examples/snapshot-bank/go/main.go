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
	m := &message{messageID: messageID{src: src}, delivery: n.Delivery}
	if err := json.Unmarshal(body, m); err != nil {
		n.reply(m, stdio.Failure(12, err.Error()))
	} else if n.manual != nil {
		n.deliverManually(m)
	} else {
		n.consume(m)
	}
	return nil
}

// consume returns false for a duplicate.
func (n *node) consume(m *message) bool {
	if !slices.Contains(n.names, m.src) {
		if response := n.serve(m); response != nil {
			n.reply(m, response)
		}
		return true
	}
	for name, count := range m.Vclock {
		n.vclock[name] = max(n.vclock[name], count)
	}
	if n.consumed[m.messageID] {
		return false
	}
	n.consumed[m.messageID] = true
	switch m.Type {
	case "Transfer":
		n.change("credit", m, m.Amount)
		n.recordInFlight(m)
	case "SnapshotToken":
		if n.snapshots[m.Snapshot] == nil {
			n.record(m.Snapshot, false)
		}
		n.closeChannel(m.Snapshot, m.src)
	case "Hello":
		n.members[m.src] = true
		n.sendTo(m.src, fields{"type": "Hello_ok", "in_reply_to": m.MsgID})
	case "Hello_ok":
		delete(n.awaitingHello, m.src)
		n.replyToCreates()
	}
	return true
}

// serve returns the reply to a request from a client or the harness, or nil if it will come later.
func (n *node) serve(m *message) fields {
	switch m.Type {
	case "init":
		return n.init(m)
	case "balance":
		return stdio.Merge(fields{"type": "balance_ok", "result": "read"}, n.account())
	case "dump":
		accounts := []fields{}
		if m.After == nil {
			accounts = append(accounts, n.account())
		}
		return fields{"type": "dump_ok", "accounts": accounts, "more": false}
	case "outcome":
		outcomes := map[any]string{"applied": "applied", "refused": "never", nil: "unknown"}
		return fields{"type": "outcome_ok", "tx": m.Tx, "outcome": outcomes[n.transfers[m.Tx].response["result"]]}
	case "create":
		n.create(m)
		return nil
	}
	switch {
	case !n.members[n.ID]:
		return stdio.Failure(11, "this node has not joined yet")
	case m.Type == "send":
		return n.send(m)
	case m.Type == "snapshot":
		return n.startSnapshot(m.Snapshot)
	case m.Type == "collect":
		return n.collect(m.Snapshot)
	case n.manual != nil && m.Type == "receive":
		return n.receive(m.From)
	case n.manual != nil && (m.Type == "receiveAll" || m.Type == "keep"):
		n.drain(m)
		return nil
	default:
		return stdio.Failure(10, "unknown message type: "+m.Type)
	}
}

func (n *node) init(m *message) fields {
	n.names, n.balance = m.NodeIDs, m.Config.Balances[n.ID]
	for _, name := range n.names {
		n.members[name] = !slices.Contains(m.Config.Late, name)
	}
	if m.Config.Manual {
		n.manual = &manualChannels{waiting: map[string][]*message{}}
	}
	if n.members[n.ID] {
		n.report("join", n.account())
	}
	return fields{"type": "init_ok"}
}

func (n *node) send(m *message) fields {
	if m.Tx == "" || m.Amount <= 0 {
		return stdio.Failure(12, "expected a tx and a positive amount")
	}
	if m.To == n.ID || !n.members[m.To] {
		return stdio.Failure(1, m.To+" is not another node that has joined")
	}
	if earlier, isRepeated := n.transfers[m.Tx]; isRepeated {
		if earlier.to != m.To || earlier.amount != m.Amount {
			return stdio.Failure(12, m.Tx+" is already used by another transfer")
		}
		return earlier.response
	}
	response := stdio.Merge(fields{"type": "send_ok", "tx": m.Tx, "result": "refused"}, n.account())
	if m.Amount <= n.balance {
		response = stdio.Merge(response, n.change("debit", m, -m.Amount), fields{"result": "applied"})
		n.sendTo(m.To, fields{"type": "Transfer", "tx": m.Tx, "amount": m.Amount})
	}
	n.transfers[m.Tx] = transfer{m.To, m.Amount, response}
	return response
}

func (n *node) change(kind string, m *message, change int) fields {
	n.version++
	n.balance += change
	changed := stdio.Merge(n.account(), fields{"previous": n.version - 1})
	n.report(kind, stdio.Merge(changed, fields{"tx": m.Tx, "amount": m.Amount}))
	return changed
}

// create joins late. The reply follows once every other node has acknowledged the Hello.
func (n *node) create(m *message) {
	n.createRequests = append(n.createRequests, m)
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
	for _, m := range n.createRequests {
		n.reply(m, fields{"type": "create_ok", "result": "created"})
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

func (n *node) report(kind string, f fields) {
	n.vclock[n.ID]++
	n.Event(stdio.Merge(f, fields{"kind": kind, "vclock": n.vclock}))
}

func (n *node) sendTo(dest string, body fields) {
	n.vclock[n.ID]++
	n.Send(dest, stdio.Merge(body, fields{"vclock": n.vclock}))
}
