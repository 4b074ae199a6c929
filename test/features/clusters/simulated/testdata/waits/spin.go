// Polls a channel for the seconds in the first argument, and logs the time under the name in the second.
package main

import (
	"fmt"
	"os"
	"runtime"
	"time"
)

func main() {
	wait, _ := time.ParseDuration(os.Args[1] + "s")
	if os.Args[2] == "work_on_one_core" {
		// Only a preemption of the loop lets the timer run.
		runtime.GOMAXPROCS(1)
		wait = 100 * time.Millisecond
	}
	start := time.Now()
	done := make(chan bool, 1)
	time.AfterFunc(wait, func() { done <- true })
	for {
		select {
		case <-done:
			fmt.Fprintln(os.Stderr, os.Args[2], time.Since(start).Seconds())
			fmt.Println("1 Transfer 5")
			return
		default:
		}
	}
}
