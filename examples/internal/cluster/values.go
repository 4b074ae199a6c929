package cluster

import "encoding/json"

// A Ballot is written as [number, node].
type Ballot struct {
	Number int
	Node   string
}

func (b Ballot) MarshalJSON() ([]byte, error) {
	return json.Marshal([]any{b.Number, b.Node})
}

func (b *Ballot) UnmarshalJSON(data []byte) error {
	return json.Unmarshal(data, &[]any{&b.Number, &b.Node})
}

func (b Ballot) isBelow(other Ballot) bool {
	return b.Number < other.Number || b.Number == other.Number && b.Node < other.Node
}

// An instance of Paxos is a slot and a phase. The entry phase holds a transfer. If the entry only prepares the
// transfer, the decision phase of the same slot holds its commit or abort.
type instance struct {
	Number int    `json:"number"`
	Phase  string `json:"phase"`
}

func entryAt(slot int) instance {
	return instance{slot, "entry"}
}

func decisionAt(slot int) instance {
	return instance{slot, "decision"}
}

type proposal struct {
	instance
	Ballot Ballot `json:"ballot,omitzero"`
	Value  *Value `json:"value"` // nil for a no-op
}

// progress is a node's last executed slot, and its slots that are prepared but not decided.
type progress struct {
	Executed int   `json:"executed"`
	Open     []int `json:"open"`
}

// A Transfer is what a client requests.
type Transfer struct {
	Tx     string `json:"tx"`
	From   string `json:"from,omitempty"`
	To     string `json:"to,omitempty"`
	Amount int    `json:"amount,omitempty"`
	// Clusters names the sender's and the receiver's cluster, if they coordinate the transfer themselves.
	Clusters []string `json:"clusters,omitempty"`
}

// A Value is an entry or a decision in the log.
type Value struct {
	Transfer
	// On has the slot that last changed each account. The entry is skipped if one has changed since.
	On       map[string]int `json:"on,omitzero"`
	Prepares bool           `json:"prepares,omitempty"`
	// Never is "allowed" for insufficient funds, and "prepared" for an abort before any prepare.
	Never    string `json:"never,omitempty"`
	Decision string `json:"decision,omitempty"`
	// Share is the other cluster's part of a committed transfer.
	Share *Leg `json:"share,omitempty"`
}

// An Account is the state of one account.
type Account struct {
	Name    string `json:"account"`
	Version int    `json:"version"`
	Balance int    `json:"balance"`
}

// A Leg is the state of an account after a transfer.
type Leg struct {
	Account
	Previous int `json:"previous"`
}

// An Outcome is what the cluster has chosen for a transfer.
type Outcome struct {
	State string // "prepared", "commit", "abort", or empty if nothing is chosen
	Legs  []Leg
	// Overdrawn is the sender's account, if the transfer was refused for insufficient funds.
	Overdrawn *Account
}

// IsDecided reports whether the transfer has committed or aborted.
func (o Outcome) IsDecided() bool {
	return o.State == "commit" || o.State == "abort"
}
