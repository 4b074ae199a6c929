package main

import (
	"sync"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
)

const gossipInterval = 100 * time.Millisecond

// broadcaster ignores the suggested topology and uses a star, in which every value needs at most two hops.
// It sends each neighbor the values that it has not acknowledged yet, in batches.
type broadcaster struct {
	node     *maelstrom.Node
	mutex    sync.Mutex
	messages []int
	known    map[int]bool
	// For each neighbor: how many of the messages it has acknowledged.
	acknowledged map[string]int
}

func serveBroadcast(node *maelstrom.Node) {
	b := &broadcaster{node: node, messages: []int{}, known: map[int]bool{}, acknowledged: map[string]int{}}
	node.Handle("init", func(maelstrom.Message) error {
		go b.gossipForever()
		return nil
	})
	handle(node, "topology", func(struct{}) (body, error) { return body{}, nil })
	handle(node, "broadcast", func(request struct{ Message int }) (body, error) {
		b.add(request.Message)
		return body{}, nil
	})
	handle(node, "gossip", func(request struct{ Messages []int }) (body, error) {
		b.add(request.Messages...)
		return body{}, nil
	})
	handle(node, "read", func(struct{}) (body, error) {
		b.mutex.Lock()
		defer b.mutex.Unlock()
		return body{"messages": b.messages}, nil
	})
}

func (b *broadcaster) add(messages ...int) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	for _, message := range messages {
		if !b.known[message] {
			b.known[message] = true
			b.messages = append(b.messages, message)
		}
	}
}

func (b *broadcaster) gossipForever() {
	nodes := b.node.NodeIDs()
	neighbors := nodes[:1]
	if b.node.ID() == nodes[0] {
		neighbors = nodes[1:]
	}
	for range time.Tick(gossipInterval) {
		for _, neighbor := range neighbors {
			b.gossipTo(neighbor)
		}
	}
}

func (b *broadcaster) gossipTo(neighbor string) {
	b.mutex.Lock()
	batch := b.messages[b.acknowledged[neighbor]:]
	end := len(b.messages)
	b.mutex.Unlock()
	if len(batch) == 0 {
		return
	}
	// A batch that is lost is part of the next one.
	_ = b.node.RPC(neighbor, body{"type": "gossip", "messages": batch}, func(maelstrom.Message) error {
		b.mutex.Lock()
		defer b.mutex.Unlock()
		b.acknowledged[neighbor] = max(b.acknowledged[neighbor], end)
		return nil
	})
}
