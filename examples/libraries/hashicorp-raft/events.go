package main

import (
	"encoding/json"
	"fmt"
	"os"

	"github.com/hashicorp/raft"
)

type event = map[string]any

var events = must(os.OpenFile(os.Getenv("TOUCHSTONE_EVENTS"), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644))

func report(e event) {
	check(json.NewEncoder(events).Encode(e))
}

// reportRoles uses an observer's filter, because that runs in the library's goroutine before the term can change again.
func reportRoles(node *raft.Raft) {
	node.RegisterObserver(raft.NewObserver(nil, false, func(o *raft.Observation) bool {
		switch o.Data {
		case raft.Leader:
			report(event{"kind": "agree", "key": fmt.Sprint("leader/", node.CurrentTerm()), "value": *raftAddress})
			report(event{"kind": "lead"})
		case raft.Follower:
			report(event{"kind": "resign"})
		}
		return false
	}))
}
