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
		Config  struct{ Balances map[string]int }
		// In forward.
		Client  string
		Request request
	}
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
	id, primary string

	mutex    sync.Mutex
	file     *os.File
	balances map[string]int
	results  map[string]string // by tx, so that a repeated request is not applied twice
}

func main() {
	var b *bank
	for decoder := json.NewDecoder(os.Stdin); ; {
		var m message
		err := decoder.Decode(&m)
		if err == io.EOF {
			return
		}
		// A field of the wrong type stays empty, and execute then rejects the request.
		if _, isMistyped := err.(*json.UnmarshalTypeError); !isMistyped {
			must(err)
		}
		switch {
		case m.Body.Type == "init":
			b = &bank{id: m.Dest, primary: m.Body.NodeIDs[0], balances: m.Body.Config.Balances, results: map[string]string{}}
			b.replayLog()
			b.send(m.Src, fields{"type": "init_ok", "in_reply_to": m.Body.MsgID})
		case m.Body.Type == "forward":
			go b.serve(m.Body.Client, m.Body.Request)
		case b.id == b.primary:
			go b.serve(m.Src, m.Body.request)
		default:
			b.send(b.primary, fields{"type": "forward", "client": m.Src, "request": m.Body.request})
		}
	}
}

func (b *bank) replayLog() {
	var err error
	b.file, err = os.OpenFile(filepath.Join(os.Getenv("TOUCHSTONE_DATA_DIR"), "transfers.jsonl"), os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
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
func (b *bank) serve(client string, r request) {
	reply := b.execute(r)
	reply["in_reply_to"] = r.MsgID
	b.send(client, reply)
}

func (b *bank) execute(r request) fields {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	accounts := map[string][]string{"transfer": {r.From, r.To}, "balance": {r.Account}}
	for _, account := range accounts[r.Type] {
		if _, exists := b.balances[account]; !exists {
			return fields{"type": "error", "code": 20, "text": "no such account"}
		}
	}
	switch r.Type {
	case "transfer":
		if r.Tx == "" || r.Amount <= 0 {
			return fields{"type": "error", "code": 12, "text": "expected a tx and a positive amount"}
		}
		if b.results[r.Tx] == "" {
			// If the sync fails, the node exits before it replies.
			must(json.NewEncoder(b.file).Encode(r))
			must(b.file.Sync())
			b.apply(r)
			writeLine(fields{"kind": "monotonic", "key": "transfers", "value": len(b.results)})
		} else {
			writeLine(fields{"kind": "reached", "name": "repeated transfer"})
		}
		return fields{"type": "transfer_ok", "result": b.results[r.Tx]}
	case "balance":
		return fields{"type": "balance_ok", "balance": b.balances[r.Account]}
	case "read":
		return fields{"type": "read_ok", "balances": maps.Clone(b.balances)}
	default:
		return fields{"type": "error", "code": 10, "text": "not supported"}
	}
}

func (b *bank) apply(t request) {
	b.results[t.Tx] = "refused"
	if b.balances[t.From] >= t.Amount {
		b.balances[t.From] -= t.Amount
		b.balances[t.To] += t.Amount
		b.results[t.Tx] = "applied"
	}
	// Invariants, which Touchstone checks across all nodes and restarts.
	writeLine(fields{"kind": "agree", "key": fmt.Sprint("transfer/", len(b.results)), "value": []string{t.Tx, b.results[t.Tx]}})
	writeLine(fields{"kind": "assert", "name": "no overdraft", "ok": b.balances[t.From] >= 0, "account": t.From})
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
