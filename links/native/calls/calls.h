// System calls. A handler gets a thread that is stopped at the entry of its call.
#pragma once
#include "threads/threads.h"

typedef enum {
  RUN,     // The kernel runs the call, which will not block. This also leaves invalid arguments to the kernel.
  DONE,    // The call has its result.
  PARKED,  // The handler is called again when the thread wakes.
} Outcome;

// The kernel turns this result into EINTR, or repeats the call if the signal's handler has SA_RESTART.
enum { ERESTARTSYS = 512 };

typedef Outcome Handler(Thread *thread, const long *args);

// A test of an argument's lower 32 bits, which the filter can make without stopping the thread.
typedef struct {
  enum { NO_TEST, IS_EQUAL, HAS_ANY_BIT, HAS_SECOND_BYTE, AFTER_STOP_AT_CALL } test;
  int argument;
  uint32_t value;
} Condition;

// What a call learns about a file, besides its status and contents. Removing or replacing a folder reveals whether it is empty.
typedef enum { FINDS, LISTS, READS_ATTRIBUTES, EXECUTES } FileUse;

// table.c
enum { CALL_COUNT = 512, MAX_CONDITIONS = 3 };
typedef struct {
  const char *name;                   // nullptr if the call is unsupported.
  Handler *handler;                   // nullptr if the kernel runs it without a stop.
  Condition only_if[MAX_CONDITIONS];  // If there are any, the handler is needed only when one holds.
  // A letter for each argument, up to the last that names a file: `p` for a path, `d` for a descriptor and `-` for any other.
  // The path in `dp` is relative to the descriptor. A descriptor alone counts only if the call reveals more than opening it did.
  const char *files;
  FileUse use;
  bool serves_terminal;  // If set, the conditions do not apply to a program with a terminal.
} CallEntry;
extern const CallEntry call_table[CALL_COUNT];

// filter.c
int install_filter(void);
// From now on, the thread's process stops at every such call. This overwrites the result of the thread's own call.
void stop_at_call(Thread *thread, int number);

// serving.c
// Returns NULL if the call is unsupported.
const CallEntry *find_call(long number);
const char *name_of_call(long number);
// After RUN, the thread must run before any other does.
Outcome serve_call(Thread *thread);
// Sets the result, which is a negative errno for an error.
Outcome finish(Thread *thread, long result);
// Sets the result to that of a function of the C library.
Outcome finish_like(Thread *thread, long result);
// Writes a value for the program, and finishes with 0 or EFAULT.
#define FINISH_WITH(thread, address, variable) finish(thread, WRITE(thread, address, variable) ? 0 : -EFAULT)
// Lets the kernel run the thread's call, or another in its place, which must not block. Returns and sets the result.
long perform(Thread *thread);
long perform_instead(Thread *thread, Syscall call);
Syscall with_argument(const Thread *thread, int index, long value);
Handler run_call, ignore_call, deny_call, deny_and_report;

// variants.c
[[noreturn]] void refuse_variant(const Thread *thread, long argument);

// waiting.c
// These set the deadline of a call when it is first served. A negative timeout means none.
void set_timeout(Thread *thread, long timeout);
void set_deadline(Thread *thread, int clock, long time);
void shift_wall_deadlines(long jump);
typedef struct {
  ThreadState state;
  long on_timeout;      // The call's result at its deadline.
  bool never_restarts;  // A signal causes EINTR even with SA_RESTART. That holds for any call with a deadline.
  long mask;            // The address of a signal mask that applies during the call, or 0.
} Wait;
// Parks a thread whose call cannot finish, unless a signal or the deadline ends the call.
Outcome park(Thread *thread, Wait wait);
// Adds to the descriptors for which a POLLING thread waits, and takes over `fd`. Only the listed events wake it.
void watch(Thread *thread, int fd, int events);
void unwatch_all(Thread *thread);
void wake_polling_threads(void);
int poll_events(int fd, int events);
bool is_ready(int fd, int events);
bool is_blocking(int fd);
// Parks until POLLIN or POLLOUT, within the timeout of a socket.
Outcome park_on_descriptor(Thread *thread, int fd, int event);

// polling.c
Handler wait_in_poll, wait_in_select, wait_in_epoll;

// futexes.c
Handler use_futex;
// The kernel changes a futex when its owner exits, but cannot wake a parked thread.
void recheck_shared_futexes(void);

// signals.c
#define SIGNAL_BIT(signal) (1UL << ((signal) - 1))
uint64_t swap_signal_mask(const Thread *thread, uint64_t mask);
// Whether a signal ends the thread's wait. `mask` is as in Wait.
bool is_signaled(Thread *thread, long mask);
// Whether a signal is pending for one of the process's signalfds. The link cannot poll those, because they show the caller's
// signals.
bool has_signalfd_input(Thread *thread);
bool is_ready_signalfd(Thread *thread, int fd);
// These must follow whatever sends a signal. A `tid` of 0 stands for the whole process.
void notify_of_signal(int pid, int tid);
void notify_all_of_signal(void);
// Sends a signal from outside the machine.
void signal_all_processes(int signal);
void deliver_signal(Thread *thread);
Handler signal_process, signal_thread, suspend_thread, wait_for_signal, create_signalfd;

// clocks.c
// A timespec has a unit of 1, and a timeval of MICROSECOND. Reading returns ns, or a negative errno.
long read_time(const Thread *thread, long address, long unit);
bool write_time(const Thread *thread, long address, long ns, long unit);
// Notes that a thread has entered a call, and so may no longer be only polling.
void shorten_naps(Thread *thread);
Handler get_clock_time, get_time_of_day, get_seconds, get_process_times, get_usage, sleep_thread, yield_call;

// cpu-time.c
// The process or the thread whose CPU time a clock measures.
typedef struct {
  int id;
  bool is_thread;
} CpuAccount;
CpuAccount find_cpu_account(const Thread *thread, int clock);
// Returns 0 if the owner has ended.
long read_cpu_account(CpuAccount account);
// Returns how long the thread has been held in a busy loop since its last turn, and forgets that.
long take_busy_time(Thread *thread);
// This may kill the thread's process.
void charge_cpu_time(Thread *thread, long time);
Handler use_cpu_limit;

// timers.c
// Fires the timers that are due, and returns the time of the next one.
long fire_timers(void);
void shift_wall_timers(long jump);
void delete_timers_of(const Process *process, bool keeps_alarm);
Handler set_alarm, use_interval_timer, create_posix_timer, use_posix_timer, create_timerfd, use_timerfd;

// processes.c
#ifndef PR_GET_AUXV
#define PR_GET_AUXV 0x41555856
#endif
Handler clone_thread, exit_thread, set_tid_address, wait_for_child, control_process;

// ipc.c
Handler operate_on_semaphores, control_semaphores, pass_message, control_message_queue;

// hardware.c
Handler get_random, get_system_info, get_affinity, get_core, get_resident_pages;
