// Package cluster replicates one cluster's accounts with Multi-Paxos. paxos-bank and shard-bank share it.
package cluster

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"time"

	"example.com/node/internal/stdio"
)

type fields = stdio.Fields

// A Replica holds this cluster's accounts, and the outcome of each transfer.
type Replica struct {
	*stdio.Link
	Paxos *Paxos
	// NodeIDs names the nodes of all clusters.
	NodeIDs []string
	// Timeout is how long a node waits for the leader before it campaigns.
	Timeout  time.Duration
	Accounts map[string]*Account
	Outcomes map[string]Outcome // by tx
	// GroupOf has the cluster of every account.
	GroupOf map[string]string

	groups map[string]group
	order  []*Account
	hooks  Hooks
}

type group struct {
	Nodes    []string
	Accounts []string // ranges, such as 1..100
}

// Hooks connect a replica to its system's protocol.
type Hooks struct {
	// OnMessage receives the messages from clients and from other clusters.
	OnMessage stdio.Handler
	// OnInit is called once the log has been replayed.
	OnInit func()
	// OnApplied, which may be nil, receives each entry or decision that is applied from then on.
	OnApplied func(Value)
	// AfterMessage, which may be nil, is called after every message.
	AfterMessage func()
}

// Run serves messages until standard input ends.
func (r *Replica) Run(hooks Hooks) {
	must(stdio.Run(func(link *stdio.Link) (stdio.Handler, error) {
		r.Link, r.hooks = link, hooks
		return r.deliver, nil
	}))
}

func (r *Replica) deliver(src string, body json.RawMessage) (err error) {
	var m struct {
		Type  string
		MsgID int `json:"msg_id"`
		After string
		Tx    any // The system's own handler rejects a tx that is not a string.
	}
	must(json.Unmarshal(body, &m))
	switch {
	case m.Type == "init":
		r.init(body)
		r.Reply(src, m.MsgID, fields{"type": "init_ok"})
	case m.Type == "dump":
		r.Reply(src, m.MsgID, r.dump(m.After))
	case m.Type == "outcome":
		outcomes := map[string]string{"commit": "applied", "abort": "never", "prepared": "unknown", "": "unknown"}
		r.Reply(src, m.MsgID, fields{"type": "outcome_ok", "tx": m.Tx, "outcome": outcomes[r.Outcomes[fmt.Sprint(m.Tx)].State]})
	case slices.Contains(paxosMessages, m.Type):
		r.Paxos.handle(src, body)
	default:
		err = r.hooks.OnMessage(src, body)
	}
	if r.hooks.AfterMessage != nil {
		r.hooks.AfterMessage()
	}
	return err
}

func (r *Replica) init(body []byte) {
	var m struct {
		NodeIDs []string `json:"node_ids"`
		Config  struct {
			Groups                                  map[string]group
			InitialBalance, HeartbeatMs, PatienceMs int
		}
	}
	must(json.Unmarshal(body, &m))
	r.NodeIDs, r.groups, r.Timeout = m.NodeIDs, m.Config.Groups, time.Duration(m.Config.PatienceMs)*time.Millisecond
	r.Accounts, r.Outcomes, r.GroupOf = map[string]*Account{}, map[string]Outcome{}, map[string]string{}
	paxos := &Paxos{link: r.Link, timeout: r.Timeout, apply: r.apply}
	paxos.isExecuted = func(tx string) bool { return r.Outcomes[tx].State != "" }
	for name, g := range r.groups {
		isOwn := slices.Contains(g.Nodes, r.ID)
		if isOwn {
			paxos.members = g.Nodes
		}
		for _, account := range g.listAccounts() {
			if r.GroupOf[account] = name; isOwn {
				r.Accounts[account] = &Account{Name: account, Balance: m.Config.InitialBalance}
				r.order = append(r.order, r.Accounts[account])
			}
		}
	}
	paxos.start(time.Duration(m.Config.HeartbeatMs) * time.Millisecond)
	r.Paxos = paxos
	r.hooks.OnInit()
}

func (g group) listAccounts() (accounts []string) {
	for _, text := range g.Accounts {
		var first, last int
		_, err := fmt.Sscanf(text, "%d..%d", &first, &last)
		must(err)
		for account := first; account <= last; account++ {
			accounts = append(accounts, strconv.Itoa(account))
		}
	}
	return accounts
}

func (r *Replica) dump(after string) fields {
	rest := r.order[slices.Index(r.order, r.Accounts[after])+1:]
	held := []fields{}
	for _, t := range r.Paxos.Open() {
		for _, account := range r.LocalAccounts(t.Transfer) {
			held = append(held, fields{"tx": t.Tx, "account": account, "change": t.changeTo(account)})
		}
	}
	return fields{"type": "dump_ok", "accounts": rest[:min(maxBatch, len(rest))], "more": len(rest) > maxBatch, "held": held}
}

// apply applies a chosen entry or decision to the accounts.
func (r *Replica) apply(v Value) {
	var legs []Leg
	for _, name := range r.LocalAccounts(v.Transfer) {
		before := r.Accounts[name]
		legs = append(legs, Leg{Account{name, before.Version + 1, before.Balance + v.changeTo(name)}, before.Version})
	}
	switch {
	case v.Never == "allowed":
		sender := *r.Accounts[v.From]
		r.Outcomes[v.Tx] = Outcome{State: "abort", Overdrawn: &sender}
	case v.Never == "prepared":
		r.Outcomes[v.Tx] = Outcome{State: "abort"}
	case v.Decision == "abort":
		r.Outcomes[v.Tx] = Outcome{State: "abort"}
		r.Event(fields{"kind": "release", "tx": v.Tx, "account": legs[0].Name})
	case v.Prepares && v.Decision == "":
		r.Outcomes[v.Tx] = Outcome{State: "prepared", Legs: legs}
		r.Event(fields{"kind": "hold", "tx": v.Tx, "account": legs[0].Name, "change": v.changeTo(legs[0].Name)})
	default:
		for _, leg := range legs {
			*r.Accounts[leg.Name] = leg.Account
			r.Event(stdio.Merge(leg.Fields(), fields{"kind": "post", "tx": v.Tx, "change": v.changeTo(leg.Name)}))
		}
		if v.Share != nil {
			legs = append(legs, *v.Share)
		}
		r.Outcomes[v.Tx] = Outcome{State: "commit", Legs: legs}
	}
	// While the log is replayed, Paxos is not set yet. The messages were sent before the restart.
	if r.Paxos != nil && r.hooks.OnApplied != nil {
		r.hooks.OnApplied(v)
	}
}

// IsValid reports whether a transfer has a tx, a positive amount and two accounts that exist.
func (r *Replica) IsValid(t Transfer) bool {
	return t.Tx != "" && t.Amount > 0 && t.From != t.To && r.GroupOf[t.From] != "" && r.GroupOf[t.To] != ""
}

// LocalAccounts returns the accounts of a transfer that belong to this cluster.
func (r *Replica) LocalAccounts(t Transfer) []string {
	return slices.DeleteFunc([]string{t.From, t.To}, func(name string) bool { return r.Accounts[name] == nil })
}

// OtherCluster returns the nodes that hold the other account of a transfer between clusters.
func (r *Replica) OtherCluster(t Transfer) []string {
	if r.Accounts[t.From] != nil {
		return r.groups[r.GroupOf[t.To]].Nodes
	}
	return r.groups[r.GroupOf[t.From]].Nodes
}

// WouldOverdraw reports whether the sender's account is in this cluster and holds less than the amount.
func (r *Replica) WouldOverdraw(t Transfer) bool {
	return r.Accounts[t.From] != nil && r.Accounts[t.From].Balance < t.Amount
}

// ReadBalance returns the reply to a read of this replica's copy of an account.
func (r *Replica) ReadBalance(account string) fields {
	return stdio.Merge(fields{"type": "balance_ok", "result": "read"}, r.Accounts[account].Fields())
}

// Fields returns the account as part of a message or event.
func (a Account) Fields() fields {
	return fields{"account": a.Name, "version": a.Version, "balance": a.Balance}
}

func (t Transfer) changeTo(account string) int {
	if account == t.From {
		return -t.Amount
	}
	return t.Amount
}
