package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"sync"
	"time"

	bolt "go.etcd.io/bbolt"
)

type message struct {
	Src  string
	Body struct {
		Type         string
		ID           int      `json:"msg_id"`
		Nodes        []string `json:"node_ids"`
		Delta, Value uint64
	}
}

var (
	self          = os.Getenv("TOUCHSTONE_NODE")
	state, output sync.Mutex
	sums          = map[string]uint64{}
	db            *bolt.DB
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func send(to string, body map[string]any) {
	output.Lock()
	defer output.Unlock()
	check(json.NewEncoder(os.Stdout).Encode(map[string]any{"src": self, "dest": to, "body": body}))
}

// merge raises a node's sum to at least value, and returns that sum and the total.
func merge(node string, value uint64) (sum, total uint64) {
	state.Lock()
	defer state.Unlock()
	sums[node] = max(sums[node], value)
	for _, one := range sums {
		total += one
	}
	return sums[node], total
}

func add(delta uint64) {
	var sum uint64
	check(db.Update(func(tx *bolt.Tx) error {
		bucket, err := tx.CreateBucketIfNotExists([]byte("sum"))
		check(err)
		sum = bucket.Sequence() + delta
		return bucket.SetSequence(sum)
	}))
	merge(self, sum)
}

func gossip(nodes []string) {
	for range time.Tick(500 * time.Millisecond) {
		sum, _ := merge(self, 0)
		for _, peer := range nodes {
			if peer != self {
				send(peer, map[string]any{"type": "sum", "value": sum})
			}
		}
	}
}

func handle(m message) {
	reply := map[string]any{"type": m.Body.Type + "_ok", "in_reply_to": m.Body.ID}
	switch m.Body.Type {
	case "init":
		go gossip(m.Body.Nodes)
	case "add":
		add(m.Body.Delta)
	case "read":
		_, reply["value"] = merge(self, 0)
	default:
		merge(m.Src, m.Body.Value)
		return
	}
	send(m.Src, reply)
}

func main() {
	var err error
	db, err = bolt.Open(filepath.Join(os.Getenv("TOUCHSTONE_DATA_DIR"), "counter.db"), 0o600, nil)
	check(err)
	add(0)
	for input := json.NewDecoder(os.Stdin); input.More(); {
		var m message
		check(input.Decode(&m))
		go handle(m)
	}
}
