// Package serve does what the node protocol asks of every node: it answers init, and passes each other message to the
// handler of its type.
package serve

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"log"
	"reflect"
	"slices"
	"strings"

	"example.com/node/internal/stdio"
)

// Codes of errors. The node protocol has the others.
const (
	NotSupported           = 10
	TemporarilyUnavailable = 11
	MalformedRequest       = 12
)

// A Body has the fields of a message, without type, msg_id and in_reply_to.
type Body interface{ MessageType() string }

// An Event has the fields of a local event, without kind.
type Event interface{ EventKind() string }

// Error is the reply to a request that the node cannot perform.
type Error struct {
	Code int    `json:"code"`
	Text string `json:"text,omitzero"`
}

func (Error) MessageType() string { return "error" }

// A Message is what a handler gets. InReplyTo is nil unless it is a reply.
type Message[B Body] struct {
	Src       string
	MsgID     int
	InReplyTo *int
	Body      B
}

// A Node has the timers and the ID of its link. For a message or an event without a struct, use Link.Send or Link.Event.
type Node struct {
	*stdio.Link
	// Peers are all other nodes.
	Peers []string

	handlers map[string]func(src string, head header, body []byte) error
}

type header struct {
	Type      string `json:"type"`
	MsgID     int    `json:"msg_id"`
	InReplyTo *int   `json:"in_reply_to"`
}

// Run calls start on the first init, and then the handlers that it has added, until standard input ends.
func Run[Config any](start func(*Node, Config)) {
	err := stdio.Run(func(link *stdio.Link) (stdio.Handler, error) {
		node := &Node{Link: link}
		return func(src string, body jsontext.Value) error {
			var head header
			if err := json.Unmarshal(body, &head); err != nil {
				return err
			}
			if head.Type != "init" {
				node.dispatch(src, head, body)
				return nil
			}
			if node.handlers == nil {
				var init struct {
					NodeIDs []string `json:"node_ids"`
					Config  Config   `json:"config"`
				}
				if err := json.Unmarshal(body, &init); err != nil {
					return err
				}
				node.Peers = slices.DeleteFunc(init.NodeIDs, func(id string) bool { return id == link.ID })
				node.handlers = map[string]func(string, header, []byte) error{}
				start(node, init.Config)
			}
			link.Reply(src, head.MsgID, stdio.Fields{"type": "init_ok"})
			return nil
		}, nil
	})
	if err != nil {
		log.Fatal(err)
	}
}

// Handle adds the handler of one type of message. A request that lacks a field or has a wrong type gets error 12 instead.
func (n *Node) Handle[B Body](handler func(Message[B])) {
	var zero B
	n.handlers[zero.MessageType()] = func(src string, head header, body []byte) error {
		message := Message[B]{Src: src, MsgID: head.MsgID, InReplyTo: head.InReplyTo}
		if err := json.Unmarshal(body, &message.Body); err != nil {
			return err
		}
		if err := requireFields(reflect.TypeFor[B](), body); err != nil {
			return err
		}
		handler(message)
		return nil
	}
}

// Send sends a message to another node, or to this one.
func (n *Node) Send(dest string, body Body) {
	n.Link.Send(dest, toFields(body, "type", body.MessageType()))
}

// Reply answers the request that src sent with this msg_id.
func (n *Node) Reply(src string, msgID int, body Body) {
	n.Link.Reply(src, msgID, toFields(body, "type", body.MessageType()))
}

// Record reports a local event.
func (n *Node) Record(event Event) {
	n.Link.Event(toFields(event, "kind", event.EventKind()))
}

// dispatch never answers a reply, because two nodes could then exchange errors forever.
func (n *Node) dispatch(src string, head header, body []byte) {
	failure := Error{NotSupported, "no handler for messages of type " + head.Type}
	if handler, ok := n.handlers[head.Type]; ok {
		err := handler(src, head, body)
		if err == nil {
			return
		}
		failure = Error{MalformedRequest, err.Error()}
		log.Printf("malformed %s from %s: %v", head.Type, src, err)
	}
	if head.InReplyTo == nil {
		n.Reply(src, head.MsgID, failure)
	}
}

// requireFields finds a field without omitzero that is absent or wrongly null. Decoding would leave its zero value.
func requireFields(target reflect.Type, object []byte) error {
	var given map[string]jsontext.Value
	if target.Kind() != reflect.Struct || json.Unmarshal(object, &given) != nil {
		return nil
	}
	for field := range target.Fields() {
		name, options, _ := strings.Cut(field.Tag.Get("json"), ",")
		if name == "" || name == "-" || strings.Contains(options, "omit") {
			continue
		}
		value, ok := given[name]
		isNullable := field.Type.Kind() == reflect.Pointer || field.Type.Kind() == reflect.Interface
		if !ok || (value.Kind() == 'n' && !isNullable) {
			return fmt.Errorf("%s is missing", name)
		}
		if err := requireFields(field.Type, value); err != nil {
			return err
		}
	}
	return nil
}

// toFields keeps each value as JSON, so that no integer passes through a float.
func toFields(value any, key, name string) stdio.Fields {
	var members map[string]jsontext.Value
	text, err := json.Marshal(value, json.Deterministic(true))
	if err == nil {
		err = json.Unmarshal(text, &members)
	}
	if err != nil {
		log.Fatalf("cannot encode %s: %v", name, err)
	}
	fields := stdio.Fields{}
	for member, encoded := range members {
		fields[member] = encoded
	}
	fields[key] = name
	return fields
}
