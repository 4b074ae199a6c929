// Command hashicorp-bank is a node for Touchstone's system "bank", replicated with github.com/hashicorp/raft.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"log"
	"os"
	"path/filepath"
	"time"

	"example.com/go-raft/internal/stdio"
	"github.com/hashicorp/raft"
)

// The planted bugs.
const (
	localRead    = "local-read"
	unsyncedVote = "unsynced-vote"
)

var bug = flag.String("bug", "", "plant a bug: "+localRead+" or "+unsyncedVote)

// body has the fields of all incoming messages.
type body struct {
	Type  string `json:"type"`
	MsgID int    `json:"msg_id"`
	// In init.
	NodeIDs []string `json:"node_ids"`
	Config  config   `json:"config"`
	// From clients.
	arguments
	// From other nodes.
	Call    uint64          `json:"call,string"`
	Payload json.RawMessage `json:"payload"`
}

type server struct {
	raft      *raft.Raft
	bank      *bank
	transport *transport
}

func main() {
	flag.Parse()
	if *bug != "" && *bug != localRead && *bug != unsyncedVote {
		log.Fatalf("unknown bug %q. Use %s or %s.", *bug, localRead, unsyncedVote)
	}
	var s *server
	stdio.Serve(func(m stdio.Message[body]) {
		reply := func(fields stdio.Fields) {
			fields["in_reply_to"] = m.Body.MsgID
			stdio.Send(m.Dest, m.Src, fields)
		}
		switch {
		case m.Body.Type == "init":
			s = start(m.Dest, m.Body.NodeIDs, m.Body.Config)
			reply(stdio.Fields{"type": "init_ok"})
		case m.Body.Payload != nil:
			s.transport.receive(m.Src, m.Body.Type, m.Body.Call, m.Body.Payload)
		default:
			go func() { reply(s.serve(command{m.Body.Type, m.Body.arguments})) }()
		}
	})
}

func start(id string, nodeIDs []string, settings config) *server {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(id)
	config.LogLevel = "INFO"
	config.HeartbeatTimeout = 500 * time.Millisecond
	config.ElectionTimeout = 500 * time.Millisecond
	// Followers serve no reads, so an idle leader need not send its commit index often.
	config.CommitTimeout = 500 * time.Millisecond

	roles := make(chan bool, 1)
	config.NotifyCh = roles
	go func() {
		for isLeader := range roles {
			stdio.ReportRole(isLeader)
		}
	}()

	var cluster raft.Configuration
	for _, id := range nodeIDs {
		cluster.Servers = append(cluster.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(id)})
	}
	s := &server{bank: newBank(settings), transport: newTransport(id)}
	// BootstrapCluster makes two writes, and refuses to run again after a crash between them. Its result is always the
	// same, so each incarnation bootstraps in memory, and then replays its log on top.
	memory, snapshots := raft.NewInmemStore(), raft.NewDiscardSnapshotStore()
	must(raft.BootstrapCluster(config, memory, memory, snapshots, s.transport, cluster))
	disk := openStore(filepath.Join(os.Getenv("TOUCHSTONE_DATA_DIR"), "wal"), memory)

	var err error
	s.raft, err = raft.NewRaft(config, s.bank, disk, disk, snapshots, s.transport)
	must(err)
	return s
}

// serve returns the reply to a client's request. Reads go through the log too, which makes them linearizable.
func (s *server) serve(c command) stdio.Fields {
	// The bug: a leader may have been deposed without knowing it, or may not have applied earlier terms' entries yet.
	if *bug == localRead && c.Type != "transfer" && s.raft.State() == raft.Leader {
		return s.bank.execute(c, s.raft.AppliedIndex())
	}
	data, err := json.Marshal(c)
	must(err)
	future := s.raft.Apply(data, time.Second)
	switch err := future.Error(); {
	case err == nil:
		return future.Response().(stdio.Fields)
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrEnqueueTimeout):
		reply := failure(temporarilyUnavailable, err.Error())
		if _, leader := s.raft.LeaderWithID(); leader != "" {
			reply["leader"] = leader
		}
		return reply
	default:
		// After ErrLeadershipLost, the next leader may still commit the entry.
		return failure(outcomeUnknown, err.Error())
	}
}

// must exits on an error. Touchstone restarts a node that exits after a failed sync.
func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
