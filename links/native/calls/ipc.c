// System V semaphores and message queues. The kernel keeps them, in the incarnation's own namespace. A thread that would wait
// tries again when others have run.
#include <sys/msg.h>
#include <sys/sem.h>

#include "calls/calls.h"

// The default of SEMOPM.
enum { MAX_SEMAPHORE_OPERATIONS = 500 };

// Finds the operation for which a call of semop would wait. Returns false if it would succeed or fail at once.
static bool find_blocked_operation(const Thread *thread, struct sembuf *blocked) {
  const long *args = thread->call.args;
  struct sembuf operations[MAX_SEMAPHORE_OPERATIONS];
  unsigned count = args[2];
  if (count > MAX_SEMAPHORE_OPERATIONS || !read_memory(thread, args[1], operations, count * (long)sizeof *operations))
    return false;
  const struct sembuf *first = nullptr;
  for (unsigned i = 0; i < count; i++) {
    const struct sembuf *operation = &operations[i];
    int value = semctl((int)args[0], operation->sem_num, GETVAL);
    if (value < 0) return false;
    for (unsigned j = 0; j < i; j++)
      if (operations[j].sem_num == operation->sem_num) value += operations[j].sem_op;
    if (!first && (operation->sem_op == 0 ? value != 0 : value + operation->sem_op < 0)) first = operation;
  }
  if (first) *blocked = *first;
  return first && !(first->sem_flg & IPC_NOWAIT);
}

static bool awaits_semaphores(const Thread *thread, long set) {
  long call = thread->call.number;
  return (call == SYS_semop || call == SYS_semtimedop) && thread->progress.is_open && thread->progress.has_waited &&
         (int)thread->call.args[0] == (int)set;
}

// Linux completes a waiting operation as soon as it can, so no other takes the semaphore first.
static void hand_over_semaphores(const Thread *changer) {
  struct sembuf blocked;
  FOR_EACH_THREAD(thread) {
    if (thread == changer || !awaits_semaphores(thread, changer->call.args[0]) || find_blocked_operation(thread, &blocked))
      continue;
    thread->state = READY;
    run_next(thread);
    return;
  }
}

// The kernel sees only a new call, whose ID is then invalid.
static Outcome report_removal(Thread *thread, long result) {
  return result == -EINVAL && thread->progress.has_waited ? finish(thread, -EIDRM) : DONE;
}

Outcome operate_on_semaphores(Thread *thread, const long *args) {
  if (thread->call.number == SYS_semtimedop && args[3] != 0 && !thread->progress.has_waited) {
    long timeout = read_time(thread, args[3], 1);
    if (timeout < 0) return finish(thread, timeout);
    set_timeout(thread, timeout);
  }
  struct sembuf blocked;
  if (find_blocked_operation(thread, &blocked))
    return park(thread, (Wait){RETRYING, .on_timeout = -EAGAIN, .never_restarts = true});
  long result = perform(thread);
  hand_over_semaphores(thread);
  return report_removal(thread, result);
}

static int count_waiting_threads(const long *args) {
  int count = 0;
  struct sembuf blocked;
  FOR_EACH_THREAD(thread) {
    if (!awaits_semaphores(thread, args[0]) || !find_blocked_operation(thread, &blocked)) continue;
    count += blocked.sem_num == (int)args[1] && (blocked.sem_op == 0) == ((int)args[2] == GETZCNT);
  }
  return count;
}

// Programs look whether such a time is 0, to learn whether another process has begun to use the object.
static void replace_real_time(time_t *time) {
  if (*time != 0) *time = read_clock(shared, CLOCK_REALTIME) / SECOND;
}

Outcome control_semaphores(Thread *thread, const long *args) {
  int command = (int)args[2];
  if (perform(thread) < 0) return DONE;
  if (command == GETNCNT || command == GETZCNT) return finish(thread, count_waiting_threads(args));
  hand_over_semaphores(thread);
  struct semid_ds status;
  if ((command != IPC_STAT && command != SEM_STAT) || !READ(thread, args[3], status)) return DONE;
  replace_real_time(&status.sem_otime);
  replace_real_time(&status.sem_ctime);
  WRITE(thread, args[3], status);
  return DONE;
}

Outcome pass_message(Thread *thread, const long *args) {
  bool sends = thread->call.number == SYS_msgsnd;
  int flags_index = sends ? 3 : 4;
  if (args[flags_index] & IPC_NOWAIT) return RUN;
  long result = perform_instead(thread, with_argument(thread, flags_index, args[flags_index] | IPC_NOWAIT));
  return result == (sends ? -EAGAIN : -ENOMSG) ? park(thread, (Wait){RETRYING, .never_restarts = true})
                                               : report_removal(thread, result);
}

Outcome control_message_queue(Thread *thread, const long *args) {
  int command = (int)args[1];
  struct msqid_ds status;
  if (perform(thread) < 0 || (command != IPC_STAT && command != MSG_STAT) || !READ(thread, args[2], status)) return DONE;
  replace_real_time(&status.msg_stime);
  replace_real_time(&status.msg_rtime);
  replace_real_time(&status.msg_ctime);
  WRITE(thread, args[2], status);
  return DONE;
}
