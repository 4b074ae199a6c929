// An example node for branch-bank. It implements specs/README.md and specs/branch-bank/README.md.
package main

import (
	"encoding/json"
	"log"
	"maps"
	"slices"
	"strings"
	"time"

	"example.com/node/internal/stdio"
)

type fields = stdio.Fields

// maxRetransmittedWrites limits what is resent to one branch at a time.
const maxRetransmittedWrites = 4

// A message has the fields of all incoming messages.
type message struct {
	src     string
	Type    string
	MsgID   int      `json:"msg_id"`
	NodeIDs []string `json:"node_ids"`
	Config  struct{ InitialBalance, RetransmitMs int }
	Clock   int
	Tx      string
	Amount  int
	Request *int
	By      string
	Seq     int
	Seen    map[string]int
	Also    [][2]any // pairs of a branch and a sequence number
	After   *string
}

type transaction struct {
	kind     string
	amount   int
	outcome  fields
	response fields // what this branch replied to the client
}

// A pendingWrite was accepted here, and another branch has not acknowledged it yet.
type pendingWrite struct {
	seq   int
	body  fields
	since time.Time
}

type node struct {
	*stdio.Link
	others             []string
	retransmitInterval time.Duration
	clock, balance     int
	writes             map[string]int // the version vector: how many writes of each branch have been applied here
	transactions       map[string]*transaction
	unacknowledged     map[string][]pendingWrite // by branch
	waiting            []*message
}

func main() {
	err := stdio.Run(func(link *stdio.Link) (stdio.Handler, error) {
		n := &node{
			Link:           link,
			writes:         map[string]int{},
			transactions:   map[string]*transaction{},
			unacknowledged: map[string][]pendingWrite{},
		}
		return n.deliver, nil
	})
	if err != nil {
		log.Fatal(err)
	}
}

func (n *node) deliver(src string, body json.RawMessage) error {
	msg := &message{src: src}
	if err := json.Unmarshal(body, msg); err != nil {
		n.Reply(src, msg.MsgID, stdio.Failure(12, err.Error()))
		return nil
	}
	switch msg.Type {
	case "query", "deposit", "withdraw", "propagate_deposit", "propagate_withdraw":
		n.serveOrHold(msg)
	case "propagate_deposit_ok", "propagate_withdraw_ok":
		isAcknowledged := func(write pendingWrite) bool { return write.seq == msg.Seq }
		n.unacknowledged[src] = slices.DeleteFunc(n.unacknowledged[src], isAcknowledged)
	default:
		n.Reply(src, msg.MsgID, n.serveHarness(msg))
	}
	return nil
}

// serveOrHold holds a client's request or a remote write until all the writes that it depends on have been applied.
func (n *node) serveOrHold(msg *message) {
	event := fields{"kind": "receive", "clock": n.tick(msg.Clock), "interface": msg.Type, "from": msg.src}
	if msg.By != "" {
		event["by"] = msg.By
		event["seq"] = msg.Seq
	}
	n.Event(withRequestNumber(event, msg))
	if msg.Type != "query" && (msg.Tx == "" || msg.Amount <= 0) {
		n.Reply(msg.src, msg.MsgID, stdio.Failure(12, "expected a tx and a positive amount"))
		return
	}
	n.waiting = append(n.waiting, msg)
	for {
		i := slices.IndexFunc(n.waiting, n.isReady)
		if i < 0 {
			break
		}
		ready := n.waiting[i]
		n.waiting = slices.Delete(n.waiting, i, i+1)
		if slices.Contains(n.others, ready.src) {
			n.Reply(ready.src, ready.MsgID, n.applyRemoteWrite(ready))
		} else {
			n.Reply(ready.src, ready.MsgID, n.serveClient(ready))
		}
	}
	if slices.Contains(n.waiting, msg) && !slices.Contains(n.others, msg.src) {
		n.Event(fields{"kind": "hold", "interface": msg.Type, "from": msg.src})
	}
}

func (n *node) isReady(msg *message) bool {
	for by, seq := range msg.Seen {
		if seq > n.writes[by] {
			return false
		}
	}
	for _, write := range msg.Also {
		by := write[0].(string)
		seq := int(write[1].(float64))
		if seq > n.writes[by] {
			return false
		}
	}
	return true
}

func (n *node) serveClient(msg *message) fields {
	if msg.Type == "query" {
		return stdio.Merge(fields{"type": "query_ok", "result": "read"}, n.account())
	}
	if n.transactions[msg.Tx] == nil {
		if msg.Type == "deposit" || msg.Amount <= n.balance {
			n.accept(msg)
		} else {
			n.transactions[msg.Tx] = &transaction{kind: msg.Type, amount: msg.Amount, outcome: fields{"result": "refused"}}
		}
	}
	known := n.transactions[msg.Tx]
	if known.kind != msg.Type || known.amount != msg.Amount {
		return stdio.Failure(12, msg.Tx+" is already used by another transaction")
	}
	if known.response == nil {
		known.response = stdio.Merge(fields{"type": msg.Type + "_ok", "tx": msg.Tx}, known.outcome, n.account())
	}
	return known.response
}

// accept applies a client's write, and sends it to every other branch.
func (n *node) accept(msg *message) {
	seen := maps.Clone(n.writes)
	seq := n.writes[n.ID] + 1
	n.apply(n.ID, seq, msg.Type, msg)
	body := withRequestNumber(fields{"type": "propagate_" + msg.Type, "by": n.ID, "seq": seq, "tx": msg.Tx,
		"amount": msg.Amount, "balance": n.balance, "seen": seen}, msg)
	for _, branch := range n.others {
		n.unacknowledged[branch] = append(n.unacknowledged[branch], pendingWrite{seq, body, time.Now()})
		n.Send(branch, stdio.Merge(body, fields{"clock": n.tick(0)}))
	}
}

func (n *node) retransmit() {
	for _, branch := range n.others {
		pending := n.unacknowledged[branch]
		for _, write := range pending[:min(maxRetransmittedWrites, len(pending))] {
			if time.Since(write.since) >= n.retransmitInterval {
				n.Send(branch, stdio.Merge(write.body, fields{"clock": n.tick(0)}))
			}
		}
	}
}

func (n *node) applyRemoteWrite(msg *message) fields {
	if msg.Seq > n.writes[msg.By] {
		n.apply(msg.By, msg.Seq, strings.TrimPrefix(msg.Type, "propagate_"), msg)
	}
	return fields{"type": msg.Type + "_ok", "by": msg.By, "seq": msg.Seq}
}

func (n *node) apply(by string, seq int, kind string, msg *message) {
	change := msg.Amount
	if kind == "withdraw" {
		change = -change
	}
	n.balance += change
	n.writes[by] = seq
	outcome := fields{"result": "applied", "write": []any{by, seq}}
	n.transactions[msg.Tx] = &transaction{kind: kind, amount: msg.Amount, outcome: outcome}
	n.Event(fields{"kind": "apply", "by": by, "seq": seq, "tx": msg.Tx, "account": "joint",
		"change": change, "balance": n.balance})
}

func (n *node) serveHarness(msg *message) fields {
	switch msg.Type {
	case "init":
		n.others = slices.DeleteFunc(msg.NodeIDs, func(id string) bool { return id == n.ID })
		n.balance = msg.Config.InitialBalance
		n.retransmitInterval = time.Duration(msg.Config.RetransmitMs) * time.Millisecond
		n.Every(n.retransmitInterval, n.retransmit)
		return fields{"type": "init_ok"}
	case "dump":
		version := 0
		accounts := []fields{}
		for _, seq := range n.writes {
			version += seq
		}
		if msg.After == nil {
			accounts = append(accounts, stdio.Merge(n.account(), fields{"version": version}))
		}
		return fields{"type": "dump_ok", "accounts": accounts, "more": false}
	case "outcome":
		outcome := "unknown"
		if known := n.transactions[msg.Tx]; known != nil && known.outcome["result"] == "applied" {
			outcome = "applied"
		} else if known != nil {
			outcome = "never"
		}
		return fields{"type": "outcome_ok", "tx": msg.Tx, "outcome": outcome}
	default:
		return stdio.Failure(10, "unknown message type: "+msg.Type)
	}
}

func (n *node) account() fields {
	return fields{"account": "joint", "balance": n.balance, "seen": maps.Clone(n.writes)}
}

func (n *node) tick(received int) int {
	n.clock = max(n.clock, received) + 1
	return n.clock
}

func withRequestNumber(object fields, msg *message) fields {
	if msg.Request != nil {
		object["request"] = *msg.Request
	}
	return object
}
