// Under callgrind a node would take itself for paused, and its timers would fire far too often for the work done. This
// library slows its clocks and waits down, from the time that is written to the file `slow`.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#ifndef FACTOR
#define FACTOR 30
#endif
#ifndef SLOW_FILE
#define SLOW_FILE "slow"
#endif

enum { SECOND = 1000000000 };
static long never, *since = &never;

__attribute__((constructor)) static void map(void) {
    int file = open(SLOW_FILE, O_RDONLY | O_CLOEXEC);
    if (file >= 0) since = mmap(0, sizeof(long), PROT_READ, MAP_SHARED, file, 0);
}

static long real_time(clockid_t clock) {
    struct timespec time;
    syscall(SYS_clock_gettime, clock, &time);
    return time.tv_sec * SECOND + time.tv_nsec;
}

static long ahead[8];  // of the monotonic clock, by clock ID

// Clocks 2 and 3 measure CPU time, and keep their pace.
int clock_gettime(clockid_t clock, struct timespec *time) {
    if (!*since || clock < 0 || clock > 7 || clock == 2 || clock == 3) return syscall(SYS_clock_gettime, clock, time);
    long now = real_time(CLOCK_MONOTONIC);
    if (!ahead[clock]) ahead[clock] = (real_time(clock) - now) | 1;
    now = *since + (now - *since) / FACTOR + ahead[clock];
    *time = (struct timespec){now / SECOND, now % SECOND};
    return 0;
}

static int longer(int milliseconds) {
    return *since && milliseconds > 0 && milliseconds < 1e6 ? milliseconds * FACTOR : milliseconds;
}

int poll(void *files, unsigned long count, int milliseconds) {
    static int (*real)(void *, unsigned long, int);
    if (!real) real = dlsym(RTLD_NEXT, "poll");
    return real(files, count, longer(milliseconds));
}

int epoll_wait(int poller, void *events, int count, int milliseconds) {
    static int (*real)(int, void *, int, int);
    if (!real) real = dlsym(RTLD_NEXT, "epoll_wait");
    return real(poller, events, count, longer(milliseconds));
}

int nanosleep(const struct timespec *time, struct timespec *rest) {
    long length = (time->tv_sec * SECOND + time->tv_nsec) * (*since ? FACTOR : 1);
    return clock_nanosleep(CLOCK_MONOTONIC, 0, &(struct timespec){length / SECOND, length % SECOND}, 0) ? -1 : 0;
}

#ifdef FLUSH_NANOSECONDS
// Stands in for a disk of the node's own, whose flushes take this long by the slowed clocks.
int fsync(int file) { return nanosleep(&(struct timespec){0, FLUSH_NANOSECONDS}, 0), 0; }
int fdatasync(int file) { return fsync(file); }
#endif
