package main

import (
	crypto "crypto/rand"
	"errors"
	"fmt"
	"math/rand"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

func show(values ...any) { fmt.Fprintln(os.Stderr, values...) }

func recurse(depth int) int { return recurse(depth+1) + 1 }

var probes = map[string]func(){
	"runtime": func() {
		signal.Notify(make(chan os.Signal, 1), os.Interrupt)
		start := time.Now()
		<-time.NewTicker(1500 * time.Millisecond).C
		show(start.Year(), time.Since(start).Round(100*time.Millisecond))
		config, _ := os.ReadFile("config.txt")
		show(string(config), os.Getenv("GREETING"), os.WriteFile("/tmp/touchstone-probe.log", config, 0o644))
		bytes := make([]byte, 4)
		crypto.Read(bytes)
		order := ""
		for key := range map[int]bool{1: true, 2: true, 3: true, 4: true, 5: true} {
			order += fmt.Sprint(key)
		}
		show(bytes, rand.Int(), order, time.Now().UnixNano())
	},
	"machine": func() {
		_, zoneErr := time.LoadLocation("Europe/Paris")
		_, pathErr := os.Executable()
		show(zoneErr, pathErr)
		var lock sync.Mutex
		lock.Lock()
		lock.Lock() // again
	},
	"pipe": func() {
		_, _, err := os.Pipe()
		panic(err)
	},
	"files": func() {
		folder := filepath.Join(os.Getenv("TOUCHSTONE_DATA_DIR"), "a b")
		state, _ := os.ReadFile(folder + "/state")
		entries, _ := os.ReadDir(folder)
		show("found", string(state), len(entries))
		os.MkdirAll(folder, 0o755)
		file, _ := os.Create(folder + "/new")
		file.WriteString("saved twice")
		file.WriteAt([]byte("S"), 0)
		file.Truncate(5)
		var ran atomic.Bool
		time.AfterFunc(10*time.Microsecond, func() { ran.Store(true) })
		file.Sync()
		show("others ran during the sync", ran.Load())
		os.Rename(folder+"/new", folder+"/state")
		for _, name := range []string{folder, filepath.Dir(folder)} {
			opened, _ := os.Open(name)
			opened.Sync()
		}
		time.Sleep(1500 * time.Millisecond)
		_, err := file.WriteString("!")
		show("sync fails", errors.Is(file.Sync(), syscall.EIO))
		show("no space", errors.Is(err, syscall.ENOSPC), errors.Is(os.Mkdir(folder+"/c", 0o755), syscall.ENOSPC))
	},
	"points": func() {
		var number atomic.Int64
		var pointer atomic.Pointer[int]
		var value atomic.Value
		var entries sync.Map
		var group sync.WaitGroup
		var lock sync.RWMutex
		channel := make(chan int, 1)
		number.Add(1)                  // point
		atomic.LoadInt32(new(int32))   // point
		pointer.Load()                 // point
		value.Store(1)                 // point
		entries.Store(1, 1)            // point
		group.Wait()                   // point
		sync.NewCond(&lock).Signal()   // point
		lock.RLock()                   // point
		lock.RUnlock()                 // point
		channel <- 1                   // point
		<-channel                      // point
		close(channel)                 // point
		go time.Sleep(time.Nanosecond) // point
	},
	"poll": func() {
		var done atomic.Bool
		time.AfterFunc(5*time.Millisecond, func() { done.Store(true) })
		for !done.Load() {
		}
		show("done")
	},
	"deadlock": func() {
		var a, b sync.Mutex
		lockBoth := func(first, second *sync.Mutex) {
			first.Lock()
			time.Sleep(100 * time.Millisecond)
			second.Lock()
		}
		go lockBoth(&a, &b)
		lockBoth(&b, &a)
	},
	"panic":   func() { panic("boom") },
	"exit":    func() { os.Exit(7) },
	"listen":  func() { net.Listen("tcp", "127.0.0.1:0") },
	"exec":    func() { exec.Command("true").Run() },
	"recurse": func() { recurse(0) },
	"sync-elsewhere": func() {
		file, _ := os.Create("state")
		file.Sync()
	},
	"poll-forever": func() {
		for start := time.Now(); time.Since(start) < time.Hour; {
		}
	},
	"spin": spin,
}

func spin() {
	for {
	}
}
