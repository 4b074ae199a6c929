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
	m := &message{src: src}
	if err := json.Unmarshal(body, m); err != nil {
		n.Reply(src, m.MsgID, stdio.Failure(12, err.Error()))
		return nil
	}
	switch m.Type {
	case "query", "deposit", "withdraw", "propagate_deposit", "propagate_withdraw":
		n.serveOrHold(m)
	case "propagate_deposit_ok", "propagate_withdraw_ok":
		n.unacknowledged[src] = slices.DeleteFunc(n.unacknowledged[src], func(w pendingWrite) bool { return w.seq == m.Seq })
	default:
		n.Reply(src, m.MsgID, n.serveHarness(m))
	}
	return nil
}

// serveOrHold holds a client's request or a remote write until all the writes that it depends on have been applied.
func (n *node) serveOrHold(m *message) {
	event := fields{"kind": "receive", "clock": n.tick(m.Clock), "interface": m.Type, "from": m.src}
	if m.By != "" {
		event["by"], event["seq"] = m.By, m.Seq
	}
	n.Event(withRequestNumber(event, m))
	if m.Type != "query" && (m.Tx == "" || m.Amount <= 0) {
		n.Reply(m.src, m.MsgID, stdio.Failure(12, "expected a tx and a positive amount"))
		return
	}
	n.waiting = append(n.waiting, m)
	for i := slices.IndexFunc(n.waiting, n.isReady); i >= 0; i = slices.IndexFunc(n.waiting, n.isReady) {
		ready := n.waiting[i]
		n.waiting = slices.Delete(n.waiting, i, i+1)
		if slices.Contains(n.others, ready.src) {
			n.Reply(ready.src, ready.MsgID, n.applyRemoteWrite(ready))
		} else {
			n.Reply(ready.src, ready.MsgID, n.serveClient(ready))
		}
	}
	if slices.Contains(n.waiting, m) && !slices.Contains(n.others, m.src) {
		n.Event(fields{"kind": "hold", "interface": m.Type, "from": m.src})
	}
}

func (n *node) isReady(m *message) bool {
	for by, seq := range m.Seen {
		if seq > n.writes[by] {
			return false
		}
	}
	return !slices.ContainsFunc(m.Also, func(id [2]any) bool { return int(id[1].(float64)) > n.writes[id[0].(string)] })
}

func (n *node) serveClient(m *message) fields {
	if m.Type == "query" {
		return stdio.Merge(fields{"type": "query_ok", "result": "read"}, n.account())
	}
	if n.transactions[m.Tx] == nil {
		if m.Type == "deposit" || m.Amount <= n.balance {
			n.accept(m)
		} else {
			n.transactions[m.Tx] = &transaction{kind: m.Type, amount: m.Amount, outcome: fields{"result": "refused"}}
		}
	}
	t := n.transactions[m.Tx]
	if t.kind != m.Type || t.amount != m.Amount {
		return stdio.Failure(12, m.Tx+" is already used by another transaction")
	}
	if t.response == nil {
		t.response = stdio.Merge(fields{"type": m.Type + "_ok", "tx": m.Tx}, t.outcome, n.account())
	}
	return t.response
}

// accept applies a client's write, and sends it to every other branch.
func (n *node) accept(m *message) {
	seen, seq := maps.Clone(n.writes), n.writes[n.ID]+1
	n.apply(n.ID, seq, m.Type, m)
	body := withRequestNumber(fields{"type": "propagate_" + m.Type, "by": n.ID, "seq": seq, "tx": m.Tx,
		"amount": m.Amount, "balance": n.balance, "seen": seen}, m)
	for _, branch := range n.others {
		n.unacknowledged[branch] = append(n.unacknowledged[branch], pendingWrite{seq, body, time.Now()})
		n.Send(branch, stdio.Merge(body, fields{"clock": n.tick(0)}))
	}
}

func (n *node) retransmit() {
	for _, branch := range n.others {
		pending := n.unacknowledged[branch]
		for _, write := range pending[:min(4, len(pending))] {
			if time.Since(write.since) >= n.retransmitInterval {
				n.Send(branch, stdio.Merge(write.body, fields{"clock": n.tick(0)}))
			}
		}
	}
}

func (n *node) applyRemoteWrite(m *message) fields {
	if m.Seq > n.writes[m.By] {
		n.apply(m.By, m.Seq, strings.TrimPrefix(m.Type, "propagate_"), m)
	}
	return fields{"type": m.Type + "_ok", "by": m.By, "seq": m.Seq}
}

func (n *node) apply(by string, seq int, kind string, m *message) {
	change := m.Amount
	if kind == "withdraw" {
		change = -change
	}
	n.balance += change
	n.writes[by] = seq
	n.transactions[m.Tx] = &transaction{kind: kind, amount: m.Amount, outcome: fields{"result": "applied", "write": []any{by, seq}}}
	n.Event(fields{"kind": "apply", "by": by, "seq": seq, "tx": m.Tx, "account": "joint", "change": change, "balance": n.balance})
}

func (n *node) serveHarness(m *message) fields {
	switch m.Type {
	case "init":
		n.others = slices.DeleteFunc(m.NodeIDs, func(id string) bool { return id == n.ID })
		n.balance = m.Config.InitialBalance
		n.retransmitInterval = time.Duration(m.Config.RetransmitMs) * time.Millisecond
		n.Every(n.retransmitInterval, n.retransmit)
		return fields{"type": "init_ok"}
	case "dump":
		version, accounts := 0, []fields{}
		for _, seq := range n.writes {
			version += seq
		}
		if m.After == nil {
			accounts = append(accounts, stdio.Merge(n.account(), fields{"version": version}))
		}
		return fields{"type": "dump_ok", "accounts": accounts, "more": false}
	case "outcome":
		outcome := "unknown"
		if t := n.transactions[m.Tx]; t != nil && t.outcome["result"] == "applied" {
			outcome = "applied"
		} else if t != nil {
			outcome = "never"
		}
		return fields{"type": "outcome_ok", "tx": m.Tx, "outcome": outcome}
	default:
		return stdio.Failure(10, "unknown message type: "+m.Type)
	}
}

func (n *node) account() fields {
	return fields{"account": "joint", "balance": n.balance, "seen": maps.Clone(n.writes)}
}

func (n *node) tick(received int) int {
	n.clock = max(n.clock, received) + 1
	return n.clock
}

func withRequestNumber(f fields, m *message) fields {
	if m.Request != nil {
		f["request"] = *m.Request
	}
	return f
}
