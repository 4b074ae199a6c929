// Allocation, and a queue of bytes.
#include "machine/machine.h"

void *resize(void *block, size_t size) {
  void *resized = realloc(block, MAX(size, 1));
  if (!resized) refuse("internal", "realloc: %m");
  return resized;
}

void *allocate(size_t size) { return memset(resize(nullptr, size), 0, size); }

void enqueue(Queue *queue, const char *bytes, long size) {
  if (size == 0) return;
  if (queue->end + size > queue->capacity) {
    long length = queue->end - queue->start;
    if (length > 0) memmove(queue->bytes, queue->bytes + queue->start, length);
    long capacity = 2 * (length + size);
    *queue = (Queue){.bytes = resize(queue->bytes, capacity), .end = length, .capacity = capacity};
  }
  memcpy(queue->bytes + queue->end, bytes, size);
  queue->end += size;
}

void clear_queue(Queue *queue) {
  free(queue->bytes);
  *queue = (Queue){0};
}

long write_queue(Queue *queue, int fd) {
  if (!queue->bytes) return 0;
  long count = write(fd, queue->bytes + queue->start, queue->end - queue->start);
  if (count < 0 && errno == EAGAIN) return 0;
  queue->start += count;
  if (count < 0 || queue->start == queue->end) clear_queue(queue);
  return count;
}
