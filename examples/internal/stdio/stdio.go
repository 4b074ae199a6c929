// Package stdio connects a node to Touchstone. Each line on standard input or output is a JSON message or a local
// event, so log only to standard error.
package stdio

import (
	"encoding/json"
	"io"
	"log"
	"maps"
	"os"
	"sync"
	"time"
)

// Fields is a JSON object.
type Fields = map[string]any

// A Handler consumes one message. An error ends the node.
type Handler func(src string, body json.RawMessage) error

// A Link runs handlers and timers under one lock. Other goroutines must take it with Do before they send or report.
type Link struct {
	// ID is this node's name.
	ID string
	// Delivery is the number of the last message read. Each output cites it, which tells Touchstone the causal order.
	Delivery int
	// OutOfOrder is for a node that does not consume messages as they arrive. It must report each with a recv event.
	OutOfOrder bool

	mutex sync.Mutex
	msgID int
}

// Run creates a node with start, and passes each message to its handler until standard input ends.
func Run(start func(*Link) (Handler, error)) error {
	link := &Link{ID: os.Getenv("TOUCHSTONE_NODE")}
	handle, err := start(link)
	if err != nil {
		return err
	}
	decoder := json.NewDecoder(os.Stdin)
	for {
		var message struct {
			ID   int
			Src  string
			Body json.RawMessage
		}
		err = decoder.Decode(&message)
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		link.Do(func() {
			link.Delivery = message.ID
			err = handle(message.Src, message.Body)
		})
		if err != nil {
			return err
		}
	}
}

// Do runs action while no handler or timer runs. They must not call it themselves.
func (l *Link) Do(action func()) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	action()
}

// After runs action once, after the delay.
func (l *Link) After(delay time.Duration, action func()) {
	time.AfterFunc(delay, func() { l.Do(action) })
}

// Every runs action at each interval.
func (l *Link) Every(interval time.Duration, action func()) {
	go func() {
		for range time.Tick(interval) {
			l.Do(action)
		}
	}()
}

// Send sends a message, and numbers it unless it has a msg_id.
func (l *Link) Send(dest string, body Fields) {
	l.msgID++
	l.write(Fields{"src": l.ID, "dest": dest, "body": Merge(Fields{"msg_id": l.msgID}, body)})
}

// Reply answers the request that src sent with this msg_id.
func (l *Link) Reply(src string, msgID int, body Fields) {
	l.Send(src, Merge(body, Fields{"in_reply_to": msgID}))
}

// Event reports a local event, which has a kind: something that Touchstone cannot see in the node's messages.
func (l *Link) Event(event Fields) {
	l.write(event)
}

func (l *Link) write(line Fields) {
	if !l.OutOfOrder {
		line = Merge(line, Fields{"seen": l.Delivery})
	}
	if err := json.NewEncoder(os.Stdout).Encode(line); err != nil {
		log.Fatal(err)
	}
}

// Merge returns a new object with the fields of all its arguments. Later ones take precedence.
func Merge(objects ...Fields) Fields {
	merged := Fields{}
	for _, object := range objects {
		maps.Copy(merged, object)
	}
	return merged
}

// Failure returns the body of an error reply.
func Failure(code int, text string) Fields {
	return Fields{"type": "error", "code": code, "text": text}
}
