// Named pipes, System V objects, and what a process reads about itself.
#include "probe.h"
#include <sys/msg.h>
#include <sys/sem.h>

PROBE(making_nodes) {
  struct stat status;
  CALL(mknod, "pipe", S_IFIFO | 0640);
  CALL(mknodat, AT_FDCWD, "pipe", S_IFIFO | 0640);
  CALL(mknodat, AT_FDCWD, "missing/pipe", S_IFIFO | 0640);
  CALL(mknodat, AT_FDCWD, BAD_ADDRESS, S_IFIFO | 0640);
  CALL(mknod, "folder", S_IFDIR | 0700);
  CALL(mknod, "plain", 0600);
  CALL(mknod, "replaced", S_IFREG | 0600);
  CALL(write, open("plain", O_WRONLY), "x", 1);
  CALL(rename, "pipe", "replaced");
  SHOW(stat("replaced", &status) + status.st_mode);
  CALL(mknod, "pipe", S_IFIFO | 0600);
  CALL(rename, "plain", "pipe");
  show_file("pipe");
  CALL(mknod, "removed", S_IFIFO | 0600);
  CALL(unlink, "removed");
}

PROBE(opening_pipes) {
  char text[8] = "";
  mkfifo("pipe", 0600);
  CALL(open, "pipe", O_WRONLY | O_NONBLOCK);
  CALL(open, "pipe", O_RDONLY | O_CREAT | O_EXCL, 0600);
  close(CALL(open, "pipe", O_RDWR));
  close(CALL(open, "pipe", O_RDONLY | O_NONBLOCK));

  // The writer is gone before the reader runs again.
  LATER(write(open("pipe", O_WRONLY), "first", 5));
  int fd = CALL(openat, AT_FDCWD, "pipe", O_RDONLY);
  SHOW(fcntl(fd, F_GETFL) & O_NONBLOCK);
  CALL(read, fd, text, sizeof text - 1);
  SHOW_TEXT(text);
  CALL(read, fd, text, 1);
  close(fd);
  wait(NULL);

  LATER(read(open("pipe", O_RDONLY), text, 1));
  fd = CALL(creat, "pipe", 0600);
  CALL(write, fd, "x", 1);
  wait(NULL);
  signal(SIGPIPE, SIG_IGN);
  CALL(write, fd, "x", 1);
  // An open writer lets a reader pass, and the other way around.
  int reader = CALL(open, "pipe", O_RDONLY);
  close(CALL(open, "pipe", O_WRONLY));
  close(reader);
  close(fd);

  // A reader that waits counts as one.
  LATER(while (open("pipe", O_WRONLY | O_NONBLOCK) < 0) usleep(1000));
  close(CALL(open, "pipe", O_RDONLY));
  wait(NULL);
}

PROBE(interrupting_pipes) {
  mkfifo("pipe", 0600);
  interrupt_repeatedly(0);
  CALL(open, "pipe", O_RDONLY);
  CALL(open, "pipe", O_WRONLY);
  CALL(open, "pipe", O_WRONLY | O_NONBLOCK);
  interrupt_repeatedly(SA_RESTART);
  LATER(open("pipe", O_WRONLY));
  CALL(open, "pipe", O_RDONLY);
}

#define OPERATION(number, change, flags) (&(struct sembuf){number, change, flags})

static void await_count(int set, int number, int command) {
  while (semctl(set, number, command) != 1) usleep(1000);
}

PROBE(semaphores) {
  struct semid_ds status;
  int set = TRY(semget, IPC_PRIVATE, 2, 0600);
  SHOW(semctl(set, 0, IPC_STAT, &status) + status.sem_otime);
  CALL(semop, set, OPERATION(0, -1, IPC_NOWAIT), 1);
  CALL(semop, set, ((struct sembuf[]){{0, -1, 0}, {2, 1, 0}}), 2);
  CALL(semop, set, OPERATION(0, -1, 0), 0);
  CALL(semop, set, BAD_ADDRESS, 1);
  CALL(semop, set, ((struct sembuf[]){{0, 1, 0}, {0, -1, 0}, {0, 0, 0}}), 3);
  CALL(semtimedop, set, OPERATION(0, -1, 0), 1, MILLISECOND);
  CALL(semtimedop, set, OPERATION(0, -1, 0), 1, BAD_TIME);
  SHOW(semctl(set, 0, IPC_STAT, &status) + (labs(status.sem_otime - time(NULL)) < 60));

  LATER(await_count(set, 0, GETNCNT); semop(set, OPERATION(0, 2, 0), 1));
  CALL(semtimedop, set, OPERATION(0, -1, 0), 1, MINUTE);
  CALL(semctl, set, 0, GETVAL);
  // The value is 0 only for a moment.
  LATER(await_count(set, 0, GETZCNT); semctl(set, 0, SETVAL, 0); semctl(set, 0, SETVAL, 1));
  CALL(semop, set, OPERATION(0, 0, 0), 1);
  while (wait(NULL) > 0) continue;

  LATER(semop(set, ((struct sembuf[]){{0, -1, SEM_UNDO}, {1, 1, 0}}), 2); usleep(5000));
  CALL(semop, set, OPERATION(1, -1, 0), 1);
  CALL(semop, set, OPERATION(0, -1, 0), 1);

  interrupt_repeatedly(SA_RESTART);
  CALL(semop, set, OPERATION(0, -1, 0), 1);
  signal(SIGALRM, SIG_IGN);
  LATER(await_count(set, 0, GETNCNT); semctl(set, 0, IPC_RMID));
  CALL(semop, set, OPERATION(0, -1, 0), 1);
  CALL(semop, set, OPERATION(0, -1, 0), 1);
}

PROBE(message_queues) {
  struct {
    long type;
    char text[8];
  } message = {2, "hello"};
  struct msqid_ds status;
  int queue = TRY(msgget, IPC_PRIVATE, 0600);
  CALL(msgctl, queue, IPC_STAT, &status);
  SHOW(status.msg_stime + (labs(status.msg_ctime - time(NULL)) < 60));
  status.msg_qbytes = sizeof message.text;
  CALL(msgctl, queue, IPC_SET, &status);
  CALL(msgrcv, queue, &message, sizeof message.text, 0, IPC_NOWAIT);
  LATER(msgsnd(queue, &message, 6, 0));
  CALL(msgrcv, queue, &message, sizeof message.text, 2, 0);
  CALL(msgsnd, queue, &message, 6, 0);
  CALL(msgsnd, queue, &message, 6, IPC_NOWAIT);
  LATER(msgrcv(queue, &message, sizeof message.text, 0, 0));
  CALL(msgsnd, queue, &message, 6, 0);
  interrupt_repeatedly(SA_RESTART);
  CALL(msgrcv, queue, &message, sizeof message.text, 3, 0);
  CALL(msgctl, queue, IPC_RMID);
  CALL(msgsnd, queue, &message, 6, 0);
}

// Returns the text of a file. It stays valid until the next call.
static char *read_text(const char *format, int pid) {
  static char text[8192];
  snprintf(text, sizeof text, format, pid);
  int fd = open(text, O_RDONLY);
  long count = read(fd, text, sizeof text - 1);
  text[count < 0 ? 0 : count] = '\0';
  close(fd);
  return text;
}

PROBE(process_files) {
  int pid, parent, threads, fields = 1;
  char name[16], state;
  const char *text = read_text("/proc/self/stat", 0);
  sscanf(text, "%d (%15[^)]) %c %d %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %d", &pid, name, &state, &parent,
         &threads);
  while ((text = strchr(text + 1, ' '))) fields++;
  SHOW_TEXT(name);
  SHOW(pid == getpid() && parent == getppid() && state == 'R');
  SHOW(threads * 100 + fields);
  SHOW(atoi(strstr(read_text("/proc/self/status", 0), "\nPid:") + 5) == getpid());
  SHOW(atoi(strstr(read_text("/proc/self/status", 0), "\nUid:") + 5) == (int)getuid());

  int child = fork();
  if (child == 0) _exit(0);
  waitid(P_PID, child, &(siginfo_t){0}, WEXITED | WNOWAIT);
  SHOW(strstr(read_text("/proc/%d/stat", child), ") Z ") != NULL);
  wait(NULL);
  SHOW(strlen(read_text("/proc/%d/stat", child)) + strlen(read_text("/proc/%d/statm", child)));

  char first[40];
  for (const char *const *path = (const char *[]){"/proc/sys/kernel/random/uuid", "/proc/sys/kernel/random/boot_id", NULL}; *path;
       path++) {
    SHOW(snprintf(first, sizeof first, "%.39s", read_text(*path, 0)));
    SHOW(strcmp(first, read_text(*path, 0)) == 0);
  }
}

PROBE(machine_files) {
  const char *paths[] = {"/proc/mounts",
                         "/proc/self/mountinfo",
                         "/proc/self/limits",
                         "/proc/net/dev",
                         "/proc/vmstat",
                         "/proc/sys/fs/file-max",
                         "/proc/sys/vm/max_map_count",
                         "/sys/class/net/lo/address",
                         "/sys/devices/system/cpu/cpu0/topology/core_id"};
  for (unsigned i = 0; i < sizeof paths / sizeof *paths; i++)
    SHOW(access(paths[i], R_OK) == 0 && *read_text(paths[i], 0) != '\0');
  SHOW(strstr(read_text("/proc/mounts", 0), " /proc proc ") != NULL);
  CALL(open, "/proc/missing", O_RDONLY);
  CALL(open, "/sys/missing", O_RDONLY);
}

// It stops at a billion turns.
static int calibrates(long first_turns, long duration) {
  for (long turns = first_turns; turns < 1 << 30; turns *= 2) {
    long start = read_clock(CLOCK_MONOTONIC);
    for (volatile long turn = 0; turn < turns; turn++) continue;
    if (read_clock(CLOCK_MONOTONIC) - start >= duration) return 1;
  }
  return 0;
}

PROBE(calibrating) {
  SHOW(calibrates(1, 1000));
  SHOW(calibrates(1, 1000000));
  SHOW(calibrates(2000, 20000000));
}
