package main

import (
	"sync"

	"example.com/go-raft/internal/stdio"
	"example.com/go-raft/internal/wal"
	"github.com/hashicorp/raft"
)

// store implements raft.LogStore and raft.StableStore. It reads from memory, and logs each change before it makes it.
// The usual store, raft-boltdb, maps its file into memory, which the simulator does not support.
type store struct {
	*raft.InmemStore
	mutex sync.Mutex
	wal   *wal.Log[change]
}

// A change stores entries, deletes a range of them, or sets a key to a value or a number.
type change struct {
	Entries []*raft.Log `json:",omitempty"`
	Deleted *[2]uint64  `json:",omitempty"`
	Key     string      `json:",omitempty"`
	Value   []byte      `json:",omitempty"`
	Number  *uint64     `json:",omitempty"`
}

func openStore(path string, memory *raft.InmemStore) *store {
	file, changes, err := wal.Open[change](path)
	must(err)
	s := &store{InmemStore: memory, wal: file}
	for _, c := range changes {
		must(s.apply(c))
	}
	return s
}

func (s *store) StoreLog(entry *raft.Log) error {
	return s.StoreLogs([]*raft.Log{entry})
}

func (s *store) StoreLogs(entries []*raft.Log) error {
	return s.save(change{Entries: entries})
}

func (s *store) DeleteRange(first, last uint64) error {
	return s.save(change{Deleted: &[2]uint64{first, last}})
}

func (s *store) Set(key, value []byte) error {
	return s.save(change{Key: string(key), Value: value})
}

// SetUint64 stores the current term or the term of the last vote. Raft also calls it with the term that it recovered.
func (s *store) SetUint64(key []byte, term uint64) error {
	must(s.save(change{Key: string(key), Number: &term}))
	stdio.Monotonic(string(key), term)
	return nil
}

func (s *store) save(c change) error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	must(s.wal.Append(c))
	// The bug: only entries are synced, so a power failure can undo a term or a vote.
	if *bug != unsyncedVote || c.Key == "" {
		must(s.wal.Sync())
	}
	return s.apply(c)
}

func (s *store) apply(c change) error {
	switch {
	case c.Deleted != nil:
		return s.InmemStore.DeleteRange(c.Deleted[0], c.Deleted[1])
	case c.Number != nil:
		return s.InmemStore.SetUint64([]byte(c.Key), *c.Number)
	case c.Key != "":
		return s.InmemStore.Set([]byte(c.Key), c.Value)
	default:
		return s.InmemStore.StoreLogs(c.Entries)
	}
}
