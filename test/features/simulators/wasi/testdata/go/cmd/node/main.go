// A g-counter for one node, with a goroutine for each request. Its argument names a bug, or a probe to run first.
package main

import (
	"bufio"
	"encoding/json"
	"os"
	"sync"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

var (
	mu    sync.Mutex
	total float64
)

func add(delta float64) {
	mu.Lock()
	sum := total + delta
	if os.Args[1] == "lost-update" {
		mu.Unlock()
		mu.Lock()
	}
	total = sum
	mu.Unlock()
}

func handle(request message) {
	body := map[string]any{"type": request.Body["type"].(string) + "_ok", "in_reply_to": request.Body["msg_id"]}
	switch request.Body["type"] {
	case "add":
		add(request.Body["delta"].(float64))
	case "read":
		mu.Lock()
		body["value"] = total
		mu.Unlock()
	}
	line, _ := json.Marshal(message{request.Dest, request.Src, body})
	os.Stdout.Write(append(line, '\n'))
}

func main() {
	if probe, ok := probes[os.Args[1]]; ok {
		go probe()
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var request message
		json.Unmarshal(lines.Bytes(), &request)
		go handle(request)
	}
}
