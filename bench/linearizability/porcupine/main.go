// Checks one log with Porcupine, against a Go version of a model in ../models.ts.
//
// Usage: porcupine MODEL FILE SECONDS
package main

import (
	"encoding/json"
	"fmt"
	"hash/maphash"
	"log"
	"os"
	"runtime"
	"syscall"
	"time"

	"github.com/anishathalye/porcupine"
)

// A line is one event of a Jepsen log.
type line struct {
	Process int
	Type    string
	F       string
	Key     string
	Value   json.RawMessage
}

// A benchModel also decodes arguments and results. The result of an operation that timed out is nil.
type benchModel struct {
	porcupine.Model
	input, output func(line) any
}

type keyValueInput struct{ f, key, value string }

var seed = maphash.MakeSeed()

var keyValue = benchModel{
	Init: func() any { return "" },
	Step: func(state, input, output any) (bool, any) {
		switch in := input.(keyValueInput); in.f {
		case "get":
			return output == nil || output.(string) == state.(string), state
		case "put":
			return true, in.value
		default:
			return true, state.(string) + in.value
		}
	},
	Equal: func(a, b any) bool { return a.(string) == b.(string) },
	Hash:  func(state any) uint64 { return maphash.String(seed, state.(string)) },
	Partition: func(history []porcupine.Operation) (partitions [][]porcupine.Operation) {
		byKey := map[string][]porcupine.Operation{}
		for _, op := range history {
			key := op.Input.(keyValueInput).key
			byKey[key] = append(byKey[key], op)
		}
		for _, ops := range byKey {
			partitions = append(partitions, ops)
		}
		return partitions
	},
	input:  func(l line) any { return keyValueInput{l.F, l.Key, decode[string](l)} },
	output: func(l line) any { return decode[string](l) },
}

type balances [3]int

type transfer struct{ From, To, Amount int }

var accounts = benchModel{
	Init: func() any { return balances{} },
	Step: func(state, input, output any) (bool, any) {
		next := state.(balances)
		if account, isRead := input.(int); isRead {
			return output == nil || output.(int) == next[account], state
		}
		in := input.(transfer)
		if in.From >= 0 && next[in.From] < in.Amount {
			return output != true, state
		}
		if output == false {
			return false, state
		}
		if in.From >= 0 {
			next[in.From] -= in.Amount
		}
		if in.To >= 0 {
			next[in.To] += in.Amount
		}
		return true, next
	},
	Equal: func(a, b any) bool { return a.(balances) == b.(balances) },
	Hash:  func(state any) uint64 { return maphash.Comparable(seed, state.(balances)) },
	input: func(l line) any {
		if l.F == "balance" {
			return decode[int](l)
		}
		return decode[transfer](l)
	},
	output: func(l line) any {
		if l.F == "balance" {
			return decode[int](l)
		}
		return decode[bool](l)
	},
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func decode[T any](l line) (value T) {
	err := json.Unmarshal(l.Value, &value)
	return must(value, err)
}

// readOperations drops the reads that timed out, as Touchstone does. Other operations that timed out return last.
func readOperations(path string, model benchModel) (history []porcupine.Operation) {
	open := map[int]porcupine.Operation{}
	decoder := json.NewDecoder(must(os.Open(path)))
	for now := int64(0); decoder.More(); now++ {
		var l line
		if err := decoder.Decode(&l); err != nil {
			log.Fatal(err)
		}
		op := open[l.Process]
		switch {
		case l.Type == "invoke":
			open[l.Process] = porcupine.Operation{Input: model.input(l), Call: now, Return: 1 << 62}
		case l.Type == "ok":
			op.Output, op.Return = model.output(l), now
			history = append(history, op)
		case l.Type == "info" && l.F != "get" && l.F != "balance":
			history = append(history, op)
		}
	}
	return history
}

func cpuTime() time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		log.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func main() {
	model := map[string]benchModel{"key-value": keyValue, "accounts": accounts}[os.Args[1]]
	history := readOperations(os.Args[2], model)
	limit := must(time.ParseDuration(os.Args[3] + "s"))
	runtime.GC()
	before := cpuTime()
	result := porcupine.CheckOperationsTimeout(model.Model, history, limit)
	spent := cpuTime() - before
	verdicts := map[porcupine.CheckResult]string{porcupine.Ok: "pass", porcupine.Illegal: "fail", porcupine.Unknown: "unknown"}
	fmt.Printf("{\"verdict\": %q, \"ms\": %.3f}\n", verdicts[result], spent.Seconds()*1000)
}
