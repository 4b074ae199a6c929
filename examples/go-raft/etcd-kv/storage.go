package main

import (
	"math"

	"example.com/go-raft/internal/stdio"
	"example.com/go-raft/internal/wal"
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// retainedEntries stay in memory after a snapshot, so that a follower that lags a little needs no snapshot.
const retainedEntries = 5

// storage implements raft.Storage. It reads from memory, and logs each change before it makes it.
type storage struct {
	*raft.MemoryStorage
	wal   *wal.Log[change]
	state *raftpb.HardState
}

// A change is one record of the log, so a crash keeps all of it or nothing.
type change struct {
	Snapshot *raftpb.Snapshot `json:",omitempty"`
	Entries  []*raftpb.Entry  `json:",omitempty"`
	State    *raftpb.HardState
}

func openStorage(path string, voters []uint64) *storage {
	file, changes, err := wal.Open[change](path)
	must(err)
	s := &storage{MemoryStorage: raft.NewMemoryStorage(), wal: file}
	// The members never change, so every node starts from the same snapshot of an empty table.
	initial := &raftpb.SnapshotMetadata{Index: new(uint64(1)), Term: new(uint64(1)), ConfState: &raftpb.ConfState{Voters: voters}}
	s.apply(change{
		Snapshot: &raftpb.Snapshot{Metadata: initial, Data: []byte("{}")},
		State:    &raftpb.HardState{Term: initial.Term, Commit: initial.Index},
	})
	for _, c := range changes {
		s.apply(c)
	}
	s.reportState()
	return s
}

// save makes the snapshot, entries and state of a Ready durable.
func (s *storage) save(ready raft.Ready) {
	c := change{Entries: ready.Entries, State: s.state}
	if !raft.IsEmptyHardState(ready.HardState) {
		c.State = ready.HardState
	}
	if !raft.IsEmptySnap(ready.Snapshot) {
		c.Snapshot = ready.Snapshot
	}
	isNewState := !proto.Equal(c.State, s.state)
	if !isNewState && c.Snapshot == nil && len(c.Entries) == 0 {
		return
	}
	must(s.wal.Append(c))
	must(s.wal.Sync())
	s.apply(c)
	if isNewState {
		s.reportState()
	}
}

// compact replaces the entries up to index with a snapshot of the table.
func (s *storage) compact(index uint64, data []byte) {
	snapshot, err := s.CreateSnapshot(index, nil, data)
	must(err)
	c := change{Snapshot: snapshot, State: s.state}
	if last, _ := s.LastIndex(); last > index {
		c.Entries, err = s.Entries(index+1, last+1, math.MaxUint64)
		must(err)
	}
	must(s.wal.Replace(c))
	must(s.Compact(index - retainedEntries))
}

func (s *storage) apply(c change) {
	if c.Snapshot != nil {
		must(s.ApplySnapshot(c.Snapshot))
	}
	must(s.Append(c.Entries))
	must(s.SetHardState(c.State))
	s.state = c.State
}

func (s *storage) reportState() {
	stdio.Monotonic("term and commit index", []uint64{s.state.GetTerm(), s.state.GetCommit()})
}
