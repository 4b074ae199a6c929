package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"example.com/go-raft/internal/stdio"
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

const (
	tickInterval      = 200 * time.Millisecond
	requestTimeout    = 3 * time.Second
	readRetryInterval = 500 * time.Millisecond
	// entriesPerSnapshot is small, so that short tests take and install snapshots.
	entriesPerSnapshot = 20
)

type server struct {
	id      string
	nodeIDs []string // the Raft ID of nodeIDs[i] is i+1
	node    raft.Node
	waiters sync.Map // *waiter, by the ID of its command

	// Only run uses these.
	storage       *storage
	table         table
	applied       uint64
	snapshotIndex uint64
	reads         []raft.ReadState // confirmed by a quorum, and waiting for their index to be applied
	isLeader      bool
}

type waiter struct {
	command command
	reply   chan stdio.Fields
}

// A frame carries a Raft message. The other fields let faults target it, and make a timeline readable.
type frame struct {
	Type  string `json:"type"`
	Term  uint64 `json:"term"`
	Index uint64 `json:"index,omitempty"`
	Raft  []byte `json:"raft"`
}

func start(id string, nodeIDs []string) *server {
	var voters []uint64
	for i := range nodeIDs {
		voters = append(voters, uint64(i+1))
	}
	s := &server{id: id, nodeIDs: nodeIDs}
	s.storage = openStorage(filepath.Join(os.Getenv("TOUCHSTONE_DATA_DIR"), "wal"), voters)
	snapshot, err := s.storage.Snapshot()
	must(err)
	s.restore(snapshot)
	s.node = raft.RestartNode(&raft.Config{
		ID:              voters[slices.Index(nodeIDs, id)],
		Storage:         s.storage,
		Applied:         s.applied,
		HeartbeatTick:   1,
		ElectionTick:    5,
		PreVote:         true,
		CheckQuorum:     true,
		MaxSizePerMsg:   64 << 10,
		MaxInflightMsgs: 64,
	})
	go s.run()
	return s
}

// serve returns the reply to a client's request. On a follower, Raft forwards the request to the leader.
func (s *server) serve(kind string, args arguments) stdio.Fields {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	if kind == "read" {
		return s.read(ctx, args)
	}
	reply, err := s.submit(ctx, kind, args)
	switch {
	case err == nil:
		return reply
	case errors.Is(err, raft.ErrProposalDropped):
		return failure(temporarilyUnavailable, err.Error())
	default:
		// A proposal that timed out may still be committed.
		return failure(outcomeUnknown, err.Error())
	}
}

// read tries repeatedly, because Raft drops a read silently, for example while there is no leader.
func (s *server) read(ctx context.Context, args arguments) stdio.Fields {
	for ctx.Err() == nil {
		attempt, cancel := context.WithTimeout(ctx, readRetryInterval)
		reply, err := s.submit(attempt, "read", args)
		cancel()
		if err == nil {
			return reply
		}
	}
	return failure(temporarilyUnavailable, "no quorum confirmed the read")
}

// submit passes a command to Raft, and waits until run has executed it.
func (s *server) submit(ctx context.Context, kind string, args arguments) (reply stdio.Fields, err error) {
	// An ID must never be used twice, not even after a restart or for a retry. A late response to the first use would be
	// taken for a response to the second.
	c := command{fmt.Sprintf("%x", rand.Uint64()), kind, args}
	replies := make(chan stdio.Fields, 1)
	s.waiters.Store(c.ID, &waiter{c, replies})
	defer s.waiters.Delete(c.ID)
	if kind == "read" {
		err = s.node.ReadIndex(ctx, []byte(c.ID))
	} else {
		err = s.node.Propose(ctx, toJSON(c))
	}
	if err != nil {
		return nil, err
	}
	select {
	case reply := <-replies:
		return reply, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// receive passes another node's message to Raft.
func (s *server) receive(data []byte) {
	m := &raftpb.Message{}
	must(proto.Unmarshal(data, m))
	if m.GetType() != raftpb.MsgProp {
		must(s.node.Step(context.Background(), m))
		return
	}
	// Step holds a proposal until there is a leader, and that takes further messages.
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
		defer cancel()
		_ = s.node.Step(ctx, m) // If the proposal is dropped, its sender times out.
	}()
}

func (s *server) run() {
	ticks := time.Tick(tickInterval)
	for {
		select {
		case <-ticks:
			s.node.Tick()
		case ready := <-s.node.Ready():
			s.handleReady(ready)
			s.node.Advance()
		}
	}
}

func (s *server) handleReady(ready raft.Ready) {
	if *bug == sendBeforeSync {
		// The bug: only a leader may send while it writes. A follower acknowledges entries that it can still lose.
		s.send(ready.Messages)
		s.storage.save(ready)
	} else {
		s.storage.save(ready)
		s.send(ready.Messages)
	}
	if ready.SoftState != nil {
		s.noteLeader(*ready.SoftState)
	}
	if !raft.IsEmptySnap(ready.Snapshot) {
		s.restore(ready.Snapshot)
		stdio.Report("reached", stdio.Fields{"name": "snapshot installed"})
	}
	for _, entry := range ready.CommittedEntries {
		s.apply(entry)
	}
	s.reads = slices.DeleteFunc(append(s.reads, ready.ReadStates...), s.tryRead)
	if s.applied-s.snapshotIndex >= entriesPerSnapshot {
		s.storage.compact(s.applied, toJSON(s.table))
		s.snapshotIndex = s.applied
	}
}

func (s *server) send(messages []*raftpb.Message) {
	for _, m := range messages {
		data, err := proto.Marshal(m)
		must(err)
		stdio.Send(s.id, s.nodeIDs[m.GetTo()-1], frame{m.GetType().String(), m.GetTerm(), m.GetIndex(), data})
		if m.GetType() == raftpb.MsgSnap {
			// Raft pauses replication until this report. If the snapshot is lost, the next probe finds that out.
			s.node.ReportSnapshot(m.GetTo(), raft.SnapshotFinish)
		}
	}
}

func (s *server) noteLeader(state raft.SoftState) {
	if state.Lead != raft.None {
		stdio.Agree(fmt.Sprint("leader/", s.storage.state.GetTerm()), s.nodeIDs[state.Lead-1])
	}
	if isLeader := state.RaftState == raft.StateLeader; isLeader != s.isLeader {
		s.isLeader = isLeader
		stdio.ReportRole(isLeader)
	}
}

func (s *server) restore(snapshot *raftpb.Snapshot) {
	s.table = table{}
	must(json.Unmarshal(snapshot.Data, &s.table))
	s.snapshotIndex = snapshot.GetMetadata().GetIndex()
	s.applied = s.snapshotIndex
}

func (s *server) apply(entry *raftpb.Entry) {
	s.applied = entry.GetIndex()
	var c command
	// A new leader appends an empty entry.
	if len(entry.Data) > 0 {
		must(json.Unmarshal(entry.Data, &c))
		reply := s.table.execute(c)
		if w, isWaiting := s.waiters.LoadAndDelete(c.ID); isWaiting {
			w.(*waiter).reply <- reply
		}
	}
	stdio.Agree(fmt.Sprint("entry/", entry.GetIndex()), []any{entry.GetTerm(), c.ID, s.table[string(c.Key)]})
}

// tryRead answers a read, unless the table lacks entries that were committed when the read began.
func (s *server) tryRead(read raft.ReadState) (isDone bool) {
	// The bug: a follower can receive the read index before the entries up to it.
	if s.applied < read.Index && *bug != readBeforeApply {
		return false
	}
	if w, isWaiting := s.waiters.LoadAndDelete(string(read.RequestCtx)); isWaiting {
		w := w.(*waiter)
		w.reply <- s.table.execute(w.command)
	}
	return true
}

func toJSON(value any) []byte {
	data, err := json.Marshal(value)
	must(err)
	return data
}
