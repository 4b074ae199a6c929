// Package stdio exchanges messages as JSON lines on standard input and output. Any goroutine may send and report.
package stdio

import (
	"encoding/json"
	"io"
	"log"
	"os"
)

// Fields is a JSON object.
type Fields = map[string]any

// A Message is the envelope of everything that nodes and clients send.
type Message[Body any] struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body Body   `json:"body"`
}

// Serve calls handle for each incoming message, in order, until standard input ends.
func Serve[Body any](handle func(Message[Body])) {
	decoder := json.NewDecoder(os.Stdin)
	for {
		var message Message[Body]
		if err := decoder.Decode(&message); err == io.EOF {
			return
		} else if err != nil {
			log.Fatalf("cannot read a message: %v", err)
		}
		handle(message)
	}
}

// Send sends a message to a node or a client.
func Send(src, dest string, body any) {
	writeLine(Message[any]{src, dest, body})
}

// Report emits a local event, such as an invariant.
func Report(kind string, fields Fields) {
	fields["kind"] = kind
	writeLine(fields)
}

// Agree states that every node, in every incarnation, has this value for the key.
func Agree(key string, value any) {
	Report("agree", Fields{"key": key, "value": value})
}

// Monotonic states that this node's value for the key never decreases. The value must be durable.
func Monotonic(key string, value any) {
	Report("monotonic", Fields{"key": key, "value": value})
}

// ReportRole reports that this node has become the leader or has ceased to be, so that faults can react to it.
func ReportRole(isLeader bool) {
	if isLeader {
		Report("lead", Fields{})
	} else {
		Report("resign", Fields{})
	}
}

// writeLine needs no lock: the encoder writes a line in one call, and os.File serializes writes.
func writeLine(value any) {
	if err := json.NewEncoder(os.Stdout).Encode(value); err != nil {
		log.Fatalf("cannot write a message: %v", err)
	}
}
