/*
 * A library for LD_PRELOAD that gives LevelDB's tables a tiny page cache and a slow disk. LevelDB maps its tables, so a
 * miss is a page fault and no call that could be wrapped. The library protects the mappings and handles their faults.
 *
 * SLOW_DISK_FILE names a file that holds a `struct shared`. Nothing changes until its `is_cold` is set.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

#define REAL(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))
/* LevelDB maps no more. */
#define TABLES_MAX 1000
/* The page cache holds what this many reads have fetched. */
#define CACHED_READS_MAX 256
/* One read fetches a whole block. A read that continues the previous one fetches more, as the kernel's read-ahead does. */
#define READ_PAGES 2
#define SEQUENTIAL_READ_PAGES 32
#define FOOTER_BYTES 48
#define FILTER_NAME "filter.leveldb.BuiltinBloomFilter2"

struct shared {
  uint32_t is_cold, delay_us, main_thread_reads, other_reads;
};

struct table {
  char *start;
  /* The size of the blocks of rows. The filter and the index follow them, and stay cached. */
  size_t rows_bytes;
  size_t read_end;
  int descriptor;
};

struct read {
  struct table *table;
  size_t offset, size;
};

static volatile struct shared *shared;
static struct table tables[TABLES_MAX];
static struct read cached[CACHED_READS_MAX];
static size_t read_count, page_bytes;
static int is_cold;
static struct sigaction previous_handler;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static void evict(struct table *table, size_t offset, size_t size) {
  mprotect(table->start + offset, size, PROT_NONE);
  madvise(table->start + offset, size, MADV_DONTNEED);
  posix_fadvise(table->descriptor, offset, size, POSIX_FADV_DONTNEED);
}

static void make_cold(struct table *table) {
  madvise(table->start, table->rows_bytes, MADV_RANDOM);
  evict(table, 0, table->rows_bytes);
}

static struct table *table_at(const char *address) {
  for (struct table *table = tables; table < tables + TABLES_MAX; table++)
    if (table->start != NULL && address >= table->start && address < table->start + table->rows_bytes) return table;
  return NULL;
}

static struct read plan_read(struct table *table, const char *address) {
  size_t offset = (address - table->start) / page_bytes * page_bytes;
  size_t size = page_bytes * (offset > 0 && offset == table->read_end ? SEQUENTIAL_READ_PAGES : READ_PAGES);
  if (size > table->rows_bytes - offset) size = table->rows_bytes - offset;
  table->read_end = offset + size;
  return (struct read){table, offset, size};
}

/* The faulting thread waits for the real disk and for the delay. Other threads go on. */
static void on_fault(int signal, siginfo_t *fault, void *context) {
  int saved_errno = errno;
  pthread_mutex_lock(&lock);
  struct table *table = table_at(fault->si_addr);
  struct read read = table == NULL ? (struct read){0} : plan_read(table, fault->si_addr);
  pthread_mutex_unlock(&lock);
  if (table == NULL) {
    if (previous_handler.sa_flags & SA_SIGINFO) previous_handler.sa_sigaction(signal, fault, context);
    else sigaction(SIGSEGV, &previous_handler, NULL);
    return;
  }
  char last_byte;
  posix_fadvise(table->descriptor, read.offset, read.size, POSIX_FADV_WILLNEED);
  if (pread(table->descriptor, &last_byte, 1, read.offset + read.size - 1) != 1) abort();
  prctl(PR_SET_TIMERSLACK, 1);
  if (shared->delay_us > 0) usleep(shared->delay_us);
  __sync_fetch_and_add(gettid() == getpid() ? &shared->main_thread_reads : &shared->other_reads, 1);

  pthread_mutex_lock(&lock);
  struct read *oldest = &cached[read_count++ % CACHED_READS_MAX];
  if (oldest->table != NULL) evict(oldest->table, oldest->offset, oldest->size);
  *oldest = read;
  mprotect(table->start + read.offset, read.size, PROT_READ);
  pthread_mutex_unlock(&lock);
  errno = saved_errno;
}

/* The handler is installed late, because Node.js installs one of its own when it starts. */
static void *turn_cold(void *unused) {
  while (!shared->is_cold) usleep(1000);
  struct sigaction handler = {.sa_sigaction = on_fault, .sa_flags = SA_SIGINFO};
  sigaction(SIGSEGV, &handler, &previous_handler);
  pthread_mutex_lock(&lock);
  is_cold = 1;
  for (struct table *table = tables; table < tables + TABLES_MAX; table++)
    if (table->start != NULL) make_cold(table);
  pthread_mutex_unlock(&lock);
  return unused;
}

__attribute__((constructor)) static void begin(void) {
  page_bytes = sysconf(_SC_PAGESIZE);
  int descriptor = open(getenv("SLOW_DISK_FILE"), O_RDWR);
  shared = REAL(mmap)(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED, descriptor, 0);
  if (shared == MAP_FAILED) abort();
  close(descriptor);
  pthread_t thread;
  pthread_create(&thread, NULL, turn_cold, NULL);
}

/* A miss is a major fault, as on a real disk. The kernel counts none if it has kept the page after all. */
int getrusage(__rusage_who_t who, struct rusage *usage) {
  static __typeof__(&getrusage) real;
  if (real == NULL) real = REAL(getrusage);
  int result = real(who, usage);
  if (result == 0 && who == RUSAGE_SELF) usage->ru_majflt += shared->main_thread_reads + shared->other_reads;
  return result;
}

static size_t varint_at(const char *bytes) {
  size_t value = 0;
  for (int shift = 0;; shift += 7) {
    value |= (size_t)(*bytes & 0x7f) << shift;
    if ((*bytes++ & 0x80) == 0) return value;
  }
}

/* The footer points to a block that names the filter and gives its offset (LevelDB's doc/table_format.md). */
static size_t filter_offset(const char *start, size_t size) {
  size_t names = varint_at(start + size - FOOTER_BYTES);
  const char *name = memmem(start + names, size - names, FILTER_NAME, strlen(FILTER_NAME));
  return name == NULL ? names : varint_at(name + strlen(FILTER_NAME));
}

static int is_table(int descriptor) {
  char link[32], path[4096];
  snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
  ssize_t length = readlink(link, path, sizeof path);
  return length > 4 && memcmp(path + length - 4, ".ldb", 4) == 0;
}

void *mmap(void *address, size_t size, int protection, int flags, int descriptor, off_t offset) {
  static __typeof__(&mmap) real;
  if (real == NULL) real = REAL(mmap);
  char *start = real(address, size, protection, flags, descriptor, offset);
  if (start == MAP_FAILED || descriptor < 0 || !is_table(descriptor)) return start;
  struct table added = {start, filter_offset(start, size) / page_bytes * page_bytes, 0, dup(descriptor)};
  pthread_mutex_lock(&lock);
  struct table *table = tables;
  while (table->start != NULL) table++;
  *table = added;
  if (is_cold) make_cold(table);
  pthread_mutex_unlock(&lock);
  return start;
}

void *mmap64(void *, size_t, int, int, int, off64_t) __attribute__((alias("mmap")));

int munmap(void *address, size_t size) {
  static __typeof__(&munmap) real;
  if (real == NULL) real = REAL(munmap);
  pthread_mutex_lock(&lock);
  for (struct table *table = tables; table < tables + TABLES_MAX; table++) {
    if (address == NULL || table->start != address) continue;
    for (struct read *read = cached; read < cached + CACHED_READS_MAX; read++)
      if (read->table == table) read->table = NULL;
    close(table->descriptor);
    table->start = NULL;
  }
  pthread_mutex_unlock(&lock);
  return real(address, size);
}
