/*
 * A library for LD_PRELOAD. It holds LevelDB's first compaction until writes have filled the write buffer, and then fails
 * the flush of that buffer. FLUSH_ERROR chooses the call: EMFILE fails the open, ENOSPC a write, and EIO the sync.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define REAL(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))

static _Atomic enum { IDLE, MANUAL, COMPACTING, HELD, SWITCHING, FLUSH_DUE, FLUSHING, FAILED } phase;
static _Thread_local int is_compacting_thread;

static int fails_with(int error) {
  if (!is_compacting_thread || phase != FLUSHING || error != FLUSH_ERROR) return 0;
  phase = FAILED;
  dprintf(STDERR_FILENO, "the flush fails\n");
  errno = error;
  return 1;
}

/* LevelDB writes the lines of its LOG with this call. */
size_t fwrite(const void *bytes, size_t size, size_t count, FILE *file) {
  const char *awaited = phase == IDLE ? "Manual compaction" : "Compacting ";
  if (phase < COMPACTING && memmem(bytes, size * count, awaited, strlen(awaited))) phase++;
  return REAL(fwrite)(bytes, size, count, file);
}

FILE *fopen64(const char *path, const char *mode) {
  int is_new_table = mode[0] == 'w' && strstr(path, ".ldb");
  if (is_new_table && phase == COMPACTING) {
    is_compacting_thread = 1;
    phase = HELD;
    dprintf(STDERR_FILENO, "the compaction is held\n");
    while (phase != FLUSH_DUE) usleep(1000);
  } else if (is_new_table && phase == FLUSH_DUE) {
    phase = FLUSHING;
  } else if (phase == HELD && mode[0] == 'w' && strstr(path, ".log")) {
    phase = SWITCHING;
  }
  return fails_with(EMFILE) ? NULL : REAL(fopen64)(path, mode);
}

int fflush_unlocked(FILE *file) {
  /* The first write to the new log shows that the full buffer was handed over. */
  if (phase == SWITCHING) phase = FLUSH_DUE;
  return fails_with(ENOSPC) ? EOF : REAL(fflush_unlocked)(file);
}

int fdatasync(int descriptor) {
  return fails_with(EIO) ? -1 : REAL(fdatasync)(descriptor);
}
