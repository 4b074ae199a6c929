// The start-up of a member, and snapshots of it. README.md explains both.
#pragma once
#include "network/network.h"

// startup.c. The functions that other folders call are in threads.h.
// Returns whether a path that a call names is one whose contents may differ between runs.
bool is_stored_path(const Thread *thread, long folder, long address);
bool is_pipe_or_eventfd(const Thread *thread, long fd);

// probes.c
// Returns whether a call only asks what the machine offers, or prints to the log.
bool is_harmless_call(const Thread *thread, const long *args);

// journal.c
// Returns whether a call belongs to a start-up, whatever its arguments.
bool is_startup_call(long number);
// Forgets the calls so far, because their process has been replaced.
void clear_journal(void);
// Notes a call that has returned. Returns false if a snapshot could not reproduce its effect.
bool add_to_journal(const Thread *thread, Syscall call, long result);
void save_journal(Queue *image, const Thread *thread);
// `scratch` is the address of PATH_MAX bytes that the calls may use.
void replay_journal(const char **image, long scratch);

// snapshot.c
// Returns false, and notes the cause, if the program cannot be saved.
bool save_snapshot(Queue *image);
// Turns the only thread, whose program has just been loaded, into the saved process.
void restore_snapshot(const char *image);
// Makes a thread perform a call, which must have the `expected` result.
void repeat_call(Thread *thread, Syscall call, long expected);

#define PUT(image, variable) enqueue(image, (const char *)&(variable), sizeof(variable))
#define TAKE(image, variable) (memcpy(&(variable), *(image), sizeof(variable)), *(image) += sizeof(variable))
