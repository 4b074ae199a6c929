// A minimal bank. The first node is the primary and keeps the ledger; the others forward requests to it.
// Each line on standard input is a message, and so is each line on standard output. Log to standard error.
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"maps"
	"os"
	"path/filepath"
	"sync"
)

type fields = map[string]any

type message struct {
	Src  string
	Dest string
	Body struct {
		request
		// In init.
		NodeIDs []string `json:"node_ids"`
		Config  config
		// In forward.
		Client  string
		Request request
	}
}

type config struct {
	Balances         map[string]int
	NegativeBalances bool
}

type request struct {
	Type    string `json:"type"`
	MsgID   int    `json:"msg_id"`
	Tx      string `json:"tx,omitempty"`
	From    string `json:"from,omitempty"`
	To      string `json:"to,omitempty"`
	Amount  int    `json:"amount,omitempty"`
	Account string `json:"account,omitempty"`
}

type bank struct {
	id, primary     string
	allowsOverdraft bool

	mutex    sync.Mutex
	file     *os.File
	balances map[string]int
	results  map[string]string // by tx, so that a repeated request is not applied twice
}

func main() {
	var node *bank
	decoder := json.NewDecoder(os.Stdin)
	for {
		var msg message
		err := decoder.Decode(&msg)
		if err == io.EOF {
			return
		}
		// A field of the wrong type stays empty, and execute then rejects the request.
		if _, isMistyped := err.(*json.UnmarshalTypeError); !isMistyped {
			must(err)
		}
		switch {
		case msg.Body.Type == "init":
			node = &bank{
				id:              msg.Dest,
				primary:         msg.Body.NodeIDs[0],
				allowsOverdraft: msg.Body.Config.NegativeBalances,
				balances:        msg.Body.Config.Balances,
				results:         map[string]string{},
			}
			node.replayLog()
			node.send(msg.Src, fields{"type": "init_ok", "in_reply_to": msg.Body.MsgID})
		case msg.Body.Type == "forward":
			go node.serve(msg.Body.Client, msg.Body.Request)
		case node.id == node.primary:
			go node.serve(msg.Src, msg.Body.request)
		default:
			node.send(node.primary, fields{"type": "forward", "client": msg.Src, "request": msg.Body.request})
		}
	}
}

func (b *bank) replayLog() {
	path := filepath.Join(os.Getenv("TOUCHSTONE_DATA_DIR"), "transfers.jsonl")
	var err error
	b.file, err = os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	must(err)
	saved, err := io.ReadAll(b.file)
	must(err)
	// A crash can cut off the last line, or leave zeros in place of unsynced data.
	saved, _, _ = bytes.Cut(saved, []byte{0})
	saved = saved[:bytes.LastIndexByte(saved, '\n')+1]
	must(b.file.Truncate(int64(len(saved))))
	must(b.file.Sync())
	for line := range bytes.Lines(saved) {
		var transfer request
		must(json.Unmarshal(line, &transfer))
		b.apply(transfer)
	}
	writeLine(fields{"kind": "monotonic", "key": "transfers", "value": len(b.results)})
}

// serve runs in a goroutine of its own for each request.
func (b *bank) serve(client string, req request) {
	reply := b.execute(req)
	reply["in_reply_to"] = req.MsgID
	b.send(client, reply)
}

func (b *bank) execute(req request) fields {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	accounts := map[string][]string{"transfer": {req.From, req.To}, "balance": {req.Account}}
	for _, account := range accounts[req.Type] {
		if _, exists := b.balances[account]; !exists {
			return fields{"type": "error", "code": 20, "text": "no such account"}
		}
	}
	switch req.Type {
	case "transfer":
		if req.Tx == "" || req.Amount <= 0 {
			return fields{"type": "error", "code": 12, "text": "expected a tx and a positive amount"}
		}
		if b.results[req.Tx] == "" {
			// If the sync fails, the node exits before it replies.
			must(json.NewEncoder(b.file).Encode(req))
			must(b.file.Sync())
			b.apply(req)
			writeLine(fields{"kind": "monotonic", "key": "transfers", "value": len(b.results)})
		} else {
			writeLine(fields{"kind": "reached", "name": "repeated transfer"})
		}
		return fields{"type": "transfer_ok", "result": b.results[req.Tx]}
	case "balance":
		return fields{"type": "balance_ok", "balance": b.balances[req.Account]}
	case "read":
		return fields{"type": "read_ok", "balances": maps.Clone(b.balances)}
	default:
		return fields{"type": "error", "code": 10, "text": "not supported"}
	}
}

func (b *bank) apply(transfer request) {
	b.results[transfer.Tx] = "refused"
	if b.allowsOverdraft || b.balances[transfer.From] >= transfer.Amount {
		b.balances[transfer.From] -= transfer.Amount
		b.balances[transfer.To] += transfer.Amount
		b.results[transfer.Tx] = "applied"
	}
	// Invariants, which Touchstone checks across all nodes and restarts.
	key := fmt.Sprint("transfer/", len(b.results))
	writeLine(fields{"kind": "agree", "key": key, "value": []string{transfer.Tx, b.results[transfer.Tx]}})
	writeLine(fields{"kind": "assert", "name": "no overdraft", "ok": b.allowsOverdraft || b.balances[transfer.From] >= 0, "account": transfer.From})
}

func (b *bank) send(dest string, body fields) {
	writeLine(fields{"src": b.id, "dest": dest, "body": body})
}

// writeLine needs no lock: the encoder writes a line in one call, and os.File serializes writes.
func writeLine(line fields) {
	must(json.NewEncoder(os.Stdout).Encode(line))
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
