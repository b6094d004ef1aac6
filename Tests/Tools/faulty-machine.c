// Stands before libc and lets one process see a machine that is not well. A file says how, in two numbers of eight
// bytes that can be changed while the process runs: by how many seconds its wall clock is off, and whether its disk
// refuses writes (1), lets them hang (2), refuses those to the database itself but not to its log (3), or takes 0.8 s
// for each flush (4). Clocks that count from the start of the machine go on as they are.
// An optional third number is the seconds that the machine has been suspended, which move its wall and boot clocks.
// Neither memory nor locks are asked for here: allocators look at the clock while they are being made.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

enum { CLOCK_OFF, DISK, SUSPENDED, NUMBERS };
enum { DISK_REFUSES = 1, DISK_HANGS = 2, DISK_TAKES_LOG = 3, DISK_CRAWLS = 4 };

static int64_t number(int which) {
    static const volatile int64_t *numbers;
    if (numbers == NULL) {
        const char *path = getenv("CARILLON_MACHINE_FILE");
        int file = path != NULL ? open(path, O_RDONLY | O_CLOEXEC) : -1;
        if (file < 0) return 0;
        void *memory = mmap(NULL, NUMBERS * sizeof(int64_t), PROT_READ, MAP_SHARED, file, 0);
        close(file);
        if (memory == MAP_FAILED) return 0;
        numbers = memory;
    }
    return numbers[which];
}

int clock_gettime(clockid_t clock, struct timespec *now) {
    int result = (int)syscall(SYS_clock_gettime, clock, now);
    if (result == 0 && clock == CLOCK_REALTIME) now->tv_sec += number(CLOCK_OFF);
    if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_BOOTTIME)) now->tv_sec += number(SUSPENDED);
    return result;
}

int gettimeofday(struct timeval *restrict now, void *restrict zone) {
    (void)zone;
    struct timespec exact;
    if (clock_gettime(CLOCK_REALTIME, &exact) != 0) return -1;
    now->tv_sec = exact.tv_sec;
    now->tv_usec = exact.tv_nsec / 1000;
    return 0;
}

time_t time(time_t *now) {
    struct timespec exact;
    clock_gettime(CLOCK_REALTIME, &exact);
    if (now != NULL) *now = exact.tv_sec;
    return exact.tv_sec;
}

// Whether the file is the database and not its log.
static int is_database(int file) {
    static const char name[] = "/node.sqlite";
    char link[32], path[4096];
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    ssize_t length = readlink(link, path, sizeof path);
    ssize_t rest = length - (ssize_t)(sizeof name - 1);
    return rest >= 0 && memcmp(path + rest, name, sizeof name - 1) == 0;
}

// Whether a write to this file is to fail; comes back late from a disk that hangs. Logs, pipes and sockets are well.
static int is_refused(int file) {
    struct stat status;
    if (number(DISK) == 0 || file <= STDERR_FILENO) return 0;
    if (fstat(file, &status) != 0 || !S_ISREG(status.st_mode)) return 0;
    while (number(DISK) == DISK_HANGS) {
        struct timespec pause = {0, 10000000};
        syscall(SYS_nanosleep, &pause, NULL);
    }
    if (number(DISK) != DISK_REFUSES && (number(DISK) != DISK_TAKES_LOG || !is_database(file))) return 0;
    errno = EROFS;
    return 1;
}

ssize_t write(int file, const void *bytes, size_t count) {
    return is_refused(file) ? -1 : syscall(SYS_write, file, bytes, count);
}

ssize_t pwrite(int file, const void *bytes, size_t count, off_t offset) {
    return is_refused(file) ? -1 : syscall(SYS_pwrite64, file, bytes, count, offset);
}

ssize_t pwrite64(int file, const void *bytes, size_t count, off64_t offset) {
    return is_refused(file) ? -1 : syscall(SYS_pwrite64, file, bytes, count, offset);
}

static int flush(long call, int file) {
    struct timespec pause = {0, 800000000};
    if (number(DISK) == DISK_CRAWLS) syscall(SYS_nanosleep, &pause, NULL);
    return is_refused(file) ? -1 : (int)syscall(call, file);
}

int fsync(int file) { return flush(SYS_fsync, file); }

int fdatasync(int file) { return flush(SYS_fdatasync, file); }
