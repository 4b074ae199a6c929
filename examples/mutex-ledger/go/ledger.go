package main

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
)

type block struct {
	Height int    `json:"height"`
	Prev   string `json:"prev"`
	Hash   string `json:"hash"`
	From   string `json:"from"`
	To     string `json:"to"`
	Amount int    `json:"amount"`
	Tx     string `json:"tx"`
}

func (b block) fields() fields {
	return fields{"height": b.Height, "prev": b.Prev, "hash": b.Hash,
		"from": b.From, "to": b.To, "amount": b.Amount, "tx": b.Tx}
}

func (b block) computeHash(profile string) string {
	text := b.From + b.To + strconv.Itoa(b.Amount) + b.Prev
	if profile == "netstring" {
		var netstrings strings.Builder
		for _, part := range []string{strconv.Itoa(b.Height), b.Prev, b.From, b.To, strconv.Itoa(b.Amount), b.Tx} {
			fmt.Fprintf(&netstrings, "%d:%s,", len(part), part)
		}
		text = netstrings.String()
	}
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}

type account struct {
	Version int `json:"version"`
	Balance int `json:"balance"`
}

// A leg is the state of one account after a block.
type leg struct {
	Account  string `json:"account"`
	Previous int    `json:"previous"`
	account
}

// A ledger holds the head of the chain and the balance table.
type ledger struct {
	profile string
	height  int
	head    string
	applied map[string]bool // by tx
	early   map[int]block   // blocks that arrived before their predecessors, by height
	table   map[string]account
}

func newLedger(balances map[string]int, profile string) *ledger {
	created := &ledger{
		profile: profile,
		head:    strings.Repeat("0", 64),
		applied: map[string]bool{},
		early:   map[int]block{},
		table:   map[string]account{},
	}
	for name, balance := range balances {
		created.table[name] = account{Balance: balance}
	}
	return created
}

// next builds the block that would extend the chain.
func (l *ledger) next(from, to string, amount int, tx string) block {
	next := block{Height: l.height + 1, Prev: l.head, From: from, To: to, Amount: amount, Tx: tx}
	next.Hash = next.computeHash(l.profile)
	return next
}

// isValidNext reports whether a block at the next height links to the head and has the correct hash.
func (l *ledger) isValidNext(next block) bool {
	return next.Prev == l.head && next.Hash == next.computeHash(l.profile)
}

func (l *ledger) append(next block) []leg {
	l.height = next.Height
	l.head = next.Hash
	l.applied[next.Tx] = true
	return []leg{l.move(next.From, -next.Amount), l.move(next.To, next.Amount)}
}

func (l *ledger) move(name string, change int) leg {
	before := l.table[name]
	l.table[name] = account{Version: before.Version + 1, Balance: before.Balance + change}
	return leg{Account: name, Previous: before.Version, account: l.table[name]}
}
