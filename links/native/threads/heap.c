// Copies of a process's memory, which show what a loop changes.
#include "threads/threads.h"

enum { MAX_REGIONS = 1024, MAX_REGION_SIZE = 64 << 20, COMPARED_PAGES = 256, FIRST_PENDING_CAPACITY = 1024 };
// The part of a stack that is copied ends this far below the current call.
enum { STACK_MARGIN = 16 << 10 };

typedef struct CopiedRegion {
  long start, size;
  char *bytes;
  bool *has_changed;  // For each page, whether any comparison has found a difference.
} CopiedRegion;

// These are for the visitors of regions.
static HeapCopy *new_copy;
static HeapParts copied_parts;
static bool has_large_region;
// A comparison changes the copy only at its end, so that visitors can read the previous state.
static struct {
  uint64_t *word, value;
} *pending_words;
static long pending_count, pending_capacity;

void drop_heap_copy(HeapCopy *copy) {
  for (int i = 0; i < copy->count; i++) {
    free(copy->regions[i].bytes);
    free(copy->regions[i].has_changed);
  }
  free(copy->regions);
  *copy = (HeapCopy){0};
}

static const CopiedRegion *find_copied_region(const HeapCopy *copy, long address) {
  for (int i = 0; i < copy->count; i++)
    if (address >= copy->regions[i].start && address < copy->regions[i].start + copy->regions[i].size) return &copy->regions[i];
  return nullptr;
}

// Adds the parts of a range that the copy lacks.
static void add_range(long start, long end) {
  while (start < end && new_copy->count < MAX_REGIONS) {
    const CopiedRegion *known = find_copied_region(new_copy, start);
    if (known) {
      start = known->start + known->size;
      continue;
    }
    long size = end - start;
    for (int i = 0; i < new_copy->count; i++)
      if (new_copy->regions[i].start > start) size = MIN(size, new_copy->regions[i].start - start);
    new_copy->regions = resize(new_copy->regions, (new_copy->count + 1) * sizeof(CopiedRegion));
    new_copy->regions[new_copy->count++] = (CopiedRegion){.start = start, .size = size};
    new_copy->size += size;
    start += size;
  }
}

static void copy_region(Thread *thread, const Region *region) {
  bool is_wanted = region->inode == 0 || region->is_shared || copied_parts == ALL_DATA;
  if (is_wanted && region->is_writable && region->end - region->start <= MAX_REGION_SIZE) add_range(region->start, region->end);
}

static void copy_data_region(Thread *thread, const Region *region) {
  if (region->start == VDSO_ADDRESS) return;
  has_large_region |= region->is_writable && region->end - region->start > MAX_REGION_SIZE;
  Region rest = *region;
  FOR_EACH_THREAD(other) {
    // The kernel may have joined a stack with the heap above it. glibc keeps the thread's descriptor at the top of the stack.
    long stack = (long)other->registers.rsp;
    long top = (long)other->registers.fs_base;
    if (other->process != thread->process || stack < region->start || stack >= region->end) continue;
    bool has_top = top > stack && top < region->end;
    if (!has_top && copied_parts == HEAP) return;
    if (has_top) rest.start = copied_parts == HEAP ? top : MAX(region->start, (stack - STACK_MARGIN) & (long)PAGE_MASK);
    break;
  }
  copy_region(thread, &rest);
}

bool copy_heap(HeapCopy *copy, Thread *thread, HeapParts parts, long max_size) {
  new_copy = copy;
  copied_parts = parts;
  has_large_region = false;
  for_each_region(thread, parts == HEAP_AND_STACKS ? copy_region : copy_data_region);
  if (parts != HEAP_AND_STACKS && (has_large_region || copy->count == MAX_REGIONS || copy->size > max_size)) {
    drop_heap_copy(copy);
    return false;
  }
  for (CopiedRegion *region = copy->regions; region < copy->regions + copy->count; region++) {
    if (region->bytes) continue;
    region->bytes = allocate(region->size);
    region->has_changed = allocate(howmany(region->size, PAGE_SIZE));
    read_memory(thread, region->start, region->bytes, region->size);
  }
  return true;
}

bool is_copied(const HeapCopy *copy, long address) { return find_copied_region(copy, address) != nullptr; }

uint64_t read_copied_word(const HeapCopy *copy, long address) {
  const CopiedRegion *region = address % 8 == 0 ? find_copied_region(copy, address) : nullptr;
  return region ? ((const uint64_t *)region->bytes)[(address - region->start) / 8] : 0;
}

static void update_later(uint64_t *word, uint64_t value) {
  if (pending_count == pending_capacity) {
    pending_capacity = MAX(2 * pending_capacity, FIRST_PENDING_CAPACITY);
    pending_words = resize(pending_words, pending_capacity * sizeof *pending_words);
  }
  pending_words[pending_count].word = word;
  pending_words[pending_count++].value = value;
}

// Compares `size` bytes at the offset `start` of a region. Memory that is gone reads as zeros.
static bool compare_pages(const CopiedRegion *region, long start, long size, const Thread *thread, ChangeVisitor *visit) {
  static uint64_t words[COMPARED_PAGES * PAGE_SIZE / sizeof(uint64_t)];
  if (!read_memory(thread, region->start + start, words, size))
    read_memory(thread, region->start + start, memset(words, 0, size), size);
  uint64_t *copied = (uint64_t *)(region->bytes + start);
  for (long page = 0; page < size; page += PAGE_SIZE) {
    long end = MIN(size, page + (long)PAGE_SIZE);
    if (memcmp(&words[page / 8], &copied[page / 8], end - page) == 0) continue;
    region->has_changed[(start + page) / PAGE_SIZE] = true;
    for (long i = page / 8; i < end / 8; i++) {
      if (words[i] == copied[i]) continue;
      if (!visit(thread, region->start + start + 8 * i, copied[i], words[i])) return false;
      update_later(&copied[i], words[i]);
    }
  }
  return true;
}

static bool compare_regions(const HeapCopy *copy, const Thread *thread, bool is_thorough, ChangeVisitor *visit) {
  for (const CopiedRegion *region = copy->regions; region < copy->regions + copy->count; region++) {
    long page_count = howmany(region->size, PAGE_SIZE);
    for (long first = 0, count; first < page_count; first += MAX(count, 1)) {
      count = 0;
      while (count < COMPARED_PAGES && first + count < page_count && (is_thorough || region->has_changed[first + count])) count++;
      long start = first * (long)PAGE_SIZE;
      if (count > 0 && !compare_pages(region, start, MIN(count * (long)PAGE_SIZE, region->size - start), thread, visit))
        return false;
    }
  }
  return true;
}

bool compare_heap(const HeapCopy *copy, const Thread *thread, bool is_thorough, ChangeVisitor *visit) {
  pending_count = 0;
  bool is_complete = compare_regions(copy, thread, is_thorough, visit);
  for (long i = 0; i < pending_count; i++) *pending_words[i].word = pending_words[i].value;
  return is_complete;
}
