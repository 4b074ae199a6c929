package main

import (
	"encoding/json"
	"os"
	"strconv"

	"github.com/nats-io/nats.go"
)

type fields map[string]any

// A link publishes the node's messages and local events, which share one sequence number.
type link struct {
	conn        *nats.Conn
	out, events string
	published   int   // number of the last publication, sent as Ts-Seq
	seen        int   // number of the last delivery consumed, sent as Ts-Seen
	err         error // the first error; nothing is published after it
}

func newLink(conn *nats.Conn) *link {
	return &link{conn: conn, out: os.Getenv("TOUCHSTONE_OUT"), events: os.Getenv("TOUCHSTONE_EVENTS")}
}

func (l *link) publish(subject string, content any) {
	if l.err != nil {
		return
	}
	m := nats.NewMsg(subject)
	if m.Data, l.err = json.Marshal(content); l.err != nil {
		return
	}
	l.published++
	m.Header.Set("Ts-Seq", strconv.Itoa(l.published))
	m.Header.Set("Ts-Seen", strconv.Itoa(l.seen))
	l.err = l.conn.PublishMsg(m)
}

func (l *link) event(kind string, f fields) {
	f["kind"] = kind
	l.publish(l.events, f)
}

func (l *link) send(src, dest string, body fields) {
	l.publish(l.out+"."+dest, fields{"src": src, "dest": dest, "body": body})
}
