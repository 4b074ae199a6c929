// The program's threads. At most one runs, and all others are in a ptrace stop. None ever sleeps in the kernel.
#pragma once
#include <poll.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/user.h>
#include <sys/wait.h>

#include "machine/machine.h"

enum { MAX_THREADS = 4096, MAX_DESCRIPTORS = 16384, GENERAL_REGISTERS = 15 };

typedef struct user_regs_struct Registers;

// What a process gets at `exec`, and passes on to its children.
typedef struct {
  struct CodeMapping *code;
  long auxv, auxv_size;
  uint64_t signalfd_signals;  // The signals for which it has created a signalfd.
  // The addresses of CPython's table of bytecode handlers and of `PyRun_SimpleStringFlags`, or 0.
  long dispatch_table, run_string;
  bool counts_bytecodes;
} Image;

typedef struct {
  int pid, pidfd, thread_count;
  Image image;
  bool stops_at_close;
  long cpu_time;  // In virtual ns. See cpu-time.c.
  struct rlimit cpu_limit;
} Process;

typedef struct {
  long number;
  long args[6];
} Syscall;

typedef enum {
  READY,
  // A signal ends these three waits.
  WAITING,   // For a time, a futex or a child.
  POLLING,   // For the descriptors in `watched`.
  RETRYING,  // For something that cannot be polled, such as a file lock.
  // No signal ends this one: a stall, a sync, or a child of vfork.
  HELD,
  DEAD,
} ThreadState;

// The progress of a system call. A call that has to wait is served again whenever its thread wakes.
typedef struct {
  bool is_open;  // The thread is stopped in the call, which has no result yet.
  bool has_waited;
  bool is_at_exit;  // The kernel has run the call.
  long deadline;
  bool follows_wall;  // The deadline is a time of day, and moves if the clock is set.
  long transferred;
  long futex;  // The address on which it waits, or 0.
  uint32_t futex_bits;
  bool is_futex_shared, is_woken;
} CallProgress;

// What a Python thread has done since its last call other than `futex`. See slices.c.
typedef struct {
  long work_slices, cpu_time;  // Since it was last found waiting.
  long waits_since;            // 0 if it works.
  long examined_at;
  bool is_napping;
  bool has_opcode[OPCODE_COUNT];  // The bytecodes of the loop in which it waits.
} PythonLoop;

// A thread's part in a machine that goes round in circles. See dozes.c.
typedef struct {
  long effort;      // In this round.
  long last_round;  // The last in which it has had its share.
  long stopped_at;  // The time of its last stop.
  bool dozes, has_dozed;
  uint64_t registers[GENERAL_REGISTERS];  // At the end of the last round.
} Cycle;

typedef struct Thread {
  struct Thread *next;
  Process *process;
  int tid;
  int status;  // From waitpid.
  bool is_stopped;
  bool exits_alone;
  Registers registers;
  ThreadState state;
  long wake_at;
  long slack;  // How much later an idle machine may wake it.
  long longest_wait, longest_wait_ends_at;
  bool has_slept, is_monitor;
  bool has_kept_core;  // Whether Go cannot have taken its core since `has_core_since`.
  int known_cores;     // For Go's monitor thread, how many cores its process has been seen to use.
  long has_core_since;
  long rests_until;  // Until then, Go's monitor thread runs only if it is needed.
  Syscall call;
  CallProgress progress;
  struct pollfd *watched;
  int watched_count;
  int signal_to_deliver;
  bool may_have_signal;  // If false, none is pending, which saves a look at /proc.
  int yields;            // Since its last other call.
  int sends;             // Its writes to sockets since it last waited.
  long nap;              // The length of its last short sleep, if it has made no other call since.
  bool was_spinning;
  long spun_at;      // The value of `change_count` when it was last found spinning.
  long polls;        // Its calls in a row that only looked whether something is ready.
  long polls_since;  // When it began to take naps as a polling thread, or 0.
  long busy_calls;   // Its calls since it last waited.
  long busy_since;   // When it was held in place of a busy loop, or 0.
  long cpu_time;     // In virtual ns.
  PythonLoop loop;
  Cycle cycle;
  int pending_syncs;
  int vfork_parent;
  long tid_address;  // See set_tid_address(2).
} Thread;

#define FOR_EACH_THREAD(thread) for (Thread *thread = threads; thread; thread = thread->next)
#define EVENT_OF(status) ((status) >> 16)
#define IS_SIGNAL_STOP(status, signal) ((status) >> 8 == (signal))

// tracing.c
extern Thread *threads;
extern int first_pid;
extern int exit_code;  // That of the first process, or -1.
extern volatile long stop_count;
// Whether the link is waiting for the program, so that a signal handler may use its state.
extern volatile bool is_awaiting_stop;
Thread *find_thread(int tid);
void seize_process(int pid);
// Runs a thread until it stops or dies. `how` is a request such as PTRACE_CONT.
void resume(Thread *thread, int how);
Thread *await_first_stop(int tid, Process *process);
// Takes over the thread or process that `parent` has just created.
void adopt_child(Thread *parent);
void release_vfork_parent(Thread *child);
// The kernel ends a process asynchronously, so nothing may run until all that have been killed are gone.
void reap_killed_processes(void);
void kill_all_processes(void);
void free_dead_threads(void);

// access.c
void load_registers(Thread *thread);
void store_registers(const Thread *thread);
Syscall read_call(const Registers *registers);
void put_arguments(Registers *registers, const Syscall *call);
// These return false if the address is invalid.
bool read_memory(const Thread *thread, long address, void *to, long size);
bool write_memory(const Thread *thread, long address, const void *from, long size);
bool read_string(const Thread *thread, long address, char to[PATH_MAX]);
#define READ(thread, address, variable) read_memory(thread, address, &(variable), sizeof(variable))
#define WRITE(thread, address, variable) write_memory(thread, address, &(variable), sizeof(variable))
// Returns a copy of a thread's descriptor, or -1.
int borrow_descriptor(const Thread *thread, long fd);
int open_proc_file(const Thread *thread, const char *name, int flags);
typedef struct {
  long start, end, offset;
  bool is_readable, is_writable, is_executable, is_shared;
  dev_t device;
  ino_t inode;
  const char *path;
} Region;
void for_each_region(Thread *thread, void visit(Thread *thread, const Region *region));

// scheduler.c
// How often the running thread may read the clock between two stops before it must yield.
extern long allowed_readings;
void start_scheduler(void);
// Runs one thread for a while. Returns false if all are waiting.
bool run_some_thread(void);
void run_next(Thread *thread);
void hold(Thread *thread, long until);
// Lets other threads run, and time pass: the more of it, the more often the thread has just yielded.
void yield_thread(Thread *thread);
// Makes the threads that wait for descriptors or locks look again.
void recheck_waiting_threads(void);

// call-trace.c
// NULL unless a trace is being written.
extern FILE *call_trace;
// Must precede the mount namespace, whose mounts could otherwise not become read-only.
void open_trace(void);
void trace_stop(const Thread *thread);
// For a thread that is held because it has made no call for long.
void trace_preemption(const Thread *thread);
// Call this once a call has been served. It may let the kernel run the call.
void trace_result(Thread *thread);

// calls/slack.c
// Returns the slack of a thread that has begun to wait.
long choose_slack(Thread *thread);
// Call these when a thread has entered a call, and before it runs its own code.
void note_call_for_cores(Thread *thread);
void note_code_for_cores(Thread *thread);
void note_sleep(Thread *thread, long length);
// Call this after a thread's turn.
void begin_rest(Thread *thread);
bool is_resting(const Thread *thread);
// Wakes the monitors of processes that are busy or blocked. Returns false if there are none.
bool end_needed_rests(void);
long earliest_wake_time(void);

// files/lines.c
void print_to_terminal(const Thread *thread, const char *bytes, long size);
// Call this after a thread's turn.
void release_unfinished_lines(void);

// exec.c
// The instructions `syscall` and `int3`.
#define CALL_AND_TRAP 0xcc050fL
// Makes a thread perform a call, and returns the result. Its saved registers must point to CALL_AND_TRAP.
long inject_call(Thread *thread, Syscall call);
void prepare_image(Thread *thread);
void plant_in_process(Thread *thread);

// breakpoints.c
// Until the machine has a second thread, locks get no breakpoints.
extern bool has_had_threads;
// Returns the path of the file that is mapped as code at an address, or NULL.
const char *find_code_file(const Thread *thread, long address, long *offset);
// Replaces instructions in a private mapping of the file `fd`.
void plant_breakpoints(Thread *thread, int fd, const Region *region);
// Returns false if the thread is not at one of the link's breakpoints.
bool handle_breakpoint(Thread *thread);
// Puts back the breakpoints that were lifted while the thread was doing work.
void restore_poll_sites(Thread *thread);

// instructions.c. Each begins at the instruction, whose original bytes are `code`, and changes only the saved registers.
void emulate_cpuid(Registers *registers);
void emulate_rdrand(Registers *registers, const uint8_t *code, int length);
void emulate_rdpid(Registers *registers, const uint8_t *code, int length);
// These return false for another instruction.
bool emulate_rdtsc(Thread *thread, const uint8_t *code);
bool emulate_lock_site(Thread *thread, const uint8_t *code);

// stalls.c
void arm_call_stalls(void);
// These may hold the thread. The first returns false if the site will not stall again.
bool stall_at_site(Thread *thread, unsigned site);
void stall_at_call(Thread *thread);

// spins.c
void start_spin_watch(void);
long read_cpu_time(int pid);
// Notes that memory may have changed, so that spinning threads must look at it again.
void note_change(void);
// Counts turns of what may be a spin loop. Returns true if there were so many in a row that the thread now yields.
bool count_turns(Thread *thread, int count);
// Runs a thread to its next stop. Returns false if it spins instead, waiting for another thread without a call.
bool run_to_stop(Thread *thread);

// heap.c
typedef struct {
  struct CopiedRegion *regions;
  int count;
  long size;
} HeapCopy;
// The last also has the static variables.
typedef enum { HEAP, HEAP_AND_STACKS, ALL_DATA } HeapParts;
// Adds the memory that a copy lacks. If it would be too large, this drops it and returns false. With HEAP_AND_STACKS, it leaves
// out large regions instead.
bool copy_heap(HeapCopy *copy, Thread *thread, HeapParts parts, long max_size);
void drop_heap_copy(HeapCopy *copy);
bool is_copied(const HeapCopy *copy, long address);
// Returns 0 unless the word is aligned and copied. A visitor gets the value from before the comparison.
uint64_t read_copied_word(const HeapCopy *copy, long address);
typedef bool ChangeVisitor(const Thread *thread, long address, uint64_t old, uint64_t value);
// Visits the words that differ from the copy, and updates it. Returns false as soon as `visit` does. Unless it is thorough, it
// reads only the pages that have differed before.
bool compare_heap(const HeapCopy *copy, const Thread *thread, bool is_thorough, ChangeVisitor *visit);

// progress.c
// Call this at a stop of the thread. The next look then includes its process.
void include_in_sample(const Thread *thread);
// Includes what the kernel keeps for a descriptor. The position is -1 if it has none.
void include_descriptor(const Thread *thread, long fd, long unread, long position);
// A later one takes precedence. The last two mean that some memory had no copy, and that looking costs too much.
typedef enum { NO_PROGRESS, NEW_VALUE, NEW_COUNT, NOT_COMPARED, TOO_MUCH } Progress;
// Compares the processes that have run with what they were at the last look. See compare_heap.
Progress look_for_progress(bool is_thorough, bool may_copy);
// Returns the number of copied bytes.
long measure_samples(void);
void forget_values(void);
void forget_samples(void);

// dozes.c
// Roughly what a stop costs, with the code that leads to it.
enum { CALL_EFFORT = 1, YIELD_EFFORT = 16, WORK_SLICE_EFFORT = 128 };
// Call this when a thread has entered a call, or has been held because it made none.
void count_stop(Thread *thread, int effort);
// Notes something that may end a wait.
void note_disturbance(void);
// Call these before and after a thread's turn.
void note_turn(const Thread *thread);
void consider_dozing(void);
// Call this when no thread can run before time has passed.
void note_idle_machine(void);
void end_expired_doze(void);
// Whether the last rounds have shown no progress.
bool is_going_in_circles(void);
// Returns NEVER unless the machine dozes.
long find_doze_end(void);

// bytecodes.c
// Makes the thread's process count its bytecodes, if it has loaded CPython.
void install_bytecode_counter(Thread *thread);
// Undoes that for the only process of a start-up, because a snapshot does not include the counting code.
void remove_bytecode_counter(void);
// Whether a thread with SIGTRAP has used up `bytecodes_left`.
bool is_at_bytecode_trap(const Thread *thread);
// Returns " at FILE:LINE in FUNCTION" for a thread at that trap, or "". The program cannot go on afterward.
const char *describe_python_line(Thread *thread);

// slices.c
// Call these when a thread goes on after a stop, is at the bytecode trap, and enters a call. The second may hold it.
void begin_slice(Thread *thread);
void end_slice(Thread *thread);
void note_call_for_loops(Thread *thread);
// Whether the two bytes at an address count the runs of one of these opcodes.
bool is_inline_counter(const Thread *thread, long address, const bool has_opcode[OPCODE_COUNT]);

// polls.c
#define LONGEST_POLL_NAP (20 * MILLISECOND)
// Holds a thread that has polled since that time.
void hold_for_nap(Thread *thread, long since);
// Call these when a thread goes on after a stop, takes one of an interpreter's locks, and enters a call. The last two may hold
// it.
void restart_lock_count(void);
// Returns false if the thread is doing work, so that its locks need no count until its next stop.
bool count_lock(Thread *thread);
// `has_waited` refers to the thread's previous call.
void count_call(Thread *thread, bool has_waited);
// Call this once a call has been served. `has_result` is false if the kernel has yet to run it.
void note_poll_result(Thread *thread, bool has_result);

// bounds.c. These may refuse the program.
// Call this once a call has been served.
void count_busy_call(Thread *thread);
void check_memory_use(void);

// files/lookups.c
// Reports the files of the call at whose entry the thread has stopped.
void report_lookups(const Thread *thread);

// startup/startup.c
typedef enum { STARTED, STARTING, ENDING } StartupPhase;
extern StartupPhase startup_phase;
// Whether the start-up is being recorded for a snapshot. Threads then stop before and after each call that needs recording.
extern bool is_recording;
bool needs_recording(long number);
// The filter's message for a stop that other incarnations do not have.
enum { ONLY_TO_RECORD = 1 };
// Must precede the mounts, which hide the snapshot's file.
void ask_for_snapshot(void);
void begin_startup(void);
// May restore a snapshot, which ends the start-up.
void continue_startup_after_exec(void);
// Ends the start-up before a call that does not belong to it.
void check_startup_call(const Thread *thread);
void record_call(const Thread *thread, Syscall call, long result);
// Keeps what a recorded start-up prints, which a restored one must print too.
void record_output(const char *frame, const char *bytes, long size);
// Keeps the number that a recorded start-up has seen for a file.
void record_inode_number(const char *path, const struct stat *status);
// Remembers why the start-up ends or cannot be saved. README.md lists the causes.
void note_startup_end(const char *cause, const char *detail);
// Call this between two turns.
void end_startup(void);

// stacks.c
// Reports where a thread gets a signal that may kill it, or, with 0, where it has computed for long.
void report_stack(const Thread *thread, int signal);
