package main

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"sync"
)

var guard sync.Mutex
var values = map[int]int{} // value + 1, or 0

func load(key int) int {
	guard.Lock()
	defer guard.Unlock()
	return values[key] - 1
}

func save(key, value int) {
	guard.Lock()
	defer guard.Unlock()
	values[key] = value + 1
}

// BUG: cas lets go of the lock between load and save.
func apply(kind string, key, value, from int) string {
	now := load(key)
	switch {
	case kind != "write" && now < 0:
		return `{"error":20}`
	case kind == "read":
		return fmt.Sprintf(`{"value":%d}`, now)
	case kind == "cas" && now != from:
		return `{"error":22}`
	}
	save(key, value)
	return "{}"
}

func serve(link net.Conn) {
	for lines := bufio.NewScanner(link); lines.Scan(); {
		var kind string
		var key, value, from int
		fmt.Sscan(lines.Text(), &kind, &key, &value, &from)
		fmt.Fprintln(link, apply(kind, key, value, from))
	}
}

func main() {
	listener, _ := net.Listen("tcp", ":"+os.Args[1])
	for {
		link, _ := listener.Accept()
		go serve(link)
	}
}
