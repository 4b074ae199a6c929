package main

import (
	"encoding/json"
	"sort"
	"time"
)

// This file handles requests from clients and from the harness.

func (n *node) init(from request, body []byte) error {
	var init struct {
		NodeIDs []string `json:"node_ids"`
		Config  struct {
			Balances    map[string]int `json:"balances"`
			HoldMs      int            `json:"holdMs"`
			HashProfile string         `json:"hashProfile"`
		} `json:"config"`
	}
	if err := json.Unmarshal(body, &init); err != nil {
		return err
	}
	if n.ledger == nil { // init may be delivered more than once
		for _, name := range init.NodeIDs {
			if name != n.id {
				n.peers = append(n.peers, name)
			}
		}
		n.hold = time.Duration(init.Config.HoldMs) * time.Millisecond
		n.ledger = newLedger(init.Config.Balances, init.Config.HashProfile)
	}
	n.reply(from, fields{"type": "init_ok"})
	return nil
}

func (n *node) transfer(from request, body []byte) {
	var incoming transfer
	err := json.Unmarshal(body, &incoming)
	_, exists := n.ledger.table[incoming.To]
	if err != nil || incoming.Tx == "" || incoming.Amount <= 0 || !exists || incoming.To == n.id {
		n.reply(from, failure(12, "expected a tx, a positive integer amount and another account"))
		return
	}
	existing := n.transfers[incoming.Tx]
	switch {
	case existing == nil:
		incoming.requests = []request{from}
		n.transfers[incoming.Tx] = &incoming
		n.waiting = append(n.waiting, &incoming)
	case existing.To != incoming.To || existing.Amount != incoming.Amount:
		n.reply(from, failure(12, incoming.Tx+" is already used by another transfer"))
	case existing.response == nil:
		existing.requests = append(existing.requests, from)
	default:
		n.reply(from, existing.response)
	}
}

func (n *node) dump(from request, body []byte) error {
	var query struct {
		After string `json:"after"`
	}
	if err := json.Unmarshal(body, &query); err != nil {
		return err
	}
	type row struct {
		Account string `json:"account"`
		account
	}
	rows := []row{}
	for name, account := range n.ledger.table {
		if name > query.After {
			rows = append(rows, row{name, account})
		}
	}
	sort.Slice(rows, func(i, j int) bool { return rows[i].Account < rows[j].Account })
	n.reply(from, fields{"type": "dump_ok", "accounts": rows, "more": false})
	return nil
}

func (n *node) outcome(from request, body []byte) error {
	var query struct {
		Tx string `json:"tx"`
	}
	if err := json.Unmarshal(body, &query); err != nil {
		return err
	}
	outcome := "unknown"
	if n.ledger.applied[query.Tx] {
		outcome = "applied"
	} else if existing := n.transfers[query.Tx]; existing != nil && existing.response["result"] == "refused" {
		outcome = "never"
	}
	n.reply(from, fields{"type": "outcome_ok", "tx": query.Tx, "outcome": outcome})
	return nil
}
