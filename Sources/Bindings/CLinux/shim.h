// What Glibc's Swift module leaves out: epoll, eventfd, timerfd, signalfd, thread names, getrusage helpers.
// No binding may define _GNU_SOURCE. FoundationEssentials imports Glibc without it, and the compiler refuses two
// definitions of a type such as fd_set. So the few GNU extensions that Carillon calls are declared here.
#pragma once
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/stat.h>
#include <locale.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <arpa/inet.h>
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <semaphore.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <spawn.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/sysmacros.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/timerfd.h>
#include <sys/types.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <termios.h>
#include <time.h>
#include <unistd.h>

extern char **environ;
extern int accept4(int, struct sockaddr *, socklen_t *, int);
extern int pthread_setname_np(pthread_t, const char *);
extern int sched_getaffinity(pid_t, size_t, cpu_set_t *);
extern int setns(int, int);
extern char *strptime(const char *, const char *, struct tm *);
extern int wcwidth(wchar_t);
#define CRL_CLONE_NEWNET 0x40000000
#define CRL_EAI_NODATA (-5)

static inline int crl_set_thread_name(const char *name) {
    return pthread_setname_np(pthread_self(), name);
}
static inline int crl_processor_count(void) {
    cpu_set_t set;
    if (sched_getaffinity(0, sizeof set, &set) != 0) return (int)sysconf(_SC_NPROCESSORS_ONLN);
    return __sched_cpucount(sizeof set, &set);
}
// d_name is a fixed array, which Swift imports as a tuple.
static inline const char *crl_entry_name(const struct dirent *entry) {
    return entry->d_name;
}
static inline int crl_terminal_size(int fd, uint16_t *rows, uint16_t *columns) {
    struct winsize size;
    if (ioctl(fd, TIOCGWINSZ, &size) != 0) return -1;
    *rows = size.ws_row;
    *columns = size.ws_col;
    return 0;
}
// The columns of a code point, whatever the user's locale; -1 for a control character or an unknown one.
static inline int crl_columns(locale_t utf8, uint32_t code_point) {
    locale_t former = uselocale(utf8);
    int columns = wcwidth((wchar_t)code_point);
    uselocale(former);
    return columns;
}
// LC_CTYPE_MASK is not imported. NULL if the locale is missing, and crl_columns then knows only ASCII.
static inline locale_t crl_utf8_locale(void) {
    return newlocale(LC_CTYPE_MASK, "C.UTF-8", NULL);
}
// errno is a macro over a call; Swift cannot import it without Glibc's overlay.
static inline int crl_errno(void) {
    return errno;
}
// prctl is variadic. The caller dies with SIGTERM when its parent does, so that no child outlives a killed demo or
// test.
static inline int crl_end_with_parent(void) {
    return prctl(PR_SET_PDEATHSIG, SIGTERM);
}
// No core dump, and no look into the memory by processes without CAP_SYS_PTRACE.
static inline int crl_hide_memory(void) {
    return prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);
}
// Has jemalloc return freed memory now, and from now on by one thread. Does nothing with another allocator.
static inline void crl_return_freed_memory(void) {
    int (*control)(const char *, void *, size_t *, void *, size_t) = dlsym(NULL, "mallctl");
    if (!control) return;
    control("thread.tcache.flush", NULL, NULL, NULL, 0);
    control("arena.4096.purge", NULL, NULL, NULL, 0);  // 4096 is MALLCTL_ARENAS_ALL
    size_t threads = 1;
    _Bool on = 1;
    control("max_background_threads", NULL, NULL, &threads, sizeof threads);
    control("background_thread", NULL, NULL, &on, sizeof on);
}
// The wait status macros are not imported.
static inline int crl_exited(int status) {
    return WIFEXITED(status);
}
static inline int crl_exit_status(int status) {
    return WEXITSTATUS(status);
}
static inline int crl_term_signal(int status) {
    return WTERMSIG(status);
}
// No wrapper in this glibc's headers.
#include <sys/syscall.h>
static inline int crl_pidfd_open(int process) {
    return (int)syscall(SYS_pidfd_open, process, 0);
}
static inline char **crl_environment(void) {
    return environ;
}
// open(2) is variadic; Swift imports no variadic functions. `mode` matters only with O_CREAT.
static inline int crl_open(const char *path, int flags, mode_t mode) {
    return open(path, flags, mode);
}
// fcntl(2) is variadic too.
static inline int crl_is_open(int descriptor) {
    return fcntl(descriptor, F_GETFD) >= 0;
}
// SIG_IGN is a cast macro. A peer that goes away, or a file that reaches the limit of its size, must be an error of
// write(2), not the end of the process.
static inline void crl_survive_failed_writes(void) {
    signal(SIGPIPE, SIG_IGN);
    signal(SIGXFSZ, SIG_IGN);
}

// The device, inode and size of a path, without its times.
static inline int crl_file_identity(const char *path, uint64_t *device, uint64_t *number, uint64_t *size) {
    struct statx found;
    if (syscall(SYS_statx, AT_FDCWD, path, 0, STATX_INO | STATX_SIZE, &found) == 0) {
        *device = makedev(found.stx_dev_major, found.stx_dev_minor);
        *number = found.stx_ino;
        *size = found.stx_size;
        return 0;
    }
    // Some container runtimes forbid the call.
    struct stat plain;
    if (stat(path, &plain) != 0) return -1;
    *device = plain.st_dev;
    *number = plain.st_ino;
    *size = plain.st_size;
    return 0;
}

// `end` is a time of the monotonic clock, which nobody can set.
extern int sem_clockwait(sem_t *, clockid_t, const struct timespec *);
static inline int crl_sem_wait_until(sem_t *semaphore, const struct timespec *end) {
    return sem_clockwait(semaphore, CLOCK_MONOTONIC, end);
}
