// An example node for shard-bank. It implements specs/README.md, specs/shard-bank/ and specs/paxos-bank/.
package main

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strings"

	"example.com/node/internal/cluster"
	"example.com/node/internal/stdio"
)

type fields = stdio.Fields

// A request is a read, a transfer within the cluster, or a step of two-phase commit.
type request struct {
	cluster.Transfer
	Type, Account, Read string
	MsgID               int `json:"msg_id"`

	src             string
	ballotOnArrival cluster.Ballot
	isStale         bool // it was already pending at the last timer tick
}

func (r *request) isDecision() bool {
	return r.Type == "2PC-COMMIT" || r.Type == "2PC-ABORT"
}

func (r *request) isNew() bool {
	return r.Type == "transfer" || r.Type == "2PC-PREPARE"
}

type node struct {
	cluster.Replica
	pending        []*request
	openAtLastTick cluster.Values
}

func main() {
	n := &node{}
	n.Run(cluster.Hooks{
		OnMessage:    n.onMessage,
		AfterMessage: func() { n.pending = slices.DeleteFunc(n.pending, n.tryServe) },
		OnInit:       func() { n.Every(n.Timeout+rand.N(n.Timeout), n.retryPending) },
	})
}

// onMessage queues a request. A contact server that receives one tries to become the leader.
func (n *node) onMessage(src string, body json.RawMessage) error {
	req := &request{src: src, ballotOnArrival: n.Paxos.Ballot()}
	err := json.Unmarshal(body, req)
	switch {
	case req.Type == "2PC-ASK":
		n.onAsk(req)
	case req.Type != "balance" && !req.isNew() && !req.isDecision():
		n.reply(req, stdio.Failure(10, "unknown message type: "+req.Type))
	case err != nil || !n.isValid(req):
		n.reply(req, stdio.Failure(12, "expected valid accounts (one in this cluster), a positive amount and a tx"))
	case req.Read == "copy":
		n.reply(req, n.ReadBalance(req.Account))
	default:
		n.pending = append(n.pending, req)
		if !n.Paxos.IsLeaderOrCandidate() {
			n.Paxos.Campaign()
		}
	}
	return nil
}

func (n *node) isValid(req *request) bool {
	if req.Type == "balance" {
		return n.Accounts[req.Account] != nil && (req.Read == "latest" || req.Read == "copy")
	}
	localAccounts := 1 // The client coordinates a transfer between clusters.
	if req.Type == "transfer" {
		localAccounts = 2
	}
	return n.IsValid(req.Transfer) && len(n.LocalAccounts(req.Transfer)) == localAccounts
}

// tryServe replies to a request if it has a result. Otherwise the leader proposes its next step.
func (n *node) tryServe(req *request) (isDone bool) {
	if req.Type == "balance" {
		if n.Paxos.IsServing() {
			n.read(req)
		}
		return n.Paxos.IsServing()
	}
	if n.Paxos.IsServing() && n.responseTo(req) == nil {
		n.proposeStep(req)
	}
	response := n.responseTo(req)
	// A decision passed on by another cluster needs no reply.
	if response != nil && !slices.Contains(n.NodeIDs, req.src) {
		n.reply(req, response)
	}
	return response != nil
}

func (n *node) read(req *request) {
	replyWithLatest := func() {
		if n.Paxos.Open().HaveLocked(req.Account) {
			n.reply(req, stdio.Failure(30, "the account is locked by a transfer that the other cluster may have committed"))
		} else {
			n.reply(req, n.ReadBalance(req.Account))
		}
	}
	// If a quorum has promised this node's ballot since the request arrived, leadership is already confirmed.
	if req.ballotOnArrival != n.Paxos.Ballot() {
		replyWithLatest()
	} else {
		n.Paxos.ConfirmLeadership(replyWithLatest)
	}
}

// responseTo returns the reply to a request about a transfer, or nil if there is no result yet.
func (n *node) responseTo(req *request) fields {
	outcome := n.Outcomes[req.Tx]
	switch {
	case outcome.State == "" || outcome.State == "prepared" && req.Type != "2PC-PREPARE":
		return nil
	case req.Type == "2PC-"+strings.ToUpper(outcome.State):
		return fields{"type": "2PC-ACK", "tx": req.Tx}
	case req.isDecision():
		return stdio.Failure(22, "the decision was to "+outcome.State)
	case outcome.Overdrawn != nil:
		types := map[string]string{"transfer": "transfer_ok", "2PC-PREPARE": "2PC-REFUSED"}
		return stdio.Merge(fields{"type": types[req.Type], "result": "refused", "tx": req.Tx}, outcome.Overdrawn.Fields())
	case outcome.State == "abort":
		return stdio.Failure(14, "aborted: another transfer had locked an account")
	case req.Type == "transfer":
		return fields{"type": "transfer_ok", "result": "applied", "tx": req.Tx, "legs": outcome.Legs}
	default:
		return fields{"type": "2PC-PREPARED", "tx": req.Tx, "leg": outcome.Legs[0]}
	}
}

// proposeStep is the participant's side of two-phase commit. Each step is chosen in the cluster's log.
func (n *node) proposeStep(req *request) {
	accounts := n.LocalAccounts(req.Transfer)
	inProgress := n.Paxos.InProgress()
	switch {
	case n.Outcomes[req.Tx].State == "prepared" && req.isDecision():
		decision := strings.ToLower(strings.TrimPrefix(req.Type, "2PC-"))
		n.Paxos.Decide(req.Tx, decision, nil)
	case inProgress.Has(req.Tx): // It is already proposed, so wait for the result.
	case !req.isNew() || inProgress.HaveLocked(accounts...):
		// Abort for good: either the transfer was never prepared here, or another transfer has locked an account.
		n.Paxos.Submit(cluster.Value{Transfer: req.Transfer, Never: "prepared"})
	case n.WouldOverdraw(req.Transfer):
		n.Paxos.Submit(cluster.Value{Transfer: req.Transfer, Never: "allowed"}, accounts...)
	default:
		n.Paxos.Submit(cluster.Value{Transfer: req.Transfer, Prepares: len(accounts) == 1}, accounts...)
	}
}

// retryPending resumes unfinished work, because clients crash and other contact servers take over.
func (n *node) retryPending() {
	hasStale := slices.ContainsFunc(n.pending, func(req *request) bool { return req.isStale })
	// Drop old requests, which the client retries elsewhere. Keep decisions: this node may be the only one that has them.
	n.pending = slices.DeleteFunc(n.pending, func(req *request) bool { return req.isStale && !req.isDecision() })
	for _, req := range n.pending {
		req.isStale = true
	}
	open := n.Paxos.Open()
	for _, value := range open {
		if n.Paxos.IsServing() && n.openAtLastTick.Has(value.Tx) {
			for _, dest := range n.OtherCluster(value.Transfer) {
				n.sendAbout(dest, "2PC-ASK", value.Transfer)
			}
		}
	}
	n.openAtLastTick = open
	if hasStale && !n.Paxos.IsServing() {
		n.Paxos.Campaign()
	}
}

func (n *node) onAsk(req *request) {
	outcome := n.Outcomes[req.Tx]
	if outcome.IsDecided() {
		n.sendAbout(req.src, "2PC-"+strings.ToUpper(outcome.State), req.Transfer)
	} else if outcome.State == "" && n.Paxos.IsServing() {
		n.proposeStep(req) // Make sure that it is never prepared here.
	}
}

func (n *node) sendAbout(dest, kind string, transfer cluster.Transfer) {
	n.Send(dest, fields{"type": kind, "tx": transfer.Tx, "from": transfer.From, "to": transfer.To, "amount": transfer.Amount})
}

func (n *node) reply(req *request, body fields) {
	n.Reply(req.src, req.MsgID, body)
}
