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
	var msg struct {
		Type, From, To string
		MsgID          int `json:"msg_id"`
		Question       json.RawMessage
		Answers        int
		Answer         fields
		Command        cluster.Transfer
		Share          *cluster.Leg
	}
	err := json.Unmarshal(body, &msg)
	switch {
	case msg.Type == "transfer" || msg.Type == "balance":
		n.onRequest(src, body, "")
		return nil
	case msg.Type == "FORWARD":
		n.onRequest(msg.From, msg.Question, src)
	case msg.Type == "ANSWER":
		// Ignore a duplicate, and a reply to a request that was forwarded before a restart.
		id := requestID{client: msg.To, MsgID: msg.Answers}
		if n.forwarded[id] {
			delete(n.forwarded, id)
			n.Reply(msg.To, msg.Answers, msg.Answer)
		}
	case strings.HasPrefix(msg.Type, "2PC-"):
		if n.Paxos.IsServing() { // Only the leader acts for its cluster.
			n.onOtherCluster(msg.Type, msg.Command, msg.Share)
		}
	default:
		n.Reply(src, msg.MsgID, stdio.Failure(10, "unknown message type: "+msg.Type))
	}
	return err
}

// onRequest serves a client's request on the leader. A follower forwards it.
func (n *node) onRequest(client string, body json.RawMessage, forwardedBy string) {
	req := request{client: client, forwardedBy: forwardedBy}
	err := json.Unmarshal(body, &req)
	isValid := n.Accounts[req.Account] != nil && slices.Contains(readModes, req.Read)
	if req.Type == "transfer" {
		isValid = n.IsValid(req.Transfer) && n.Accounts[req.From] != nil
	}
	leader := n.Paxos.Ballot().Node
	switch {
	case forwardedBy != "" && req.Type == "transfer" && !n.Paxos.RecordRequest(client, req.MsgID):
		// A duplicate of a FORWARD must not apply a transfer that was rejected.
	case err != nil || !isValid:
		n.respond(req, stdio.Failure(12, "expected valid accounts (the sender in this cluster), a positive amount and a tx"))
	case req.Read == "eventual",
		req.Read == "own-writes" && n.Accounts[req.Account].Version >= req.Since,
		req.Read == "leader" && n.Paxos.IsServing():
		n.respond(req, n.ReadBalance(req.Account))
	case n.Paxos.IsServing() && req.Type == "transfer":
		n.startTransfer(req)
	case n.Paxos.IsServing():
		n.Paxos.ConfirmLeadership(func() { n.readWhenUnlocked(req) })
	case forwardedBy != "" || leader == "" || leader == n.ID:
		n.respond(req, stdio.Failure(11, "no leader is known"))
	default:
		n.forwarded[req.requestID] = true
		n.Send(leader, fields{"type": "FORWARD", "from": client, "question": body})
	}
}

func (n *node) respond(req request, response fields) {
	if req.forwardedBy == "" {
		n.Reply(req.client, req.MsgID, response)
	} else {
		n.Send(req.forwardedBy, fields{"type": "ANSWER", "to": req.client, "answers": req.MsgID, "answer": response})
	}
}

// readWhenUnlocked waits for the lock, because the other cluster may already have acknowledged a prepared transfer.
func (n *node) readWhenUnlocked(req request) {
	if n.Paxos.Open().HaveLocked(req.Account) {
		n.blockedReads = append(n.blockedReads, req)
	} else {
		n.respond(req, n.ReadBalance(req.Account))
	}
}

func (n *node) startTransfer(req request) {
	if n.Outcomes[req.Tx].IsDecided() {
		n.respondWithOutcome(req)
		return
	}
	if n.GroupOf[req.From] != n.GroupOf[req.To] {
		req.Clusters = []string{n.GroupOf[req.From], n.GroupOf[req.To]}
	}
	if !n.submit(req.Transfer) {
		n.respond(req, stdio.Failure(30, "another transfer has locked an account"))
	} else if n.Outcomes[req.Tx].IsDecided() { // in a cluster of one
		n.respondWithOutcome(req)
	} else {
		n.waiting[req.Tx] = append(n.waiting[req.Tx], req)
	}
}

func (n *node) respondWithOutcome(req request) {
	outcome := n.Outcomes[req.Tx]
	switch {
	case outcome.State == "commit":
		n.respond(req, fields{"type": "transfer_ok", "result": "applied", "tx": req.Tx, "legs": outcome.Legs})
	case outcome.Overdrawn != nil:
		n.respond(req, stdio.Merge(fields{"type": "transfer_ok", "result": "refused", "tx": req.Tx}, outcome.Overdrawn.Fields()))
	default:
		n.respond(req, stdio.Failure(14, "aborted: the other cluster did not vote to commit"))
	}
}

// submit proposes a transfer to the cluster. It returns false if another transfer has locked one of its accounts.
func (n *node) submit(transfer cluster.Transfer) bool {
	accounts := n.LocalAccounts(transfer)
	inProgress := n.Paxos.InProgress()
	switch {
	case inProgress.Has(transfer.Tx):
	case inProgress.HaveLocked(accounts...):
		return false
	case n.WouldOverdraw(transfer):
		n.Paxos.Submit(cluster.Value{Transfer: transfer, Never: "allowed"}, accounts...)
	default:
		n.Paxos.Submit(cluster.Value{Transfer: transfer, Prepares: transfer.Clusters != nil}, accounts...)
	}
	return true
}

// The rest is two-phase commit. The sender's cluster coordinates. Each step is chosen in the log before it is announced.

func (n *node) onApplied(value cluster.Value) {
	state := n.Outcomes[value.Tx].State
	if state != "prepared" {
		requests := n.waiting[value.Tx]
		reads := n.blockedReads
		delete(n.waiting, value.Tx)
		n.blockedReads = nil
		for _, req := range requests {
			n.respondWithOutcome(req)
		}
		for _, req := range reads {
			n.readWhenUnlocked(req)
		}
	}
	isCoordinator := n.Accounts[value.From] != nil
	switch {
	case !n.Paxos.IsServing() || value.Clusters == nil || value.Never == "allowed":
	case state == "prepared" && isCoordinator:
		n.sendToOtherCluster("2PC-PREPARE", value.Transfer)
	case state == "prepared":
		n.sendToOtherCluster("2PC-PREPARED", value.Transfer)
	case isCoordinator || value.Never != "":
		n.sendToOtherCluster("2PC-"+strings.ToUpper(state), value.Transfer)
	default:
		n.sendToOtherCluster("2PC-ACK", value.Transfer)
	}
}

func (n *node) sendToOtherCluster(kind string, transfer cluster.Transfer) {
	body := fields{"type": kind, "command": transfer}
	if kind == "2PC-PREPARED" {
		body["share"] = n.Outcomes[transfer.Tx].Legs[0]
	}
	for _, dest := range n.OtherCluster(transfer) {
		n.Send(dest, body)
	}
}

func (n *node) onOtherCluster(kind string, transfer cluster.Transfer, share *cluster.Leg) {
	state := n.Outcomes[transfer.Tx].State
	switch {
	case kind == "2PC-ACK": // A participant that missed the decision asks for it.
	case state == "":
		isProposed := kind == "2PC-PREPARE" && n.submit(transfer) || n.Paxos.InProgress().Has(transfer.Tx)
		if !isProposed { // Make sure that it is never prepared.
			n.Paxos.Submit(cluster.Value{Transfer: transfer, Never: "prepared"})
		}
	case kind == "2PC-PREPARE" && state == "abort":
		n.sendToOtherCluster("2PC-ABORT", transfer)
	case kind == "2PC-PREPARE":
		n.sendToOtherCluster("2PC-PREPARED", transfer)
	case state == "prepared" && kind == "2PC-ABORT":
		n.Paxos.Decide(transfer.Tx, "abort", nil)
	case state == "prepared":
		n.Paxos.Decide(transfer.Tx, "commit", share)
	case kind == "2PC-PREPARED":
		n.sendToOtherCluster("2PC-"+strings.ToUpper(state), transfer)
	default:
		n.sendToOtherCluster("2PC-ACK", transfer)
	}
}

// retryOpenTransfers resends periodically, because messages may be lost and leaders may change.
func (n *node) retryOpenTransfers() {
	if !n.Paxos.IsServing() {
		return
	}
	for _, value := range n.Paxos.Open() {
		n.attempts[value.Tx]++
		switch {
		case n.Accounts[value.From] == nil:
			n.sendToOtherCluster("2PC-PREPARED", value.Transfer)
		case n.attempts[value.Tx] <= maxPrepareAttempts:
			n.sendToOtherCluster("2PC-PREPARE", value.Transfer)
		default:
			n.Paxos.Decide(value.Tx, "abort", nil)
		}
	}
}
