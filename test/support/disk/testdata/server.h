// A set of numbers behind lines of JSON: server STYLE HOST PORT. Another file supplies the storage.
#pragma once
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define MUST(call) require((long)(call), #call)

enum { MAX_ELEMENTS = 2000 };

extern const char *style;
extern int count, elements[MAX_ELEMENTS];

// Exits if the result is negative.
long require(long result, const char *call);
// Fills `elements`.
void recover(void);
// Makes the last element durable, or exits.
void store(void);
