// An example node for paxos-bank. It implements specs/README.md and specs/paxos-bank/.
package main

import (
	"encoding/json"
	"slices"
	"strings"

	"example.com/node/internal/cluster"
	"example.com/node/internal/stdio"
)

type fields = stdio.Fields

// maxPrepareAttempts is how often a coordinator asks for a vote before it aborts.
const maxPrepareAttempts = 10

var readModes = []string{"leader", "linearizable", "eventual", "own-writes"}

type requestID struct {
	client string
	MsgID  int `json:"msg_id"`
}

// A request is a client's transfer or read.
type request struct {
	requestID
	cluster.Transfer
	Type, Account, Read string
	Since               int
	forwardedBy         string
}

type node struct {
	cluster.Replica
	waiting      map[string][]request // requests that wait for a transfer, by tx
	blockedReads []request            // reads that wait for an account's lock
	forwarded    map[requestID]bool   // requests that wait for the leader's reply
	attempts     map[string]int       // how often this node has resent to the other cluster, by tx
}

func main() {
	n := &node{waiting: map[string][]request{}, forwarded: map[requestID]bool{}, attempts: map[string]int{}}
	n.Run(cluster.Hooks{
		OnMessage: n.onMessage,
		OnApplied: n.onApplied,
		OnInit:    func() { n.Every(n.Timeout, n.retryOpenTransfers) },
	})
}

func (n *node) onMessage(src string, body json.RawMessage) error {
	var m struct {
		Type, From, To string
		MsgID          int `json:"msg_id"`
		Question       json.RawMessage
		Answers        int
		Answer         fields
		Command        cluster.Transfer
		Share          *cluster.Leg
	}
	err := json.Unmarshal(body, &m)
	switch {
	case m.Type == "transfer" || m.Type == "balance":
		n.onRequest(src, body, "")
		return nil
	case m.Type == "FORWARD":
		n.onRequest(m.From, m.Question, src)
	case m.Type == "ANSWER":
		// Ignore a duplicate, and a reply to a request that was forwarded before a restart.
		if id := (requestID{m.To, m.Answers}); n.forwarded[id] {
			delete(n.forwarded, id)
			n.Reply(m.To, m.Answers, m.Answer)
		}
	case strings.HasPrefix(m.Type, "2PC-"):
		if n.Paxos.IsServing() { // Only the leader acts for its cluster.
			n.onOtherCluster(m.Type, m.Command, m.Share)
		}
	default:
		n.Reply(src, m.MsgID, stdio.Failure(10, "unknown message type: "+m.Type))
	}
	return err
}

// onRequest serves a client's request on the leader. A follower forwards it.
func (n *node) onRequest(client string, body json.RawMessage, forwardedBy string) {
	r := request{requestID: requestID{client: client}, forwardedBy: forwardedBy}
	err := json.Unmarshal(body, &r)
	isValid := n.Accounts[r.Account] != nil && slices.Contains(readModes, r.Read)
	if r.Type == "transfer" {
		isValid = n.IsValid(r.Transfer) && n.Accounts[r.From] != nil
	}
	leader := n.Paxos.Ballot().Node
	switch {
	case forwardedBy != "" && r.Type == "transfer" && !n.Paxos.RecordRequest(client, r.MsgID):
		// A duplicate of a FORWARD must not apply a transfer that was rejected.
	case err != nil || !isValid:
		n.respond(r, stdio.Failure(12, "expected valid accounts (the sender in this cluster), a positive amount and a tx"))
	case r.Read == "eventual",
		r.Read == "own-writes" && n.Accounts[r.Account].Version >= r.Since,
		r.Read == "leader" && n.Paxos.IsServing():
		n.respond(r, n.ReadBalance(r.Account))
	case n.Paxos.IsServing() && r.Type == "transfer":
		n.startTransfer(r)
	case n.Paxos.IsServing():
		n.Paxos.ConfirmLeadership(func() { n.readWhenUnlocked(r) })
	case forwardedBy != "" || leader == "" || leader == n.ID:
		n.respond(r, stdio.Failure(11, "no leader is known"))
	default:
		n.forwarded[r.requestID] = true
		n.Send(leader, fields{"type": "FORWARD", "from": client, "question": body})
	}
}

func (n *node) respond(r request, response fields) {
	if r.forwardedBy == "" {
		n.Reply(r.client, r.MsgID, response)
	} else {
		n.Send(r.forwardedBy, fields{"type": "ANSWER", "to": r.client, "answers": r.MsgID, "answer": response})
	}
}

// readWhenUnlocked waits for the lock, because the other cluster may already have acknowledged a prepared transfer.
func (n *node) readWhenUnlocked(r request) {
	if n.Paxos.Open().HaveLocked(r.Account) {
		n.blockedReads = append(n.blockedReads, r)
	} else {
		n.respond(r, n.ReadBalance(r.Account))
	}
}

func (n *node) startTransfer(r request) {
	if state := n.Outcomes[r.Tx].State; state == "commit" || state == "abort" {
		n.respondWithOutcome(r)
		return
	}
	if from, to := n.GroupOf[r.From], n.GroupOf[r.To]; from != to {
		r.Clusters = []string{from, to}
	}
	if !n.submit(r.Transfer) {
		n.respond(r, stdio.Failure(30, "another transfer has locked an account"))
	} else if state := n.Outcomes[r.Tx].State; state == "commit" || state == "abort" { // in a cluster of one
		n.respondWithOutcome(r)
	} else {
		n.waiting[r.Tx] = append(n.waiting[r.Tx], r)
	}
}

func (n *node) respondWithOutcome(r request) {
	switch outcome := n.Outcomes[r.Tx]; {
	case outcome.State == "commit":
		n.respond(r, fields{"type": "transfer_ok", "result": "applied", "tx": r.Tx, "legs": outcome.Legs})
	case outcome.Overdrawn != nil:
		n.respond(r, stdio.Merge(fields{"type": "transfer_ok", "result": "refused", "tx": r.Tx}, outcome.Overdrawn.Fields()))
	default:
		n.respond(r, stdio.Failure(14, "aborted: the other cluster did not vote to commit"))
	}
}

// submit proposes a transfer to the cluster. It returns false if another transfer has locked one of its accounts.
func (n *node) submit(t cluster.Transfer) bool {
	accounts, inProgress := n.LocalAccounts(t), n.Paxos.InProgress()
	switch {
	case inProgress.Has(t.Tx):
	case inProgress.HaveLocked(accounts...):
		return false
	case n.WouldOverdraw(t):
		n.Paxos.Submit(cluster.Value{Transfer: t, Never: "allowed"}, accounts...)
	default:
		n.Paxos.Submit(cluster.Value{Transfer: t, Prepares: t.Clusters != nil}, accounts...)
	}
	return true
}

// The rest is two-phase commit. The sender's cluster coordinates. Each step is chosen in the log before it is announced.

func (n *node) onApplied(v cluster.Value) {
	state := n.Outcomes[v.Tx].State
	if state != "prepared" {
		requests, reads := n.waiting[v.Tx], n.blockedReads
		delete(n.waiting, v.Tx)
		n.blockedReads = nil
		for _, r := range requests {
			n.respondWithOutcome(r)
		}
		for _, r := range reads {
			n.readWhenUnlocked(r)
		}
	}
	switch isCoordinator := n.Accounts[v.From] != nil; {
	case !n.Paxos.IsServing() || v.Clusters == nil || v.Never == "allowed":
	case state == "prepared" && isCoordinator:
		n.sendToOtherCluster("2PC-PREPARE", v.Transfer)
	case state == "prepared":
		n.sendToOtherCluster("2PC-PREPARED", v.Transfer)
	case isCoordinator || v.Never != "":
		n.sendToOtherCluster("2PC-"+strings.ToUpper(state), v.Transfer)
	default:
		n.sendToOtherCluster("2PC-ACK", v.Transfer)
	}
}

func (n *node) sendToOtherCluster(kind string, t cluster.Transfer) {
	body := fields{"type": kind, "command": t}
	if kind == "2PC-PREPARED" {
		body["share"] = n.Outcomes[t.Tx].Legs[0]
	}
	for _, dest := range n.OtherCluster(t) {
		n.Send(dest, body)
	}
}

func (n *node) onOtherCluster(kind string, t cluster.Transfer, share *cluster.Leg) {
	switch state := n.Outcomes[t.Tx].State; {
	case kind == "2PC-ACK": // A participant that missed the decision asks for it.
	case state == "":
		isProposed := kind == "2PC-PREPARE" && n.submit(t) || n.Paxos.InProgress().Has(t.Tx)
		if !isProposed { // Make sure that it is never prepared.
			n.Paxos.Submit(cluster.Value{Transfer: t, Never: "prepared"})
		}
	case kind == "2PC-PREPARE" && state == "abort":
		n.sendToOtherCluster("2PC-ABORT", t)
	case kind == "2PC-PREPARE":
		n.sendToOtherCluster("2PC-PREPARED", t)
	case state == "prepared" && kind == "2PC-ABORT":
		n.Paxos.Decide(t.Tx, "abort", nil)
	case state == "prepared":
		n.Paxos.Decide(t.Tx, "commit", share)
	case kind == "2PC-PREPARED":
		n.sendToOtherCluster("2PC-"+strings.ToUpper(state), t)
	default:
		n.sendToOtherCluster("2PC-ACK", t)
	}
}

// retryOpenTransfers resends periodically, because messages may be lost and leaders may change.
func (n *node) retryOpenTransfers() {
	if !n.Paxos.IsServing() {
		return
	}
	for _, v := range n.Paxos.Open() {
		n.attempts[v.Tx]++
		switch {
		case n.Accounts[v.From] == nil:
			n.sendToOtherCluster("2PC-PREPARED", v.Transfer)
		case n.attempts[v.Tx] <= maxPrepareAttempts:
			n.sendToOtherCluster("2PC-PREPARE", v.Transfer)
		default:
			n.Paxos.Decide(v.Tx, "abort", nil)
		}
	}
}
