/** The files that the overlay adds to Go's standard library, by their path in GOROOT/src. See overlay-calls.ts. */
export const ADDED_GO_FILES: Readonly<Record<string, string>> = {
  'runtime/touchstone.go': `package runtime

import ("unsafe")

// Returns for how many ns the goroutine must sleep at pc, or -1 if the link does not know the source line of pc yet.
//
//go:wasmimport touchstone point
func touchstone_point(pc uint32) float64

// Describes one frame of a stack, for the next call of touchstone_site or touchstone_refuse.
//
//go:wasmimport touchstone frame
//go:noescape
func touchstone_frame(file unsafe.Pointer, length uint32, line int32)

//go:wasmimport touchstone site
func touchstone_site(pc uint32)

//go:wasmimport touchstone refuse
//go:noescape
func touchstone_refuse(text unsafe.Pointer, length uint32)

//go:wasmimport touchstone request
func touchstone_request(goroutine, mutex, isShared, pc uint32)

//go:wasmimport touchstone acquire
func touchstone_acquire(goroutine uint32)

//go:wasmimport touchstone release
func touchstone_release(goroutine, mutex uint32)

// Returns a random number below count.
//
//go:wasmimport touchstone choose
func touchstone_choose(count uint32) uint32

// A direct call of touchstoneDescribe would form an initialization cycle, because the allocator may yield.
var touchstoneDescribeLater func(pcs []uintptr)

func init() {
	touchstoneDescribeLater = touchstoneDescribe
	// Growing a stack is slow in WebAssembly, and a node starts a goroutine for each message.
	startingStackSize, debug.adaptivestackstart = 16<<10, 0
}

// TouchstonePoint lets the link stall the calling goroutine. pc is a return address that identifies the source line.
//
//go:yeswritebarrierrec
func TouchstonePoint(pc uintptr) {
	gp := getg()
	if touchstoneDescribeLater == nil || gp != gp.m.curg || !canPreemptM(gp.m) {
		return
	}
	ns := touchstone_point(uint32(pc))
	if ns < 0 {
		if !touchstoneIsRuntime(pc) {
			// The second address makes CallersFrames include the functions into which the first was inlined.
			touchstoneDescribeLater([]uintptr{pc, 0})
		}
		touchstone_site(uint32(pc))
		ns = touchstone_point(uint32(pc))
	}
	if ns > 0 && !touchstoneIsRuntime(pc) {
		timeSleep(int64(ns))
	}
}

// TouchstoneRequest begins a Lock or an RLock. The caller must defer TouchstoneAcquire.
func TouchstoneRequest(mutex unsafe.Pointer, isShared uint32, pc uintptr) {
	TouchstonePoint(pc)
	touchstone_request(uint32(getg().goid), uint32(uintptr(mutex)), isShared, uint32(pc))
}

func TouchstoneAcquire() { touchstone_acquire(uint32(getg().goid)) }

// TouchstoneRelease ends an Unlock or an RUnlock.
func TouchstoneRelease(mutex unsafe.Pointer, pc uintptr) {
	touchstone_release(uint32(getg().goid), uint32(uintptr(mutex)))
	TouchstonePoint(pc)
}

// The runtime's own code must neither sleep nor allocate where it does not expect to.
func touchstoneIsRuntime(pc uintptr) bool {
	const prefix = "runtime."
	name := funcname(findfunc(pc))
	return len(name) > len(prefix) && name[:len(prefix)] == prefix
}

// TouchstoneRefuse ends the simulation. The link replaces the @ in why with the source line.
func TouchstoneRefuse(why string) {
	pcs := make([]uintptr, 64)
	touchstoneDescribe(pcs[:callers(1, pcs)])
	touchstone_refuse(unsafe.Pointer(unsafe.StringData(why)), uint32(len(why)))
}

func touchstoneDescribe(pcs []uintptr) {
	frames := CallersFrames(pcs)
	for more := true; more; {
		var frame Frame
		if frame, more = frames.Next(); frame.File != "" {
			touchstone_frame(unsafe.Pointer(unsafe.StringData(frame.File)), uint32(len(frame.File)), int32(frame.Line))
		}
	}
}

// touchstoneShuffle makes a random runnable goroutine the next to run. It needs no atomics, because there is one thread.
func touchstoneShuffle(pp *p) {
	next, count := &pp.runnext, pp.runqtail-pp.runqhead
	if count == 0 {
		return
	}
	size := uint32(len(pp.runq))
	if *next == 0 {
		next = &pp.runq[pp.runqhead%size]
	} else {
		count++
	}
	if i := touchstone_choose(count); i < pp.runqtail-pp.runqhead {
		other := &pp.runq[(pp.runqhead+i)%size]
		*next, *other = *other, *next
	}
}
`,

  'os/touchstone.go': `package os

import (
	"io"
	"syscall"
)

// Begins a sync. Returns a descriptor that becomes readable when the sync has finished, or a negated error number.
//
//go:wasmimport touchstone sync
func touchstone_sync(fd int32) int32

// touchstoneSync parks only the calling goroutine, as a native fsync does. WASI's fd_sync would stop all of them.
func touchstoneSync(f *File) error {
	var done int32
	if err := f.pfd.RawControl(func(fd uintptr) { done = touchstone_sync(int32(fd)) }); err != nil {
		return err
	}
	if done < 0 {
		return syscall.Errno(-done)
	}
	waiter := NewFile(uintptr(done), "sync")
	defer waiter.Close()
	if _, err := waiter.Read(make([]byte, 1)); err != io.EOF {
		return syscall.EIO
	}
	return nil
}
`,

  'syscall/touchstone.go': `package syscall

import ("unsafe")

// Returns the length of a variable in the link's environment, and copies the value if it fits. Returns -1 if there is no
// such variable, or if it has been copied before.
//
//go:wasmimport touchstone inherit
//go:noescape
func touchstone_inherit(name unsafe.Pointer, length uint32, value unsafe.Pointer, capacity int32) int32

// touchstoneInherit adds a variable of the link's environment to the program's, the first time that the program names it.
func touchstoneInherit(key string) {
	name, length := unsafe.Pointer(unsafe.StringData(key)), uint32(len(key))
	if size := touchstone_inherit(name, length, nil, -1); size >= 0 {
		value := make([]byte, size+1)
		touchstone_inherit(name, length, unsafe.Pointer(&value[0]), size)
		Setenv(key, string(value[:size]))
	}
}
`,
};
