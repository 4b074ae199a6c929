package cluster

import (
	"encoding/json"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"example.com/node/internal/stdio"
)

// maxBatch is the number of instances in one message, which is limited to 1 MiB.
const maxBatch = 1000

var paxosMessages = []string{"PREPARE", "ACK", "NACK", "NEW-VIEW", "ACCEPT", "ACCEPTED", "COMMIT", "CATCH-UP",
	"HEARTBEAT", "HEARTBEAT_OK", "CHECKPOINT"}

// Paxos is Multi-Paxos: the nodes of a cluster agree on a log and execute it.
type Paxos struct {
	link       *stdio.Link
	members    []string
	timeout    time.Duration
	persist    func(record)
	apply      func(Value)
	isExecuted func(tx string) bool

	// The acceptor's state.
	promised Ballot
	accepted map[instance]proposal
	lastSlot int
	chosen   map[instance]bool

	// The state of execution.
	executed  int
	open      map[int]Value  // prepared transfers without a decision, by slot
	changedBy map[string]int // the last slot to change each account

	// The state of a candidate or leader. It belongs to the promised ballot; promising a higher one ends either role.
	acks     map[string][]proposal // nil unless this node is a candidate
	isLeader bool
	viewEnd  int
	votes    map[instance]map[string]bool
	round    int
	rounds   map[int]heartbeatRound
	deadline time.Time

	lastRequests map[string]int // the highest forwarded msg_id, by client
}

type heartbeatRound struct {
	followers map[string]bool
	action    func()
}

// start replays the log, and starts the timer.
func (p *Paxos) start(heartbeat time.Duration) {
	p.accepted = map[instance]proposal{}
	p.chosen = map[instance]bool{}
	p.open = map[int]Value{}
	p.changedBy = map[string]int{}
	p.lastRequests = map[string]int{}
	recovered, write := openLog()
	p.persist = func(record) {}
	for _, change := range recovered {
		p.promise(change.Promise)
		p.accept(change.Accept)
		p.choose(change.Choose)
		p.RecordRequest(change.Client, change.MsgID)
	}
	p.persist = write
	p.resetDeadline()
	p.link.Every(heartbeat, p.tick)
}

// RecordRequest logs a forwarded request. It returns false if this node has seen it, or a later one of its client.
func (p *Paxos) RecordRequest(client string, msgID int) bool {
	if last, isKnown := p.lastRequests[client]; isKnown && msgID <= last {
		return false
	}
	p.lastRequests[client] = msgID
	p.persist(record{Client: client, MsgID: msgID})
	return true
}

func (p *Paxos) handle(src string, body []byte) {
	var msg struct {
		Type                      string
		Ballot                    Ballot
		Progress                  progress
		Round                     int
		Entries, Accepted, Chosen []proposal
		Committed                 []instance
	}
	must(json.Unmarshal(body, &msg))
	claimsLeadership := slices.Contains([]string{"PREPARE", "NEW-VIEW", "ACCEPT", "HEARTBEAT"}, msg.Type)
	if claimsLeadership && msg.Ballot.isBelow(p.promised) {
		p.send(src, fields{"type": "NACK", "ballot": p.promised})
		return
	}
	isCurrent := msg.Ballot == p.promised
	switch msg.Type {
	case "NACK":
		p.promise(msg.Ballot)
	case "PREPARE":
		if msg.Progress.Executed+maxBatch < p.executed { // too far behind for one ACK
			p.catchUp(src, msg.Progress)
			return
		}
		p.follow(src, msg.Ballot)
		p.send(src, fields{"type": "ACK", "ballot": msg.Ballot, "accepted": p.acceptedAfter(msg.Progress)})
	case "ACK":
		if isCurrent && p.acks != nil {
			p.acks[src] = msg.Accepted
			if p.isQuorum(len(p.acks)) {
				p.becomeLeader()
			}
		}
	case "NEW-VIEW", "ACCEPT":
		p.onAccept(src, msg.Ballot, msg.Entries)
	case "ACCEPTED":
		if isCurrent && p.isLeader {
			p.onAccepted(src, msg.Accepted)
		}
	case "COMMIT":
		// A value accepted here in this ballot or a later one is the chosen value. One from an earlier ballot may differ.
		mayDiffer := func(committed instance) bool { return p.accepted[committed].Ballot.isBelow(msg.Ballot) }
		p.choose(slices.DeleteFunc(msg.Committed, mayDiffer))
	case "CATCH-UP":
		p.accept(msg.Chosen)
		p.choose(instancesOf(msg.Chosen))
	case "HEARTBEAT":
		p.follow(src, msg.Ballot)
		p.send(src, fields{"type": "HEARTBEAT_OK", "ballot": msg.Ballot, "round": msg.Round, "progress": p.progress()})
	case "HEARTBEAT_OK":
		if isCurrent && p.isLeader {
			p.catchUp(src, msg.Progress)
			p.onHeartbeatOK(src, msg.Round)
		}
	case "CHECKPOINT": // This example does not install checkpoints.
	}
}

func (p *Paxos) send(dest string, body fields) {
	if dest != p.link.ID {
		p.link.Send(dest, body)
		return
	}
	data, err := json.Marshal(body)
	must(err)
	p.handle(dest, data)
}

func (p *Paxos) broadcast(body fields) {
	for _, member := range p.members {
		p.send(member, body)
	}
}

func (p *Paxos) isQuorum(count int) bool {
	return 2*count > len(p.members)
}

// Campaign starts phase 1, in which a candidate collects promises and learns which values have been accepted.
func (p *Paxos) Campaign() {
	p.promise(Ballot{p.promised.Number + 1, p.link.ID})
	p.resetDeadline()
	p.acks = map[string][]proposal{}
	p.broadcast(fields{"type": "PREPARE", "ballot": p.promised, "progress": p.progress()})
}

func (p *Paxos) follow(leader string, ballot Ballot) {
	p.promise(ballot)
	if leader != p.link.ID { // A leader that hears only itself must time out.
		p.resetDeadline()
	}
}

func (p *Paxos) promise(ballot Ballot) {
	if !p.promised.isBelow(ballot) {
		return
	}
	if p.isLeader {
		p.link.Event(fields{"kind": "resign"})
	}
	p.promised = ballot
	p.acks = nil
	p.isLeader = false
	p.persist(record{Promise: ballot})
}

// becomeLeader proposes again every value that may have been chosen, and fills slots without an entry with no-ops.
func (p *Paxos) becomeLeader() {
	highest := map[instance]proposal{}
	p.viewEnd = p.executed
	for _, ack := range p.acks {
		for _, reported := range ack {
			if highest[reported.instance].Ballot.isBelow(reported.Ballot) {
				highest[reported.instance] = reported
			}
			p.viewEnd = max(p.viewEnd, reported.Number)
		}
	}
	for slot := p.executed + 1; slot <= p.viewEnd; slot++ {
		if _, isReported := highest[entryAt(slot)]; !isReported {
			highest[entryAt(slot)] = proposal{instance: entryAt(slot)}
		}
	}
	p.acks = nil
	p.isLeader = true
	p.votes = map[instance]map[string]bool{}
	p.rounds = map[int]heartbeatRound{}
	p.link.Event(fields{"kind": "lead", "ballot": p.promised})
	p.propose("NEW-VIEW", slices.Collect(maps.Values(highest))...)
}

// propose starts phase 2, in which the acceptors vote. A value accepted by a quorum is chosen.
func (p *Paxos) propose(kind string, proposals ...proposal) {
	entries := []proposal{}
	for _, next := range proposals {
		if p.votes[next.instance] == nil {
			p.votes[next.instance] = map[string]bool{}
		}
		entries = append(entries, proposal{instance: next.instance, Value: next.Value})
	}
	p.broadcast(fields{"type": kind, "ballot": p.promised, "entries": entries})
}

func (p *Paxos) onAccept(src string, ballot Ballot, entries []proposal) {
	p.follow(src, ballot)
	accepted := []fields{}
	for i, entry := range entries {
		entries[i].Ballot = ballot
		accepted = append(accepted, fields{"number": entry.Number, "phase": entry.Phase, "tx": nil})
		if entry.Value != nil {
			accepted[i]["tx"] = entry.Value.Tx
		}
	}
	p.accept(entries)
	if src == p.link.ID { // The leader's own vote is not a message, so report it.
		p.link.Event(fields{"kind": "accepted", "ballot": ballot, "accepted": accepted})
	}
	p.send(src, fields{"type": "ACCEPTED", "ballot": ballot, "accepted": accepted})
}

func (p *Paxos) accept(proposals []proposal) {
	var added []proposal
	for _, next := range proposals {
		if p.accepted[next.instance].Ballot != next.Ballot {
			p.accepted[next.instance] = next
			p.lastSlot = max(p.lastSlot, next.Number)
			added = append(added, next)
		}
	}
	if added != nil {
		p.persist(record{Accept: added})
	}
}

func (p *Paxos) onAccepted(src string, accepted []proposal) {
	var committed []instance
	for _, voted := range instancesOf(accepted) {
		if voters := p.votes[voted]; voters != nil {
			voters[src] = true
			if p.isQuorum(len(voters)) {
				delete(p.votes, voted)
				committed = append(committed, voted)
			}
		}
	}
	if committed != nil {
		p.broadcast(fields{"type": "COMMIT", "ballot": p.promised, "committed": committed})
	}
}

func (p *Paxos) resetDeadline() {
	p.deadline = time.Now().Add(p.timeout + rand.N(p.timeout))
}

func (p *Paxos) tick() {
	if time.Now().After(p.deadline) {
		p.Campaign()
	} else if p.isLeader {
		p.ConfirmLeadership(p.resetDeadline)
		var pending []proposal // A proposal or a vote may have been lost.
		for undecided := range p.votes {
			pending = append(pending, p.accepted[undecided])
		}
		if pending != nil {
			p.propose("ACCEPT", pending...)
		}
	}
}

// ConfirmLeadership runs action once a quorum confirms that it still follows this leader.
func (p *Paxos) ConfirmLeadership(action func()) {
	p.round++
	p.rounds[p.round] = heartbeatRound{map[string]bool{}, action}
	p.broadcast(fields{"type": "HEARTBEAT", "ballot": p.promised, "round": p.round})
}

func (p *Paxos) onHeartbeatOK(src string, round int) {
	if pending, isPending := p.rounds[round]; isPending {
		pending.followers[src] = true
		if p.isQuorum(len(pending.followers)) {
			delete(p.rounds, round)
			pending.action()
		}
	}
}

func (p *Paxos) progress() progress {
	return progress{p.executed, append([]int{}, p.openSlots()...)}
}

// acceptedAfter returns the proposals accepted here that a node with this progress may lack.
func (p *Paxos) acceptedAfter(theirs progress) []proposal {
	var instances []instance
	for _, slot := range theirs.Open {
		instances = append(instances, decisionAt(slot))
	}
	for slot := theirs.Executed + 1; slot <= p.lastSlot; slot++ {
		instances = append(instances, entryAt(slot), decisionAt(slot))
	}
	proposals := []proposal{}
	for _, missing := range instances {
		if accepted, isAccepted := p.accepted[missing]; isAccepted {
			proposals = append(proposals, accepted)
		}
	}
	return proposals
}

func (p *Paxos) catchUp(dest string, theirs progress) {
	missing := slices.DeleteFunc(p.acceptedAfter(theirs), func(next proposal) bool { return !p.chosen[next.instance] })
	if len(missing) > 0 {
		p.send(dest, fields{"type": "CATCH-UP", "chosen": missing[:min(maxBatch, len(missing))]})
	}
}

// Ballot returns the promised ballot, which belongs to the current leader or candidate.
func (p *Paxos) Ballot() Ballot {
	return p.promised
}

func (p *Paxos) IsLeaderOrCandidate() bool {
	return p.isLeader || p.acks != nil
}

// IsServing reports whether this node leads, and has executed everything that earlier leaders may have committed.
func (p *Paxos) IsServing() bool {
	return p.isLeader && p.executed >= p.viewEnd
}

// Submit proposes an entry that changes these accounts. The node must be serving.
func (p *Paxos) Submit(value Value, accounts ...string) {
	value.On = map[string]int{}
	for _, account := range accounts {
		value.On[account] = p.changedBy[account]
	}
	p.propose("ACCEPT", proposal{instance: entryAt(p.lastSlot + 1), Value: &value})
}

// Decide proposes to commit or abort a prepared transfer. The node must be serving.
func (p *Paxos) Decide(tx, decision string, share *Leg) {
	for slot, prepared := range p.open {
		// A leader may propose only one value per instance in a ballot.
		if prepared.Tx == tx && p.votes[decisionAt(slot)] == nil {
			value := Value{Tx: tx, Decision: decision, Share: share}
			p.propose("ACCEPT", proposal{instance: decisionAt(slot), Value: &value})
			return
		}
	}
}

func instancesOf(proposals []proposal) (instances []instance) {
	for _, next := range proposals {
		instances = append(instances, next.instance)
	}
	return instances
}
