package cluster

import (
	"maps"
	"slices"
)

// This file executes the log. Chosen entries run in slot order, and chosen decisions run immediately.

func (p *Paxos) choose(instances []instance) {
	added := slices.DeleteFunc(instances, func(candidate instance) bool { return p.chosen[candidate] })
	if len(added) == 0 {
		return
	}
	for _, candidate := range added {
		p.chosen[candidate] = true
	}
	p.persist(record{Choose: added})
	for {
		next, isReady := p.nextInstance()
		if !isReady {
			return
		}
		p.execute(p.accepted[next])
	}
}

func (p *Paxos) nextInstance() (next instance, isReady bool) {
	for _, slot := range p.openSlots() {
		if p.chosen[decisionAt(slot)] {
			return decisionAt(slot), true
		}
	}
	next = entryAt(p.executed + 1)
	if value := p.accepted[next].Value; value != nil {
		// An entry that depends on an undecided slot waits for that decision.
		for _, slot := range value.On {
			if _, isOpen := p.open[slot]; isOpen {
				return next, false
			}
		}
	}
	return next, p.chosen[next]
}

func (p *Paxos) execute(chosen proposal) {
	var value Value
	if chosen.Phase == "decision" {
		value = p.open[chosen.Number]
		value.Decision = chosen.Value.Decision
		value.Share = chosen.Value.Share
		delete(p.open, chosen.Number)
	} else {
		p.executed = chosen.Number
		if chosen.Value == nil || p.isExecuted(chosen.Value.Tx) || p.isOutdated(*chosen.Value) {
			return
		}
		value = *chosen.Value
		for account := range value.On {
			p.changedBy[account] = chosen.Number
		}
		if value.Prepares {
			p.open[chosen.Number] = value
		}
	}
	p.link.Event(fields{"kind": "execute", "number": chosen.Number, "phase": chosen.Phase, "tx": value.Tx})
	p.apply(value)
}

// isOutdated reports whether an account has changed since a deposed leader proposed this entry.
func (p *Paxos) isOutdated(value Value) bool {
	for account, slot := range value.On {
		if p.changedBy[account] != slot {
			return true
		}
	}
	return false
}

func (p *Paxos) openSlots() []int {
	return slices.Sorted(maps.Keys(p.open))
}

// Values is a list of transfers in the log.
type Values []Value

// Open returns the transfers that are prepared but not decided.
func (p *Paxos) Open() (values Values) {
	for _, slot := range p.openSlots() {
		values = append(values, p.open[slot])
	}
	return values
}

// InProgress returns the open transfers, and those that are proposed but not yet executed.
func (p *Paxos) InProgress() Values {
	values := p.Open()
	for slot := p.executed + 1; slot <= p.lastSlot; slot++ {
		if value := p.accepted[entryAt(slot)].Value; value != nil {
			values = append(values, *value)
		}
	}
	return values
}

// Has reports whether one of the transfers has this tx.
func (values Values) Has(tx string) bool {
	return slices.ContainsFunc(values, func(value Value) bool { return value.Tx == tx })
}

// HaveLocked reports whether one of the transfers changes one of the accounts.
func (values Values) HaveLocked(accounts ...string) bool {
	for _, value := range values {
		for _, account := range accounts {
			if _, isChanged := value.On[account]; isChanged {
				return true
			}
		}
	}
	return false
}
