// Command etcd-kv is a node for Maelstrom's lin-kv workload, replicated with go.etcd.io/raft.
package main

import (
	"flag"
	"log"

	"example.com/go-raft/internal/stdio"
)

// The planted bugs.
const (
	readBeforeApply = "read-before-apply"
	sendBeforeSync  = "send-before-sync"
)

var bug = flag.String("bug", "", "plant a bug: "+readBeforeApply+" or "+sendBeforeSync)

// body has the fields of all incoming messages.
type body struct {
	Type  string `json:"type"`
	MsgID int    `json:"msg_id"`
	// In init.
	NodeIDs []string `json:"node_ids"`
	// From clients.
	arguments
	// From other nodes.
	Raft []byte `json:"raft"`
}

func main() {
	flag.Parse()
	if *bug != "" && *bug != readBeforeApply && *bug != sendBeforeSync {
		log.Fatalf("unknown bug %q. Use %s or %s.", *bug, readBeforeApply, sendBeforeSync)
	}
	var s *server
	stdio.Serve(func(m stdio.Message[body]) {
		reply := func(fields stdio.Fields) {
			fields["in_reply_to"] = m.Body.MsgID
			stdio.Send(m.Dest, m.Src, fields)
		}
		switch {
		case m.Body.Type == "init":
			s = start(m.Dest, m.Body.NodeIDs)
			reply(stdio.Fields{"type": "init_ok"})
		case s == nil: // Another node was initialized first, and will send its message again.
		case m.Body.Raft != nil:
			s.receive(m.Body.Raft)
		default:
			go func() { reply(s.serve(m.Body.Type, m.Body.arguments)) }()
		}
	})
}

// must exits on an error. Touchstone restarts a node that exits after a failed sync.
func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
