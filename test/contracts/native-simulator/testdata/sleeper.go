// A member that answers a read with how long two sleeps of 20 ms took, in ms: sleeper HOST:PORT.
// During the second, a blocking call holds the only core, until the runtime's monitor takes it away.
package main

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"syscall"
	"time"
)

func measureSleep() int64 {
	start := time.Now()
	time.Sleep(20 * time.Millisecond)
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
			go syscall.Nanosleep(&syscall.Timespec{Sec: 1}, nil)
			fmt.Fprintf(connection, `{"value": [%d, %d]}`, idle, measureSleep())
		}
		connection.Close()
	}
	panic(err)
}
