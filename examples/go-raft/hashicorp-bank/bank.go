package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"sync"

	"example.com/go-raft/internal/stdio"
	"github.com/hashicorp/raft"
)

// Error codes. All but outcomeUnknown guarantee that the request had no effect.
const (
	notSupported           = 10
	temporarilyUnavailable = 11
	malformedRequest       = 12
	outcomeUnknown         = 13
	noSuchAccount          = 20
)

// A command is a client's request, as stored in the Raft log.
type command struct {
	Type string `json:"type"`
	arguments
}

type arguments struct {
	Tx      string `json:"tx,omitempty"`
	From    string `json:"from,omitempty"`
	To      string `json:"to,omitempty"`
	Amount  int    `json:"amount,omitempty"`
	Account string `json:"account,omitempty"`
}

// bank is the replicated state machine.
type bank struct {
	allowsOverdraft bool

	mutex    sync.Mutex
	balances map[string]int
	outcomes map[string]outcome // by tx, so that a repeated transfer is applied once
}

type outcome struct {
	result   string
	position uint64
}

type config struct {
	Balances         map[string]int
	NegativeBalances bool
}

func newBank(settings config) *bank {
	return &bank{allowsOverdraft: settings.NegativeBalances, balances: settings.Balances, outcomes: map[string]outcome{}}
}

// Apply implements raft.FSM.
func (b *bank) Apply(entry *raft.Log) any {
	var c command
	must(json.Unmarshal(entry.Data, &c))
	return b.execute(c, entry.Index)
}

// The log is never compacted, so there are no snapshots.
func (b *bank) Snapshot() (raft.FSMSnapshot, error) { return nil, errors.ErrUnsupported }
func (b *bank) Restore(io.ReadCloser) error         { return errors.ErrUnsupported }

// execute returns the reply to a command. With its position in the log, Touchstone need not search for an order.
func (b *bank) execute(c command, position uint64) stdio.Fields {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	for _, account := range []string{c.From, c.To, c.Account} {
		if _, exists := b.balances[account]; account != "" && !exists {
			return failure(noSuchAccount, "no such account: "+account)
		}
	}
	switch c.Type {
	case "balance":
		return stdio.Fields{"type": "balance_ok", "balance": b.balances[c.Account], "position": position}
	case "read":
		return stdio.Fields{"type": "read_ok", "balances": maps.Clone(b.balances), "position": position}
	case "transfer":
		if c.Amount <= 0 {
			return failure(malformedRequest, "the amount must be positive")
		}
		if _, isRepeated := b.outcomes[c.Tx]; !isRepeated {
			b.transfer(c, position)
		}
		first := b.outcomes[c.Tx]
		return stdio.Fields{"type": "transfer_ok", "result": first.result, "position": first.position}
	default:
		return failure(notSupported, "unknown request: "+c.Type)
	}
}

func (b *bank) transfer(c command, position uint64) {
	result := "refused"
	if b.allowsOverdraft || b.balances[c.From] >= c.Amount {
		b.balances[c.From] -= c.Amount
		b.balances[c.To] += c.Amount
		result = "applied"
	}
	b.outcomes[c.Tx] = outcome{result, position}
	stdio.Agree(fmt.Sprint("transfer/", len(b.outcomes)), []any{position, c.Tx, result})
}

func failure(code int, text string) stdio.Fields {
	return stdio.Fields{"type": "error", "code": code, "text": text}
}
