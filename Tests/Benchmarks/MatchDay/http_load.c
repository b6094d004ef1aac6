// Sends prepared HTTP/1.1 requests to ports on loopback at a fixed rate, and prints the result as JSON.
// Usage: http_load kept|plain|tls PER_SECOND CONNECTIONS REQUESTS_FILE PORT...
// Each request in the file ends with a NUL. `plain` and `tls` open a connection for each, and TLS sessions are not
// resumed. The load is open-loop: latency counts from when a request was due. With a rate of 0, a request is due as
// soon as a connection is free. Like CarillonKit, it repeats a request after a 503's Retry-After.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <openssl/ssl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

enum { RESPONSE_BYTES = 8192, SILENCE_SECONDS = 40, ATTEMPTS = 10, RESULTS = 4 };

// What the ack of a `put` can say.
static const char *const result_names[RESULTS] = {"opened", "updated", "refreshed", "unchanged"};

typedef struct {
    const char *text;
    double due, retry_at;
    int attempts;
} request;

typedef struct {
    int socket, port, has_sent, length;
    SSL *tls;
    request *current;
    char response[RESPONSE_BYTES];
} connection;

static connection *connections, **idle;
static request *requests, **deferred;
static double *latencies;
static long count, begun, deferred_count, served, served_at_once, unavailable, failed, results[RESULTS];
static long connection_count, idle_first, idle_count;
static int poller, is_kept;
static SSL_CTX *tls_context;

static double now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec + time.tv_nsec / 1e9;
}

static void disconnect(connection *c) {
    if (c->tls) SSL_shutdown(c->tls);
    SSL_free(c->tls);
    close(c->socket);
    c->tls = NULL;
    c->socket = -1;
}

// A combined request has succeeded only if all of its parts have, and the last one in `then` is the first that failed.
static int status_of(const connection *c) {
    int status = c->length > 12 ? atoi(c->response + 9) : 0;
    for (const char *part = strstr(c->response, "\"then\":"); part && (part = strstr(part + 1, "\"status\":"));)
        if (atoi(part + 9) >= 300) return atoi(part + 9);
    return status;
}

// Negative if the response names no delay.
static double retry_seconds(const char *response) {
    const char *header = strcasestr(response, "\r\nRetry-After:"), *field = strstr(response, "\"retry_ms\":");
    return header ? atoi(header + 14) : field ? atoi(field + 11) / 1e3 : -1;
}

static void count_result(const char *response) {
    const char *field = strstr(response, "\"result\":\"");
    for (int i = 0; field && i < RESULTS; i++)
        results[i] += strncmp(field + 10, result_names[i], strlen(result_names[i])) == 0;
}

static void finish(connection *c) {
    int status = status_of(c);
    double delay = status == 503 ? retry_seconds(c->response) : -1;
    unavailable += status == 503;
    if (status == 200 || status == 202) {
        latencies[served++] = now() - c->current->due;
        served_at_once += c->current->attempts == 0;
        count_result(c->response);
    } else if (delay >= 0 && ++c->current->attempts < ATTEMPTS) {
        c->current->retry_at = now() + delay;
        deferred[deferred_count++] = c->current;
    } else if (failed++ < 3) {
        fprintf(stderr, "request failed: %s\n", c->length ? c->response : "no response");
    }
    if (!is_kept || !status || strcasestr(c->response, "\r\nConnection: close")) disconnect(c);
    c->current = NULL;
    idle[(idle_first + idle_count++) % connection_count] = c;
}

// The number of bytes moved; 0 if the socket is not ready, and -1 if it is closed.
static int transfer(connection *c, int writes, char *bytes, int size) {
    if (c->tls) {
        int moved = writes ? SSL_write(c->tls, bytes, size) : SSL_read(c->tls, bytes, size);
        int error = SSL_get_error(c->tls, moved);
        return moved > 0 ? moved : error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE ? 0 : -1;
    }
    int moved = writes ? write(c->socket, bytes, size) : read(c->socket, bytes, size);
    return moved > 0 ? moved : moved < 0 && errno == EAGAIN ? 0 : -1;
}

static int has_whole_response(const connection *c) {
    const char *end = strstr(c->response, "\r\n\r\n"), *length = strcasestr(c->response, "\r\nContent-Length:");
    return end && length && c->response + c->length >= end + 4 + atoi(length + 17);
}

static void advance(connection *c) {
    if (!c->current) return disconnect(c);
    int moved;
    if (!c->has_sent) {
        // A request is far smaller than a socket's buffer, so it is written whole or not at all.
        moved = transfer(c, 1, (char *)c->current->text, strlen(c->current->text));
        c->has_sent = moved > 0;
        if (moved < 0) finish(c);
        return;
    }
    while ((moved = transfer(c, 0, c->response + c->length, RESPONSE_BYTES - 1 - c->length)) > 0) {
        c->response[c->length += moved] = 0;
        if (has_whole_response(c)) return finish(c);
    }
    if (moved < 0) c->length = 0, finish(c);
}

static void open_connection(connection *c) {
    struct sockaddr_in address = {AF_INET, htons(c->port), {htonl(INADDR_LOOPBACK)}, {0}};
    c->socket = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    setsockopt(c->socket, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    connect(c->socket, (struct sockaddr *)&address, sizeof address);
    if (!tls_context) return;
    c->tls = SSL_new(tls_context);
    SSL_set_fd(c->tls, c->socket);
    SSL_set_connect_state(c->tls);
}

static void begin(request *r) {
    connection *c = idle[idle_first++ % connection_count];
    idle_count--;
    c->current = r;
    c->has_sent = c->length = c->response[0] = 0;
    int is_new = c->socket < 0;
    if (is_new) open_connection(c);
    advance(c);
    if (!is_new || c->socket < 0) return;
    // Loopback usually connects at once. Waiting for EPOLLOUT would then only wake this process for nothing.
    int is_connected = c->has_sent || (c->tls && SSL_want_read(c->tls));
    struct epoll_event event = {EPOLLIN | EPOLLET | (is_connected ? 0 : EPOLLOUT), {.ptr = c}};
    epoll_ctl(poller, EPOLL_CTL_ADD, c->socket, &event);
}

static void begin_due(double start, double rate) {
    double time = now();
    for (long i = deferred_count - 1; i >= 0 && idle_count; i--) {
        request *r = deferred[i];
        if (r->retry_at > time) continue;
        deferred[i] = deferred[--deferred_count];
        begin(r);
    }
    while (begun < count && idle_count) {
        requests[begun].due = rate ? start + begun / rate : time;
        if (requests[begun].due > time) return;
        begin(&requests[begun++]);
    }
}

static void read_requests(const char *path) {
    int file = open(path, O_RDONLY);
    long size = lseek(file, 0, SEEK_END);
    const char *text = mmap(NULL, size, PROT_READ, MAP_PRIVATE | MAP_POPULATE, file, 0);
    if (text == MAP_FAILED) exit(66);
    for (const char *next = text; next < text + size; next += strlen(next) + 1) count++;
    requests = calloc(count, sizeof *requests);
    deferred = calloc(count, sizeof *deferred);
    latencies = calloc(count, sizeof *latencies);
    for (long i = 0; i < count; i++, text += strlen(text) + 1) requests[i].text = text;
}

// The order of preference is that of iOS. It decides most of a handshake's cost.
static void prepare_tls(void) {
    tls_context = SSL_CTX_new(TLS_client_method());
    SSL_CTX_set1_groups_list(tls_context, "X25519:P-256:P-384");
    SSL_CTX_set_ciphersuites(tls_context, "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384");
}

int main(int argument_count, char **arguments) {
    if (argument_count < 6) return 64;
    signal(SIGPIPE, SIG_IGN);
    is_kept = strcmp(arguments[1], "kept") == 0;
    if (strcmp(arguments[1], "tls") == 0) prepare_tls();
    read_requests(arguments[4]);
    poller = epoll_create1(0);
    connection_count = atol(arguments[3]);
    connections = calloc(connection_count, sizeof *connections);
    idle = calloc(connection_count, sizeof *idle);
    struct rlimit files;
    getrlimit(RLIMIT_NOFILE, &files);
    setrlimit(RLIMIT_NOFILE, &(struct rlimit){files.rlim_max, files.rlim_max});
    for (; idle_count < connection_count; idle_count++) {
        idle[idle_count] = &connections[idle_count];
        idle[idle_count]->socket = -1;
        idle[idle_count]->port = atoi(arguments[5 + idle_count % (argument_count - 5)]);
    }
    double rate = atof(arguments[2]), start = now(), heard_at = start;
    while (served + failed < count && now() < heard_at + SILENCE_SECONDS) {
        begin_due(start, rate);
        struct epoll_event events[64];
        int is_paced = rate && begun < count && idle_count;
        int wait_ms = is_paced ? 1 + 1000 / rate : 10, ready = epoll_wait(poller, events, 64, wait_ms);
        for (int i = 0; i < ready; i++) advance(events[i].data.ptr);
        if (ready > 0) heard_at = now();
    }
    printf("{\"requests\":%ld,\"served_at_once\":%ld,\"unavailable\":%ld,\"seconds\":%f,\"latencies\":[", count,
           served_at_once, unavailable, now() - start);
    for (long i = 0; i < served; i++) printf("%s%f", i ? "," : "", latencies[i]);
    printf("],\"results\":{");
    for (int i = 0; i < RESULTS; i++) printf("%s\"%s\":%ld", i ? "," : "", result_names[i], results[i]);
    puts("}}");
    return 0;
}
