// Package touchstone connects a Go node to Touchstone. The same program runs on a broker and in the simulator.
//
// The simulator repeats a run exactly only if the node takes its messages, timers, clock, randomness and files from
// this package, starts no goroutines, and does not depend on the iteration order of maps.
//
//	func main() {
//		err := touchstone.Run(func(link *touchstone.Link) (touchstone.Handler, error) {
//			return newNode(link).handleMessage, nil
//		})
//		if err != nil {
//			log.Fatal(err)
//		}
//	}
package touchstone

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/url"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
)

// A Handler receives one message. Handlers and timers run one at a time. An error ends the node.
type Handler func(src string, body json.RawMessage) error

// A Link is the node's access to the outside world. Use it only from handlers and timers.
type Link struct {
	ID   string     // the node's ID, such as "n1"
	Rand *rand.Rand // seeded by the simulator

	conn      *nats.Conn // nil in the simulator
	sim       *simulator // nil on a broker
	started   time.Time
	timers    []*Timer // earliest first
	published int      // number of the last publication, sent as Ts-Seq
	seen      int      // number of the last delivery consumed, sent as Ts-Seen
	err       error    // the first error in publishing; nothing is published after it
}

// Run connects, calls start, and passes each message to the handler that start returns. It returns nil on SIGTERM.
func Run(start func(*Link) (Handler, error)) error {
	if os.Getenv("TOUCHSTONE_SIM_IN") != "" {
		return runInSimulator(start)
	}
	return runOnBroker(start)
}

// Send sends a message whose body is the JSON encoding of body.
func (l *Link) Send(dest string, body any) {
	l.publish(dest, map[string]any{"src": l.ID, "dest": dest, "body": body})
}

// Event reports a local event. Its JSON encoding must have a "kind".
func (l *Link) Event(event any) { l.publish("", event) }

func (l *Link) publish(dest string, content any) {
	var data []byte
	if l.err == nil {
		data, l.err = json.Marshal(content)
	}
	if l.err != nil {
		return
	}
	l.published++
	subject, frame := os.Getenv("TOUCHSTONE_EVENTS"), "event"
	if dest != "" {
		subject, frame = os.Getenv("TOUCHSTONE_OUT")+"."+dest, "send "+url.PathEscape(dest)
	}
	if l.sim != nil {
		l.sim.write(data, frame, l.published, l.seen)
		return
	}
	header := nats.Header{"Ts-Seq": {strconv.Itoa(l.published)}, "Ts-Seen": {strconv.Itoa(l.seen)}}
	l.err = l.conn.PublishMsg(&nats.Msg{Subject: subject, Header: header, Data: data})
}

func (l *Link) deliver(handle Handler, number string, data []byte) (err error) {
	var message struct {
		Src  string
		Body json.RawMessage
	}
	l.seen, err = strconv.Atoi(number)
	if err := errors.Join(err, json.Unmarshal(data, &message)); err != nil {
		return err
	}
	return handle(message.Src, message.Body)
}

// Logf prints a line to stderr. In the simulator, the line is stamped with virtual time.
func (l *Link) Logf(format string, args ...any) {
	if line := fmt.Sprintf(format, args...) + "\n"; l.sim != nil {
		l.sim.write([]byte(line), "log")
	} else {
		os.Stderr.WriteString(line)
	}
}

// Now returns the wall clock, which may jump. Use Monotonic to measure durations.
func (l *Link) Now() time.Time {
	if l.sim != nil {
		return l.sim.wall.Add(l.sim.countReading())
	}
	return time.Now()
}

// Monotonic returns the time since an arbitrary moment. It never decreases.
func (l *Link) Monotonic() time.Duration {
	if l.sim != nil {
		return l.sim.monotonic + l.sim.countReading()
	}
	return time.Since(l.started)
}

// A Timer is a pending call. See Link.After.
type Timer struct {
	link   *Link
	due    time.Duration
	action func()
}

// After calls action once, after the delay.
func (l *Link) After(delay time.Duration, action func()) *Timer {
	// Handlers take no virtual time, so a timer that sets itself again must not be due at once.
	timer := &Timer{l, l.Monotonic() + max(delay, 1), action}
	index := len(l.timers)
	for index > 0 && l.timers[index-1].due > timer.due {
		index--
	}
	l.timers = slices.Insert(l.timers, index, timer)
	return timer
}

// Stop cancels the call, unless it has been made already.
func (t *Timer) Stop() {
	t.link.timers = slices.DeleteFunc(t.link.timers, func(other *Timer) bool { return other == t })
}

func (l *Link) runDueTimers() {
	for now := l.Monotonic(); len(l.timers) > 0 && l.timers[0].due <= now; {
		action := l.timers[0].action
		l.timers = l.timers[1:]
		action()
	}
}

// Path returns the real path of a name in the data folder. Use it to read files, as in os.ReadFile(link.Path("state")).
// Changes must go through the link.
func (l *Link) Path(name string) string { return filepath.Join(os.Getenv("TOUCHSTONE_DATA_DIR"), name) }

// Rename is like os.Rename, for names in the data folder.
func (l *Link) Rename(from, to string) error {
	return l.mirror(os.Rename(l.Path(from), l.Path(to)), nil, "rename", escape(from), escape(to))
}

// Remove is like os.Remove, for a name in the data folder.
func (l *Link) Remove(name string) error {
	return l.mirror(os.Remove(l.Path(name)), nil, "remove", escape(name))
}

// Mkdir is like os.Mkdir, for a name in the data folder.
func (l *Link) Mkdir(name string) error {
	if l.isDiskFull() && canCreate(l.Path(name)) {
		return l.noSpace("mkdir", l.Path(name))
	}
	return l.mirror(os.Mkdir(l.Path(name), 0o777), nil, "mkdir", escape(name))
}

// mirror reports a real change to the simulated disk, unless the change failed with err.
func (l *Link) mirror(err error, payload []byte, words ...any) error {
	if err == nil && l.sim != nil {
		l.sim.write(payload, words...)
	}
	return err
}

func (l *Link) isDiskFull() bool { return l.sim != nil && l.sim.diskFull }

// noSpace reports that a call fails because the simulated disk is full, and returns its error.
func (l *Link) noSpace(op, path string) error {
	l.sim.write(nil, "nospace")
	return &os.PathError{Op: op, Path: path, Err: syscall.ENOSPC}
}

// canCreate reports whether path is missing and its parent exists.
func canCreate(path string) bool {
	_, err := os.Stat(path)
	_, parentErr := os.Stat(filepath.Dir(path))
	return os.IsNotExist(err) && parentErr == nil
}

func escape(name string) string {
	return strings.ReplaceAll(url.PathEscape(filepath.Clean(name)), "%2F", "/")
}

// A File is an open file or folder in the data folder. Its methods are like those of os.File.
type File struct {
	io.ReadSeekCloser
	link        *Link
	real        *os.File
	syncsWrites bool
	appends     bool
}

// OpenFile is like os.OpenFile, for a name in the data folder. To sync the data folder itself, open "." with os.O_RDONLY.
func (l *Link) OpenFile(name string, flag int) (*File, error) {
	if l.isDiskFull() && flag&os.O_CREATE != 0 && canCreate(l.Path(name)) {
		return nil, l.noSpace("open", l.Path(name))
	}
	real, err := os.OpenFile(l.Path(name), flag&^os.O_SYNC, 0o666)
	if err != nil {
		return nil, err
	}
	l.mirror(nil, nil, "open", real.Fd(), escape(name))
	if flag&os.O_TRUNC != 0 {
		l.mirror(nil, nil, "truncate", real.Fd(), 0)
	}
	return &File{real, l, real, flag&os.O_SYNC != 0, flag&os.O_APPEND != 0}, nil
}

func (f *File) isShorterThan(size int64) bool {
	info, err := f.real.Stat()
	return err == nil && info.Size() < size
}

func (f *File) Write(data []byte) (int, error) {
	if f.link.isDiskFull() && len(data) > 0 {
		at, err := f.Seek(0, io.SeekCurrent)
		if err == nil && (f.appends || f.isShorterThan(at+int64(len(data)))) {
			return 0, f.link.noSpace("write", f.real.Name())
		}
	}
	count, err := f.real.Write(data)
	if err != nil {
		return count, err
	}
	end, err := f.Seek(0, io.SeekCurrent)
	if f.link.mirror(err, data, "write", f.real.Fd(), end-int64(count)) == nil && f.syncsWrites {
		err = f.Sync()
	}
	return count, err
}

func (f *File) Truncate(size int64) error {
	if f.link.isDiskFull() && f.isShorterThan(size) {
		return f.link.noSpace("truncate", f.real.Name())
	}
	return f.link.mirror(f.real.Truncate(size), nil, "truncate", f.real.Fd(), size)
}

func (f *File) Sync() error {
	sim := f.link.sim
	if sim == nil {
		return f.real.Sync()
	}
	if _, err := f.real.Stat(); err != nil {
		return err // the file is closed
	}
	sim.syncs++
	sim.write(nil, "sync", f.real.Fd(), sim.syncs)
	sim.write(nil, "block", "-")
	if words, _ := sim.read(); words[4] != "ok" {
		return &os.PathError{Op: "sync", Path: f.real.Name(), Err: syscall.EIO}
	}
	return nil
}

// runOnBroker serves until SIGTERM or until the connection is lost. A node does not reconnect.
func runOnBroker(start func(*Link) (Handler, error)) error {
	closed := make(chan struct{})
	conn, err := nats.Connect(
		os.Getenv("TOUCHSTONE_NATS_URL"),
		nats.UserInfo(os.Getenv("TOUCHSTONE_NATS_USER"), os.Getenv("TOUCHSTONE_NATS_PASSWORD")),
		nats.NoReconnect(),
		nats.ClosedHandler(func(*nats.Conn) { close(closed) }),
	)
	if err != nil {
		return err
	}
	defer conn.Close()
	terminate := make(chan os.Signal, 1)
	signal.Notify(terminate, syscall.SIGTERM)

	link := newLink(rand.Uint64())
	link.conn, link.started = conn, time.Now()
	handle, err := start(link)
	deliveries := make(chan *nats.Msg)
	if err == nil {
		_, err = conn.Subscribe(os.Getenv("TOUCHSTONE_IN"), func(m *nats.Msg) { deliveries <- m })
	}
	for err == nil && link.err == nil {
		var alarm <-chan time.Time
		if len(link.timers) > 0 {
			alarm = time.After(link.timers[0].due - link.Monotonic())
		}
		select {
		case m := <-deliveries:
			err = link.deliver(handle, m.Header.Get("Ts-Delivery"), m.Data)
		case <-alarm:
			link.runDueTimers()
		case <-terminate:
			return nil
		case <-closed:
			return errors.New("lost the connection to the broker")
		}
	}
	return errors.Join(err, link.err)
}

func newLink(seed uint64) *Link {
	return &Link{ID: os.Getenv("TOUCHSTONE_NODE"), Rand: rand.New(rand.NewPCG(seed, 0))}
}

// A simulator is the other end of the lockstep protocol. See specs/lockstep.md.
type simulator struct {
	in        *bufio.Reader
	out       *bufio.Writer
	environ   []string // for the next incarnation
	monotonic time.Duration
	wall      time.Time
	lead      time.Duration // how far readings have advanced both clocks
	frozen    bool          // whether readings take no time
	syncs     int
	diskFull  bool
}

// countReading advances the clocks, so that no two readings are equal, and returns their lead.
func (s *simulator) countReading() time.Duration {
	if !s.frozen {
		s.lead += 10 * time.Nanosecond
	}
	return s.lead
}

func runInSimulator(start func(*Link) (Handler, error)) error {
	sim, err := connectToSimulator()
	if err != nil {
		return err
	}
	defer sim.out.Flush() // what the node sent before an error or a panic still counts
	// On a hang, the simulator sends the named signal, and Go prints the stack.
	sim.write([]byte(runtime.Version()), "ready", 1, "SIGQUIT", "space")
	var settings struct {
		Seed         uint64
		Env          map[string]string
		FrozenClocks bool
	}
	_, payload := sim.read()
	if err := json.Unmarshal(payload, &settings); err != nil {
		return err
	}
	for name, value := range settings.Env {
		os.Setenv(name, value)
	}
	goroutines := runtime.NumGoroutine()
	link := newLink(settings.Seed)
	link.sim, sim.frozen = sim, settings.FrozenClocks
	handle, err := start(link)
	for err == nil && link.err == nil {
		if !goroutinesEnd(goroutines) {
			sim.write([]byte("it leaves a goroutine running"+newestGoroutine()), "unsupported")
			return errors.New("goroutines cannot be simulated")
		}
		var wakeAt any = "-"
		if len(link.timers) > 0 {
			wakeAt = int64(link.timers[0].due)
		}
		sim.write(nil, "idle", wakeAt)
		if words, payload := sim.read(); words[0] == "deliver" {
			err = link.deliver(handle, words[3], payload)
		} else {
			link.runDueTimers()
		}
	}
	return errors.Join(err, link.err)
}

// connectToSimulator opens the FIFOs, or takes them over from the previous incarnation.
func connectToSimulator() (*simulator, error) {
	var in, out uintptr
	if _, err := fmt.Sscan(os.Getenv("TOUCHSTONE_SIM_FDS"), &in, &out); err != nil {
		// Unlike os.Open, this keeps the descriptors open across exec.
		inFd, inErr := syscall.Open(os.Getenv("TOUCHSTONE_SIM_IN"), syscall.O_RDONLY, 0)
		outFd, outErr := syscall.Open(os.Getenv("TOUCHSTONE_SIM_OUT"), syscall.O_WRONLY, 0)
		if err := errors.Join(inErr, outErr); err != nil {
			return nil, err
		}
		in, out = uintptr(inFd), uintptr(outFd)
		os.Setenv("TOUCHSTONE_SIM_FDS", fmt.Sprint(in, out))
	}
	reader, writer := bufio.NewReader(os.NewFile(in, "in")), bufio.NewWriterSize(os.NewFile(out, "out"), 1<<16)
	return &simulator{in: reader, out: writer, environ: os.Environ()}, nil
}

func (s *simulator) write(payload []byte, words ...any) {
	fmt.Fprintln(s.out, append(words, len(payload))...)
	s.out.Write(payload)
}

// read ends the step and returns the next frame. It does not return if the incarnation ends.
func (s *simulator) read() (words []string, payload []byte) {
	s.out.Flush()
	line, err := s.in.ReadString('\n')
	if err != nil {
		os.Exit(0)
	}
	words = strings.Fields(line)
	if words[0] == "end" {
		// Executing the program again resets its global variables, and is faster than having the simulator restart it.
		if program, err := os.Executable(); err == nil {
			syscall.Exec(program, os.Args, s.environ)
		}
		os.Exit(0)
	}
	number := func(word string) int64 { n, _ := strconv.ParseInt(word, 10, 64); return n }
	s.lead = max(0, s.monotonic+s.lead-time.Duration(number(words[1])))
	s.monotonic, s.wall = time.Duration(number(words[1])), time.Unix(0, number(words[2]))
	s.diskFull = slices.Contains(words, "full")
	payload = make([]byte, number(words[len(words)-1]))
	if _, err := io.ReadFull(s.in, payload); err != nil {
		os.Exit(0)
	}
	return words, payload
}

// goroutinesEnd reports whether at most limit goroutines remain. One that a handler has waited for may need a moment to exit.
func goroutinesEnd(limit int) bool {
	for attempt := 0; attempt < 200 && runtime.NumGoroutine() > limit; attempt++ {
		time.Sleep(time.Millisecond)
	}
	return runtime.NumGoroutine() <= limit
}

// newestGoroutine returns " at FILE:LINE" for the go statement in the last line of a stack dump.
func newestGoroutine() string {
	dump := make([]byte, 1<<20)
	lines := strings.Split(strings.TrimSpace(string(dump[:runtime.Stack(dump, true)])), "\n")
	position, _, _ := strings.Cut(lines[len(lines)-1], " +0x")
	return " at " + filepath.Base(position)
}
