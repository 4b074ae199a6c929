package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"example.com/go-raft/internal/stdio"
	"github.com/hashicorp/raft"
)

const callTimeout = 500 * time.Millisecond

var errTimeout = errors.New("no response")

// transport implements raft.Transport with messages on standard input and output, where faults can act on them.
type transport struct {
	id       string
	incoming chan raft.RPC
	pending  sync.Map      // a channel for the response, by call
	ledTerm  atomic.Uint64 // the last term in which this node sent entries
}

// A frame is a request or a response. Each kind has its own type, so that a fault can target it.
type frame struct {
	Type    string `json:"type"`
	Call    uint64 `json:"call,string"`
	Payload any    `json:"payload"`
}

func newTransport(id string) *transport {
	return &transport{id: id, incoming: make(chan raft.RPC)}
}

func (t *transport) call(to raft.ServerAddress, kind string, request, response any) error {
	// A counter would start again after a restart, and match a late response to the previous incarnation.
	id, done := rand.Uint64(), make(chan json.RawMessage, 1)
	t.pending.Store(id, done)
	defer t.pending.Delete(id)
	stdio.Send(t.id, string(to), frame{kind, id, request})
	select {
	case payload := <-done:
		return json.Unmarshal(payload, response)
	case <-time.After(callTimeout):
		return errTimeout
	}
}

// receive does not block.
func (t *transport) receive(from, kind string, call uint64, payload json.RawMessage) {
	var request any
	switch kind {
	case "append", "heartbeat":
		request = &raft.AppendEntriesRequest{}
	case "pre_vote":
		request = &raft.RequestPreVoteRequest{}
	case "vote":
		request = &raft.RequestVoteRequest{}
	default:
		if done, isPending := t.pending.LoadAndDelete(call); isPending {
			done.(chan json.RawMessage) <- payload
		}
		return
	}
	must(json.Unmarshal(payload, request))
	go func() {
		responses := make(chan raft.RPCResponse, 1)
		t.incoming <- raft.RPC{Command: request, RespChan: responses}
		if response := <-responses; response.Error == nil {
			stdio.Send(t.id, from, frame{kind + "_ok", call, response.Response})
		}
	}()
}

func (t *transport) AppendEntries(_ raft.ServerID, to raft.ServerAddress, request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) error {
	if t.ledTerm.Swap(request.Term) != request.Term {
		stdio.Agree(fmt.Sprint("leader/", request.Term), t.id)
	}
	if len(request.Entries) == 0 {
		return t.call(to, "heartbeat", request, response)
	}
	return t.call(to, "append", request, response)
}

func (t *transport) RequestPreVote(_ raft.ServerID, to raft.ServerAddress, request *raft.RequestPreVoteRequest, response *raft.RequestPreVoteResponse) error {
	return t.call(to, "pre_vote", request, response)
}

func (t *transport) RequestVote(_ raft.ServerID, to raft.ServerAddress, request *raft.RequestVoteRequest, response *raft.RequestVoteResponse) error {
	return t.call(to, "vote", request, response)
}

func (t *transport) Consumer() <-chan raft.RPC                               { return t.incoming }
func (t *transport) LocalAddr() raft.ServerAddress                           { return raft.ServerAddress(t.id) }
func (t *transport) EncodePeer(_ raft.ServerID, a raft.ServerAddress) []byte { return []byte(a) }
func (t *transport) DecodePeer(peer []byte) raft.ServerAddress               { return raft.ServerAddress(peer) }

// This node uses no fast path for heartbeats, pipelining, snapshots or leadership transfers.

func (t *transport) SetHeartbeatHandler(func(raft.RPC)) {}

func (t *transport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

func (t *transport) InstallSnapshot(raft.ServerID, raft.ServerAddress, *raft.InstallSnapshotRequest, *raft.InstallSnapshotResponse, io.Reader) error {
	return errors.ErrUnsupported
}

func (t *transport) TimeoutNow(raft.ServerID, raft.ServerAddress, *raft.TimeoutNowRequest, *raft.TimeoutNowResponse) error {
	return errors.ErrUnsupported
}
