// Records the most CPU time that a node's core thread has used between two of its waits, in nanoseconds, in the eight
// bytes of the file that TURN_FILE names. libzmq polls one descriptor at a time, and the core's wait polls several.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <time.h>

static long *longest;
static int (*real_poll)(void *, unsigned long, int);

__attribute__((constructor)) static void begin(void) {
    real_poll = dlsym(RTLD_NEXT, "poll");
    longest = mmap(0, sizeof(long), PROT_READ | PROT_WRITE, MAP_SHARED, open(getenv("TURN_FILE"), O_RDWR), 0);
}

int poll(void *files, unsigned long count, int milliseconds) {
    static __thread char name[16];
    static __thread long before;
    if (!name[0]) prctl(PR_GET_NAME, name);
    if (count > 1 && strstr(name, "core")) {
        struct timespec time;
        clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
        long now = time.tv_sec * 1000000000 + time.tv_nsec;
        if (before && now - before > *longest) *longest = now - before;
        before = now;
    }
    return real_poll(files, count, milliseconds);
}
