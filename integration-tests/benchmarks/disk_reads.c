/*
 * Counts a process's calls of pread, with which RocksDB reads its files, and can make them slow.
 * Loaded with LD_PRELOAD.
 *
 * DISK_READS names a file that holds a struct disk, which the benchmark reads and changes.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

struct disk {
  volatile int64_t delay_ns; /* below a second */
  int64_t reads;
  int64_t bytes;
};

static struct disk *disk;

__attribute__((constructor)) static void map_disk(void) {
  const char *file = getenv("DISK_READS");
  int fd = file == NULL ? -1 : open(file, O_RDWR | O_CLOEXEC);
  disk = mmap(NULL, sizeof *disk, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  if (disk == MAP_FAILED) {
    perror("cannot map the file that DISK_READS names");
    abort();
  }
  close(fd);
}

static ssize_t counted(ssize_t bytes) {
  if (bytes > 0 && disk != NULL) {
    struct timespec delay = {0, disk->delay_ns};
    if (delay.tv_nsec > 0) {
      nanosleep(&delay, NULL);
    }
    __atomic_add_fetch(&disk->reads, 1, __ATOMIC_RELAXED);
    __atomic_add_fetch(&disk->bytes, bytes, __ATOMIC_RELAXED);
  }
  return bytes;
}

#define COUNTED(name, offset_type)                                      \
  ssize_t name(int fd, void *target, size_t count, offset_type offset) { \
    static __typeof__(name) *real;                                      \
    if (real == NULL) {                                                 \
      real = (__typeof__(name) *)dlsym(RTLD_NEXT, #name);               \
    }                                                                   \
    return counted(real(fd, target, count, offset));                    \
  }

COUNTED(pread, off_t)
COUNTED(pread64, off64_t)
