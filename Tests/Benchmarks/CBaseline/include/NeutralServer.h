// The other end of the transport benchmarks, and the processes they run in.
#pragma once
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/// Serves HTTP/2 over TLS on a free port of 127.0.0.1 with nghttp2 and OpenSSL on one thread: every request gets 200
/// and an apns-id. Writes the port and a newline to stdout, then runs until stdin ends. 0 when it ended so, else 1.
/// Answers are held back for `delay_ms`. For each byte on stdin it writes the number of answers so far as a uint64_t.
int32_t crl_neutral_server(const char *certificate_file, const char *key_file, int32_t delay_ms);

/// Sees every push. `received` gets the path and the first KiB of the body, and its result is passed to `answered`.
/// `json` gets it too, and returns a response body that is never freed, or NULL to respond as APNs does.
/// Times are nanoseconds of CLOCK_MONOTONIC.
typedef struct {
    uint64_t (*received)(const char *path, const char *body, int64_t now);
    void (*answered)(uint64_t note, int64_t now);
    const char *(*json)(uint64_t note);
    uint32_t streams;  // allowed on each connection
} crl_observer;

/// `crl_neutral_server` with an observer. It also creates channels, and needs a `delay_ms` above 0.
int32_t crl_observed_server(const char *certificate_file, const char *key_file, int32_t delay_ms, crl_observer hooks);

/// Pins this process to a CPU. 0 when done.
int32_t crl_pin(int32_t cpu);

/// Starts a program (looked up in PATH) pinned to `cpu`. Its stdin and stdout are pipes whose other ends are returned;
/// its stderr is kept. `arguments` ends with NULL. A negative `cpu` means any. The process id, or -1.
int32_t crl_spawn(const char *const *arguments, int32_t cpu, int32_t *to_stdin, int32_t *from_stdout);

/// Waits for a process; its exit status, and its CPU time (user and system) in microseconds.
int32_t crl_wait(int32_t process, double *cpu_microseconds);

/// CPU time of this process so far (user and system), in microseconds.
double crl_cpu_microseconds(void);

/// Resident memory of this process at its peak, in KiB.
int64_t crl_peak_memory(void);

#ifdef __cplusplus
}
#endif
