// Command hashicorp-kv is a key-value store on github.com/hashicorp/raft, with the library's TCP transport and its Bolt log store.
package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"flag"
	"log"
	"net"
	"os"
	"strings"
	"time"

	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb/v2"
)

var (
	clientAddress = flag.String("client", "", "the address for clients")
	raftAddress   = flag.String("raft", "", "the address for other members, which is also this member's ID")
	firstMembers  = flag.String("members", "", "the Raft addresses of the first configuration")
	isJoining     = flag.Bool("join", false, "start without a configuration, and wait to be added")
)

type request struct {
	Type   string
	Member string // in an operator's request
}

type reply = map[string]any

func main() {
	config := raft.DefaultConfig()
	flag.Uint64Var(&config.SnapshotThreshold, "snapshot-threshold", config.SnapshotThreshold, "entries between snapshots")
	flag.Uint64Var(&config.TrailingLogs, "trailing-logs", config.TrailingLogs, "entries that a snapshot leaves in the log")
	flag.Parse()
	config.LocalID = raft.ServerID(*raftAddress)
	config.LogLevel = "INFO"
	config.SnapshotInterval = 250 * time.Millisecond
	// An idle leader need not send its commit index often, because followers serve no reads.
	config.CommitTimeout = 500 * time.Millisecond

	transport := must(raft.NewTCPTransport(*raftAddress, nil, 3, 10*time.Second, os.Stderr))
	snapshots := must(raft.NewFileSnapshotStore(".", 2, os.Stderr))
	if _, err := os.Stat("raft.db"); errors.Is(err, os.ErrNotExist) {
		createLog(config, snapshots, transport)
	}
	disk := must(boltdb.NewBoltStore("raft.db"))
	node := must(raft.NewRaft(config, &store{Values: map[int]int{}}, disk, disk, snapshots, transport))
	reportRoles(node)

	listener := must(net.Listen("tcp", *clientAddress))
	for {
		connection := must(listener.Accept())
		go func() {
			defer connection.Close()
			for lines := bufio.NewScanner(connection); lines.Scan(); {
				_ = json.NewEncoder(connection).Encode(serve(node, []byte(lines.Text())))
			}
		}()
	}
}

// createLog creates raft.db atomically. BootstrapCluster makes two writes, and refuses to run again after a crash between them.
func createLog(config *raft.Config, snapshots raft.SnapshotStore, transport raft.Transport) {
	check(os.RemoveAll("new.db"))
	disk := must(boltdb.NewBoltStore("new.db"))
	if !*isJoining {
		var first raft.Configuration
		for member := range strings.SplitSeq(*firstMembers, ",") {
			first.Servers = append(first.Servers, raft.Server{ID: raft.ServerID(member), Address: raft.ServerAddress(member)})
		}
		check(raft.BootstrapCluster(config, disk, disk, snapshots, transport, first))
	}
	check(disk.Close())
	check(os.Rename("new.db", "raft.db"))
	check(must(os.Open(".")).Sync())
}

// serve performs the request of a client or an operator. Reads go through the log too, which makes them linearizable.
func serve(node *raft.Raft, line []byte) reply {
	var r request
	check(json.Unmarshal(line, &r))
	id, address := raft.ServerID(r.Member), raft.ServerAddress(r.Member)
	var future raft.Future
	switch {
	case r.Type == "status":
		return reply{"applied": node.AppliedIndex()}
	case r.Type == "snapshot":
		future = node.Snapshot()
	case r.Type == "transfer" && r.Member == *raftAddress:
		future = node.LeadershipTransfer()
	case r.Type == "transfer":
		future = node.LeadershipTransferToServer(id, address)
	case r.Type == "remove":
		future = node.RemoveServer(id, 0, time.Second)
	case r.Type == "add":
		future = node.AddVoter(id, address, 0, time.Second)
	default:
		applied := node.Apply(line, time.Second)
		if applied.Error() == nil {
			return applied.Response().(reply)
		}
		future = applied
	}
	switch err := future.Error(); err {
	case nil:
		return reply{}
	case raft.ErrNotLeader, raft.ErrEnqueueTimeout, raft.ErrLeadershipTransferInProgress:
		return reply{"error": "failed", "text": err.Error()}
	default:
		// After ErrLeadershipLost, the next leader may still commit the entry.
		return reply{"error": "unknown", "text": err.Error()}
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
