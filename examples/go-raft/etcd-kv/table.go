package main

import (
	"bytes"
	"encoding/json"

	"example.com/go-raft/internal/stdio"
)

// Error codes. All but outcomeUnknown guarantee that the request had no effect.
const (
	notSupported           = 10
	temporarilyUnavailable = 11
	outcomeUnknown         = 13
	noSuchKey              = 20
	preconditionFailed     = 22
)

// A command is a client's request. Its ID leads the result back to the goroutine that waits for it.
type command struct {
	ID   string `json:"id"`
	Type string `json:"type"`
	arguments
}

type arguments struct {
	Key   json.RawMessage `json:"key,omitempty"`
	Value json.RawMessage `json:"value,omitempty"`
	From  json.RawMessage `json:"from,omitempty"`
	To    json.RawMessage `json:"to,omitempty"`
}

// table is the replicated state machine. Keys and values are JSON.
type table map[string]json.RawMessage

// execute returns the reply to a command.
func (t table) execute(c command) stdio.Fields {
	value, exists := t[string(c.Key)]
	switch {
	case c.Type == "write":
		t[string(c.Key)] = c.Value
		return stdio.Fields{"type": "write_ok"}
	case c.Type != "read" && c.Type != "cas":
		return failure(notSupported, "unknown request: "+c.Type)
	case !exists:
		return failure(noSuchKey, "no such key")
	case c.Type == "read":
		return stdio.Fields{"type": "read_ok", "value": value}
	case !bytes.Equal(value, c.From):
		return failure(preconditionFailed, "the value is "+string(value))
	default:
		t[string(c.Key)] = c.To
		return stdio.Fields{"type": "cas_ok"}
	}
}

func failure(code int, text string) stdio.Fields {
	return stdio.Fields{"type": "error", "code": code, "text": text}
}
