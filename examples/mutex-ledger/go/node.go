package main

import (
	"encoding/json"
	"time"

	"touchstone"
)

type fields map[string]any

// A transfer is identified by its tx. It is applied once, however many requests name it.
type transfer struct {
	To       string `json:"to"`
	Amount   int    `json:"amount"`
	Tx       string `json:"tx"`
	requests []request
	response fields // nil until the transfer is decided
}

// A request identifies the message that a reply refers to.
type request struct {
	src   string
	msgID int
}

type node struct {
	id     string
	link   *touchstone.Link
	peers  []string
	hold   time.Duration
	ledger *ledger

	msgID, clock int
	lastMsgID    map[string]int // the last msg_id received, by node

	queue     map[string]int // timestamps of pending lock requests, by node
	awaited   map[string]int // msg_id of our REQUEST, by each node that has not replied yet
	requests  int
	current   *transfer // the transfer for which this node has requested the lock
	inside    bool
	waiting   []*transfer
	transfers map[string]*transfer // by tx
}

func newNode(link *touchstone.Link) *node {
	return &node{
		id:        link.ID,
		link:      link,
		lastMsgID: map[string]int{},
		queue:     map[string]int{},
		awaited:   map[string]int{},
		transfers: map[string]*transfer{},
	}
}

// deliver consumes one delivery. An error means that the harness violated the protocol.
func (n *node) deliver(src string, body json.RawMessage) error {
	var head struct {
		Type      string `json:"type"`
		MsgID     int    `json:"msg_id"`
		InReplyTo int    `json:"in_reply_to"`
		Clock     int    `json:"clock"`
		Stamp     int    `json:"stamp"`
	}
	err := json.Unmarshal(body, &head)
	if err != nil {
		return err
	}
	from := request{src, head.MsgID}

	switch head.Type {
	case "REQUEST", "REPLY", "BLOCK", "RELEASE":
		n.tick(max(head.Clock, head.Stamp))
		if head.MsgID <= n.lastMsgID[src] {
			return nil // a duplicate
		}
		n.lastMsgID[src] = head.MsgID
	}
	switch head.Type {
	case "REQUEST":
		n.queue[src] = head.Stamp
		n.reply(from, fields{"type": "REPLY", "clock": n.tick(0)})
	case "REPLY":
		if n.awaited[src] == head.InReplyTo {
			delete(n.awaited, src)
		}
	case "RELEASE":
		delete(n.queue, src)
	case "BLOCK":
		err = n.onBlock(body)
	case "init":
		err = n.init(from, body)
	case "transfer":
		n.transfer(from, body)
	case "balance":
		own := n.ledger.table[n.id]
		n.reply(from, fields{"type": "balance_ok", "result": "read", "account": n.id,
			"version": own.Version, "balance": own.Balance})
	case "dump":
		err = n.dump(from, body)
	case "outcome":
		err = n.outcome(from, body)
	default:
		n.reply(from, failure(10, "unknown message type: "+head.Type))
	}
	n.advance()
	return err
}

func (n *node) tick(received int) int {
	n.clock = max(n.clock, received) + 1
	return n.clock
}

func (n *node) event(kind string, event fields) {
	event["kind"] = kind
	n.link.Event(event)
}

func (n *node) send(dest string, body fields) int {
	n.msgID++
	body["msg_id"] = n.msgID
	n.link.Send(dest, body)
	return n.msgID
}

func (n *node) reply(to request, body fields) {
	body["in_reply_to"] = to.msgID
	n.send(to.src, body)
}

// broadcast sends a protocol message to every other node and returns the msg_ids, by node.
func (n *node) broadcast(kind string, body fields) map[string]int {
	ids := map[string]int{}
	for _, peer := range n.peers {
		body["type"] = kind
		body["clock"] = n.tick(0)
		ids[peer] = n.send(peer, body)
	}
	return ids
}

func failure(code int, text string) fields {
	return fields{"type": "error", "code": code, "text": text}
}
