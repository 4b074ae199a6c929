// A member that answers a read with how long two sleeps of 20 ms and a yield took, in ms: sleeper HOST:PORT.
// During the last two, a blocking call holds the only core, until the runtime's monitor takes it away.
package main

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"runtime"
	"syscall"
	"time"
)

func block(length time.Duration) {
	syscall.Nanosleep(&syscall.Timespec{Nsec: length.Nanoseconds()}, nil)
}

func measureSleep() int64 {
	start := time.Now()
	time.Sleep(20 * time.Millisecond)
	return time.Since(start).Milliseconds()
}

// The first call leaves another thread waiting for the network, and no timer wakes that one.
func measureYield() int64 {
	listener, _ := net.Listen("tcp", "127.0.0.1:0")
	go listener.Accept()
	block(100 * time.Millisecond)
	start := time.Now()
	go block(300 * time.Millisecond)
	runtime.Gosched()
	return time.Since(start).Milliseconds()
}

func main() {
	listener, err := net.Listen("tcp", os.Args[1])
	for err == nil {
		var connection net.Conn
		if connection, err = listener.Accept(); err != nil {
			break
		}
		if _, err := bufio.NewReader(connection).ReadString('\n'); err == nil {
			idle := measureSleep()
			go block(300 * time.Millisecond)
			blocked, yielded := measureSleep(), measureYield()
			// The next read must find no blocking call.
			time.Sleep(400 * time.Millisecond)
			fmt.Fprintf(connection, `{"value": [%d, %d, %d]}`, idle, blocked, yielded)
		}
		connection.Close()
	}
	panic(err)
}
