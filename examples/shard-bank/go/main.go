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

func (r *request) isDecision() bool { return r.Type == "2PC-COMMIT" || r.Type == "2PC-ABORT" }
func (r *request) isNew() bool      { return r.Type == "transfer" || r.Type == "2PC-PREPARE" }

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
	r := &request{src: src, ballotOnArrival: n.Paxos.Ballot()}
	err := json.Unmarshal(body, r)
	switch {
	case r.Type == "2PC-ASK":
		n.onAsk(r)
	case r.Type != "balance" && !r.isNew() && !r.isDecision():
		n.reply(r, stdio.Failure(10, "unknown message type: "+r.Type))
	case err != nil || !n.isValid(r):
		n.reply(r, stdio.Failure(12, "expected valid accounts (one in this cluster), a positive amount and a tx"))
	case r.Read == "copy":
		n.reply(r, n.ReadBalance(r.Account))
	default:
		n.pending = append(n.pending, r)
		if !n.Paxos.IsLeaderOrCandidate() {
			n.Paxos.Campaign()
		}
	}
	return nil
}

func (n *node) isValid(r *request) bool {
	if r.Type == "balance" {
		return n.Accounts[r.Account] != nil && (r.Read == "latest" || r.Read == "copy")
	}
	localAccounts := 1 // The client coordinates a transfer between clusters.
	if r.Type == "transfer" {
		localAccounts = 2
	}
	return n.IsValid(r.Transfer) && len(n.LocalAccounts(r.Transfer)) == localAccounts
}

// tryServe replies to a request if it has a result. Otherwise the leader proposes its next step.
func (n *node) tryServe(r *request) (isDone bool) {
	if r.Type == "balance" {
		if n.Paxos.IsServing() {
			n.read(r)
		}
		return n.Paxos.IsServing()
	}
	if n.Paxos.IsServing() && n.responseTo(r) == nil {
		n.proposeStep(r)
	}
	response := n.responseTo(r)
	// A decision passed on by another cluster needs no reply.
	if response != nil && !slices.Contains(n.NodeIDs, r.src) {
		n.reply(r, response)
	}
	return response != nil
}

func (n *node) read(r *request) {
	replyWithLatest := func() {
		if n.Paxos.Open().HaveLocked(r.Account) {
			n.reply(r, stdio.Failure(30, "the account is locked by a transfer that the other cluster may have committed"))
		} else {
			n.reply(r, n.ReadBalance(r.Account))
		}
	}
	// If a quorum has promised this node's ballot since the request arrived, leadership is already confirmed.
	if r.ballotOnArrival != n.Paxos.Ballot() {
		replyWithLatest()
	} else {
		n.Paxos.ConfirmLeadership(replyWithLatest)
	}
}

// responseTo returns the reply to a request about a transfer, or nil if there is no result yet.
func (n *node) responseTo(r *request) fields {
	switch outcome := n.Outcomes[r.Tx]; {
	case outcome.State == "" || outcome.State == "prepared" && r.Type != "2PC-PREPARE":
		return nil
	case r.Type == "2PC-"+strings.ToUpper(outcome.State):
		return fields{"type": "2PC-ACK", "tx": r.Tx}
	case r.isDecision():
		return stdio.Failure(22, "the decision was to "+outcome.State)
	case outcome.Overdrawn != nil:
		types := map[string]string{"transfer": "transfer_ok", "2PC-PREPARE": "2PC-REFUSED"}
		return stdio.Merge(fields{"type": types[r.Type], "result": "refused", "tx": r.Tx}, outcome.Overdrawn.Fields())
	case outcome.State == "abort":
		return stdio.Failure(14, "aborted: another transfer had locked an account")
	case r.Type == "transfer":
		return fields{"type": "transfer_ok", "result": "applied", "tx": r.Tx, "legs": outcome.Legs}
	default:
		return fields{"type": "2PC-PREPARED", "tx": r.Tx, "leg": outcome.Legs[0]}
	}
}

// proposeStep is the participant's side of two-phase commit. Each step is chosen in the cluster's log.
func (n *node) proposeStep(r *request) {
	accounts, inProgress := n.LocalAccounts(r.Transfer), n.Paxos.InProgress()
	switch {
	case n.Outcomes[r.Tx].State == "prepared" && r.isDecision():
		n.Paxos.Decide(r.Tx, strings.ToLower(strings.TrimPrefix(r.Type, "2PC-")), nil)
	case inProgress.Has(r.Tx): // It is already proposed, so wait for the result.
	case !r.isNew() || inProgress.HaveLocked(accounts...):
		// Abort for good: either the transfer was never prepared here, or another transfer has locked an account.
		n.Paxos.Submit(cluster.Value{Transfer: r.Transfer, Never: "prepared"})
	case n.WouldOverdraw(r.Transfer):
		n.Paxos.Submit(cluster.Value{Transfer: r.Transfer, Never: "allowed"}, accounts...)
	default:
		n.Paxos.Submit(cluster.Value{Transfer: r.Transfer, Prepares: len(accounts) == 1}, accounts...)
	}
}

// retryPending resumes unfinished work, because clients crash and other contact servers take over.
func (n *node) retryPending() {
	hasStale := slices.ContainsFunc(n.pending, func(r *request) bool { return r.isStale })
	// Drop old requests, which the client retries elsewhere. Keep decisions: this node may be the only one that has them.
	n.pending = slices.DeleteFunc(n.pending, func(r *request) bool { return r.isStale && !r.isDecision() })
	for _, r := range n.pending {
		r.isStale = true
	}
	open := n.Paxos.Open()
	for _, v := range open {
		if n.Paxos.IsServing() && n.openAtLastTick.Has(v.Tx) {
			for _, dest := range n.OtherCluster(v.Transfer) {
				n.sendAbout(dest, "2PC-ASK", v.Transfer)
			}
		}
	}
	n.openAtLastTick = open
	if hasStale && !n.Paxos.IsServing() {
		n.Paxos.Campaign()
	}
}

func (n *node) onAsk(r *request) {
	if state := n.Outcomes[r.Tx].State; state == "commit" || state == "abort" {
		n.sendAbout(r.src, "2PC-"+strings.ToUpper(state), r.Transfer)
	} else if state == "" && n.Paxos.IsServing() {
		n.proposeStep(r) // Make sure that it is never prepared here.
	}
}

func (n *node) sendAbout(dest, kind string, t cluster.Transfer) {
	n.Send(dest, fields{"type": kind, "tx": t.Tx, "from": t.From, "to": t.To, "amount": t.Amount})
}

func (n *node) reply(r *request, body fields) {
	n.Reply(r.src, r.MsgID, body)
}
