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
		r.Link = link
		r.hooks = hooks
		return r.deliver, nil
	}))
}

func (r *Replica) deliver(src string, body json.RawMessage) (err error) {
	var msg struct {
		Type  string
		MsgID int `json:"msg_id"`
		After string
		Tx    any // The system's own handler rejects a tx that is not a string.
	}
	must(json.Unmarshal(body, &msg))
	switch {
	case msg.Type == "init":
		r.init(body)
		r.Reply(src, msg.MsgID, fields{"type": "init_ok"})
	case msg.Type == "dump":
		r.Reply(src, msg.MsgID, r.dump(msg.After))
	case msg.Type == "outcome":
		outcomes := map[string]string{"commit": "applied", "abort": "never", "prepared": "unknown", "": "unknown"}
		state := r.Outcomes[fmt.Sprint(msg.Tx)].State
		r.Reply(src, msg.MsgID, fields{"type": "outcome_ok", "tx": msg.Tx, "outcome": outcomes[state]})
	case slices.Contains(paxosMessages, msg.Type):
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
	var msg struct {
		NodeIDs []string `json:"node_ids"`
		Config  struct {
			Groups                                  map[string]group
			InitialBalance, HeartbeatMs, PatienceMs int
		}
	}
	must(json.Unmarshal(body, &msg))
	r.NodeIDs = msg.NodeIDs
	r.groups = msg.Config.Groups
	r.Timeout = time.Duration(msg.Config.PatienceMs) * time.Millisecond
	r.Accounts = map[string]*Account{}
	r.Outcomes = map[string]Outcome{}
	r.GroupOf = map[string]string{}
	paxos := &Paxos{link: r.Link, timeout: r.Timeout, apply: r.apply}
	paxos.isExecuted = func(tx string) bool { return r.Outcomes[tx].State != "" }
	for name, group := range r.groups {
		isOwn := slices.Contains(group.Nodes, r.ID)
		if isOwn {
			paxos.members = group.Nodes
		}
		for _, account := range group.listAccounts() {
			r.GroupOf[account] = name
			if isOwn {
				r.Accounts[account] = &Account{Name: account, Balance: msg.Config.InitialBalance}
				r.order = append(r.order, r.Accounts[account])
			}
		}
	}
	paxos.start(time.Duration(msg.Config.HeartbeatMs) * time.Millisecond)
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
	start := slices.Index(r.order, r.Accounts[after]) + 1 // 0 if after is empty
	rest := r.order[start:]
	page := rest[:min(maxBatch, len(rest))]
	held := []fields{}
	for _, transfer := range r.Paxos.Open() {
		for _, account := range r.LocalAccounts(transfer.Transfer) {
			held = append(held, fields{"tx": transfer.Tx, "account": account, "change": transfer.changeTo(account)})
		}
	}
	return fields{"type": "dump_ok", "accounts": page, "more": len(rest) > maxBatch, "held": held}
}

// apply applies a chosen entry or decision to the accounts.
func (r *Replica) apply(value Value) {
	var legs []Leg
	for _, name := range r.LocalAccounts(value.Transfer) {
		before := r.Accounts[name]
		after := Account{Name: name, Version: before.Version + 1, Balance: before.Balance + value.changeTo(name)}
		legs = append(legs, Leg{Account: after, Previous: before.Version})
	}
	switch {
	case value.Never == "allowed":
		sender := *r.Accounts[value.From]
		r.Outcomes[value.Tx] = Outcome{State: "abort", Overdrawn: &sender}
	case value.Never == "prepared":
		r.Outcomes[value.Tx] = Outcome{State: "abort"}
	case value.Decision == "abort":
		r.Outcomes[value.Tx] = Outcome{State: "abort"}
		r.Event(fields{"kind": "release", "tx": value.Tx, "account": legs[0].Name})
	case value.Prepares && value.Decision == "":
		r.Outcomes[value.Tx] = Outcome{State: "prepared", Legs: legs}
		r.Event(fields{"kind": "hold", "tx": value.Tx, "account": legs[0].Name, "change": value.changeTo(legs[0].Name)})
	default:
		for _, leg := range legs {
			*r.Accounts[leg.Name] = leg.Account
			r.Event(stdio.Merge(leg.Fields(), fields{"kind": "post", "tx": value.Tx, "change": value.changeTo(leg.Name)}))
		}
		if value.Share != nil {
			legs = append(legs, *value.Share)
		}
		r.Outcomes[value.Tx] = Outcome{State: "commit", Legs: legs}
	}
	// While the log is replayed, Paxos is not set yet. The messages were sent before the restart.
	if r.Paxos != nil && r.hooks.OnApplied != nil {
		r.hooks.OnApplied(value)
	}
}

// IsValid reports whether a transfer has a tx, a positive amount and two accounts that exist.
func (r *Replica) IsValid(transfer Transfer) bool {
	return transfer.Tx != "" && transfer.Amount > 0 && transfer.From != transfer.To && r.GroupOf[transfer.From] != "" && r.GroupOf[transfer.To] != ""
}

// LocalAccounts returns the accounts of a transfer that belong to this cluster.
func (r *Replica) LocalAccounts(transfer Transfer) []string {
	return slices.DeleteFunc([]string{transfer.From, transfer.To}, func(name string) bool { return r.Accounts[name] == nil })
}

// OtherCluster returns the nodes that hold the other account of a transfer between clusters.
func (r *Replica) OtherCluster(transfer Transfer) []string {
	if r.Accounts[transfer.From] != nil {
		return r.groups[r.GroupOf[transfer.To]].Nodes
	}
	return r.groups[r.GroupOf[transfer.From]].Nodes
}

// WouldOverdraw reports whether the sender's account is in this cluster and holds less than the amount.
func (r *Replica) WouldOverdraw(transfer Transfer) bool {
	return r.Accounts[transfer.From] != nil && r.Accounts[transfer.From].Balance < transfer.Amount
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
