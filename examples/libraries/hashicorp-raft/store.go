package main

import (
	"encoding/json"
	"fmt"
	"io"

	"github.com/hashicorp/raft"
)

// store is the state machine. The library calls it from one goroutine, and a snapshot holds its exported fields.
type store struct {
	Values map[int]int
	Index  uint64 // of the last command

	highestIndex uint64
	restores     int // since the last command
}

func (s *store) Apply(entry *raft.Log) any {
	report(event{"kind": "agree", "key": fmt.Sprint("apply/", entry.Index), "value": string(entry.Data)})
	s.Index, s.restores = entry.Index, 0
	s.reportProgress()

	var command struct {
		Type                 string
		Key, Value, From, To int
	}
	check(json.Unmarshal(entry.Data, &command))
	value, exists := s.Values[command.Key]
	switch {
	case command.Type == "write":
		s.Values[command.Key] = command.Value
	case !exists:
		return reply{"error": 20}
	case command.Type == "read":
		return reply{"value": value}
	case value != command.From:
		return reply{"error": 22}
	default:
		s.Values[command.Key] = command.To
	}
	return reply{}
}

func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	data, err := json.Marshal(s)
	return snapshot(data), err
}

func (s *store) Restore(source io.ReadCloser) error {
	s.Values = nil
	if err := json.NewDecoder(source).Decode(s); err != nil {
		return err
	}
	s.reportProgress()
	// A leader repeats a snapshot whose reply was lost, but a loop of snapshots replicates nothing.
	s.restores++
	report(event{"kind": "assert", "name": "entries follow a snapshot", "ok": s.restores < 20})
	return nil
}

// reportProgress reports the highest index, because a leader may send a snapshot that is older than the follower's state.
func (s *store) reportProgress() {
	s.highestIndex = max(s.highestIndex, s.Index)
	report(event{"kind": "monotonic", "key": "applied", "value": s.highestIndex, "volatile": true, "converges": true})
}

type snapshot []byte

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(s); err != nil {
		return err
	}
	return sink.Close()
}

func (snapshot) Release() {}
