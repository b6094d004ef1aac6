// A server that favours no client: plain C, level-triggered epoll, no work besides HTTP/2 and TLS.
#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include "NeutralServer.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <nghttp2/nghttp2.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

enum { READ_SIZE = 16384, WRITE_SIZE = 16384, DELAYED_MAX = 65536 };

typedef struct {
    int fd;
    SSL *ssl;
    nghttp2_session *session;
    int open;
    size_t held;  // bytes in `out` that are not written yet
    uint8_t out[WRITE_SIZE];
} connection;

// What is kept of a request for the observer until its last frame arrives.
typedef struct {
    size_t length;
    char path[256], body[1024];
} request;

static crl_observer observer = {.streams = 1000};
static uint64_t counter = 1;
static uint64_t answers, channels;

// A ring of the requests whose answers are held back. All wait equally long, so the oldest is due first.
static struct {
    connection *c;  // NULL when the connection has ended
    int32_t stream;
    int64_t due;
    int creates_channel, reads_channel;
    uint64_t note;
} delayed[DELAYED_MAX];
static size_t first, last;
static int64_t delay_ns, now_ns;

static void read_clock(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    now_ns = time.tv_sec * 1000000000ll + time.tv_nsec;
}

// An apns-id cannot be predicted, so it is different each time and never compresses.
static void make_id(char *target) {
    static const char digits[] = "0123456789ABCDEF";
    uint64_t a = (counter++) * 0x9e3779b97f4a7c15ull, b = a ^ (a >> 29);
    for (int i = 0; i < 36; i++) {
        if (i == 8 || i == 13 || i == 18 || i == 23) {
            target[i] = '-';
            continue;
        }
        b = b * 6364136223846793005ull + 1442695040888963407ull;
        target[i] = digits[b >> 60];
    }
}

static void answer(nghttp2_session *session, int32_t stream) {
    char id[36];
    make_id(id);
    nghttp2_nv fields[2] = {
        {(uint8_t *)":status", (uint8_t *)"200", 7, 3, NGHTTP2_NV_FLAG_NONE},
        {(uint8_t *)"apns-id", (uint8_t *)id, 7, 36, NGHTTP2_NV_FLAG_NO_INDEX},
    };
    nghttp2_submit_response(session, stream, fields, 2, NULL);
    answers++;
}

static void answer_with_channel(nghttp2_session *session, int32_t stream) {
    char id[25];
    snprintf(id, sizeof id, "%021lluA==", (unsigned long long)++channels);
    nghttp2_nv fields[2] = {
        {(uint8_t *)":status", (uint8_t *)"201", 7, 3, NGHTTP2_NV_FLAG_NONE},
        {(uint8_t *)"apns-channel-id", (uint8_t *)id, 15, 24, NGHTTP2_NV_FLAG_NO_INDEX},
    };
    nghttp2_submit_response(session, stream, fields, 2, NULL);
}

static ssize_t read_text(
    nghttp2_session *session, int32_t stream, uint8_t *buffer, size_t length, uint32_t *flags,
    nghttp2_data_source *source, void *data) {
    (void)session, (void)stream, (void)data;
    char *rest = source->ptr;
    size_t taken = strnlen(rest, length);
    memcpy(buffer, rest, taken);
    source->ptr = rest + taken;
    if (rest[taken] == 0) *flags |= NGHTTP2_DATA_FLAG_EOF;
    return (ssize_t)taken;
}

static void answer_with_json(nghttp2_session *session, int32_t stream, const char *json) {
    nghttp2_nv status = {(uint8_t *)":status", (uint8_t *)"200", 7, 3, NGHTTP2_NV_FLAG_NONE};
    nghttp2_data_provider body = {.source.ptr = (void *)json, .read_callback = read_text};
    nghttp2_submit_response(session, stream, &status, 1, &body);
}

static int on_header(
    nghttp2_session *session, const nghttp2_frame *frame, const uint8_t *name, size_t name_length,
    const uint8_t *value, size_t length, uint8_t flags, void *data) {
    (void)flags;
    (void)data;
    if (name_length == 15 && memcmp(name, "apns-channel-id", 15) == 0) {
        // The observer finds the channel at the end of the path.
        request *known = nghttp2_session_get_stream_user_data(session, frame->hd.stream_id);
        size_t used = strlen(known->path);
        snprintf(known->path + used, sizeof known->path - used, "#%.*s", (int)length, value);
    }
    if (name_length != 5 || memcmp(name, ":path", 5) != 0) return 0;
    request *r;
    if (length >= sizeof r->path || !(r = malloc(sizeof *r))) return NGHTTP2_ERR_CALLBACK_FAILURE;
    memcpy(r->path, value, length);
    r->path[length] = 0;
    r->length = 0;
    return nghttp2_session_set_stream_user_data(session, frame->hd.stream_id, r);
}

static int on_data(
    nghttp2_session *session, uint8_t flags, int32_t stream, const uint8_t *bytes, size_t length, void *data) {
    (void)flags;
    (void)data;
    request *r = nghttp2_session_get_stream_user_data(session, stream);
    size_t room = sizeof r->body - 1 - r->length, taken = length < room ? length : room;
    memcpy(r->body + r->length, bytes, taken);
    r->length += taken;
    return 0;
}

static void observe(nghttp2_session *session, size_t place) {
    request *r = nghttp2_session_get_stream_user_data(session, delayed[place].stream);
    r->body[r->length] = 0;
    delayed[place].creates_channel = r->length > 0 && strncmp(r->path, "/1/apps/", 8) == 0;
    delayed[place].reads_channel = r->length == 0 && strstr(r->path, "/channels") != NULL;
    delayed[place].note = observer.received(r->path, r->body, now_ns);
    free(r);
}

static void answer_delayed(nghttp2_session *session, size_t place) {
    const char *json = observer.json ? observer.json(delayed[place].note) : NULL;
    if (delayed[place].reads_channel) json = "{\"message-storage-policy\":1,\"push-type\":\"LiveActivity\"}";
    if (json) {
        answer_with_json(session, delayed[place].stream, json);
    } else {
        (delayed[place].creates_channel ? answer_with_channel : answer)(session, delayed[place].stream);
    }
    if (observer.answered) observer.answered(delayed[place].note, now_ns);
}

static int on_frame(nghttp2_session *session, const nghttp2_frame *frame, void *data) {
    if (frame->hd.type != NGHTTP2_DATA && frame->hd.type != NGHTTP2_HEADERS) return 0;
    if (!(frame->hd.flags & NGHTTP2_FLAG_END_STREAM)) return 0;
    if (delay_ns == 0) {
        answer(session, frame->hd.stream_id);
        return 0;
    }
    if (last - first == DELAYED_MAX) return NGHTTP2_ERR_CALLBACK_FAILURE;
    size_t place = last++ % DELAYED_MAX;
    delayed[place].c = data;
    delayed[place].stream = frame->hd.stream_id;
    delayed[place].due = now_ns + delay_ns;
    if (observer.received) observe(session, place);
    return 0;
}

static int select_h2(
    SSL *ssl, const unsigned char **out, unsigned char *length, const unsigned char *in, unsigned int count,
    void *arg) {
    (void)ssl;
    (void)arg;
    return SSL_select_next_proto((unsigned char **)out, length, (const unsigned char *)"\x02h2", 3, in, count) ==
                   OPENSSL_NPN_NEGOTIATED
               ? SSL_TLSEXT_ERR_OK
               : SSL_TLSEXT_ERR_ALERT_FATAL;
}

static int write_held(connection *c) {
    while (c->held > 0) {
        int written = SSL_write(c->ssl, c->out, (int)c->held);
        if (written <= 0) return SSL_get_error(c->ssl, written) == SSL_ERROR_WANT_WRITE ? 1 : -1;
        memmove(c->out, c->out + written, c->held - (size_t)written);
        c->held -= (size_t)written;
    }
    return 0;
}

// 0: all sent, 1: the socket is full, -1: over.
static int flush(connection *c) {
    int state = write_held(c);
    if (state != 0) return state;
    for (;;) {
        const uint8_t *bytes;
        ssize_t count = nghttp2_session_mem_send(c->session, &bytes);
        if (count < 0) return -1;
        if (count == 0) return write_held(c);
        while (count > 0) {
            size_t room = WRITE_SIZE - c->held;
            size_t taken = (size_t)count < room ? (size_t)count : room;
            memcpy(c->out + c->held, bytes, taken);
            c->held += taken;
            bytes += taken;
            count -= (ssize_t)taken;
            // A full socket is waited for here: the benchmark's clients always read.
            while (c->held == WRITE_SIZE && (state = write_held(c)) == 1) {
            }
            if (state < 0) return -1;
        }
    }
}

static int start_session(connection *c) {
    nghttp2_session_callbacks *callbacks;
    nghttp2_option *option;
    nghttp2_session_callbacks_new(&callbacks);
    nghttp2_option_new(&option);
    nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, on_frame);
    if (observer.received) {
        // Validating headers would take CPU time from the nodes.
        nghttp2_option_set_no_http_messaging(option, 1);
        nghttp2_session_callbacks_set_on_header_callback(callbacks, on_header);
        nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, on_data);
    }
    nghttp2_option_set_no_closed_streams(option, 1);
    nghttp2_session_server_new2(&c->session, callbacks, c, option);
    nghttp2_session_callbacks_del(callbacks);
    nghttp2_option_del(option);
    nghttp2_settings_entry settings[2] = {
        {NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, observer.streams}, {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, 1 << 20}};
    nghttp2_submit_settings(c->session, NGHTTP2_FLAG_NONE, settings, 2);
    nghttp2_session_set_local_window_size(c->session, NGHTTP2_FLAG_NONE, 0, 1 << 24);
    c->open = 1;
    return 0;
}

// 0: goes on, -1: over.
static int serve(connection *c) {
    static uint8_t buffer[READ_SIZE];
    if (!c->open) {
        int result = SSL_do_handshake(c->ssl);
        if (result != 1) {
            int error = SSL_get_error(c->ssl, result);
            return error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE ? 0 : -1;
        }
        start_session(c);
    }
    for (;;) {
        int count = SSL_read(c->ssl, buffer, READ_SIZE);
        if (count <= 0) {
            if (SSL_get_error(c->ssl, count) != SSL_ERROR_WANT_READ) return -1;
            break;
        }
        if (delay_ns > 0) read_clock();
        if (nghttp2_session_mem_recv(c->session, buffer, (size_t)count) < 0) return -1;
    }
    if (flush(c) < 0) return -1;
    return nghttp2_session_want_read(c->session) || nghttp2_session_want_write(c->session) ? 0 : -1;
}

static void end(int epoll, connection *c) {
    for (size_t i = first; i < last; i++)
        if (delayed[i % DELAYED_MAX].c == c) delayed[i % DELAYED_MAX].c = NULL;
    epoll_ctl(epoll, EPOLL_CTL_DEL, c->fd, NULL);
    if (c->session) nghttp2_session_del(c->session);
    SSL_free(c->ssl);
    // OpenSSL would blame the next connection for what a killed client has left in its queue of errors.
    ERR_clear_error();
    close(c->fd);
    free(c);
}

static int is_due(void) { return first < last && delayed[first % DELAYED_MAX].due <= now_ns; }

// Sends the answers that are due. Returns `wait` with the time until the next one, or NULL when none is held back.
static struct timespec *answer_due(int epoll, struct timespec *wait) {
    for (read_clock(); is_due(); read_clock()) {
        connection *c = delayed[first % DELAYED_MAX].c;
        for (; is_due() && delayed[first % DELAYED_MAX].c == c; first++)
            if (c) answer_delayed(c->session, first % DELAYED_MAX);
        if (c && flush(c) < 0) end(epoll, c);
    }
    if (first == last) return NULL;
    int64_t left = delayed[first % DELAYED_MAX].due - now_ns;
    *wait = (struct timespec){left / 1000000000, left % 1000000000};
    return wait;
}

static void take(int epoll, int listener, SSL_CTX *context) {
    int fd = accept4(listener, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC), on = 1;
    if (fd < 0) return;
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    connection *c = calloc(1, sizeof *c);
    c->fd = fd;
    c->ssl = SSL_new(context);
    SSL_set_fd(c->ssl, fd);
    SSL_set_accept_state(c->ssl);
    struct epoll_event event = {.events = EPOLLIN, .data.ptr = c};
    epoll_ctl(epoll, EPOLL_CTL_ADD, fd, &event);
}

static SSL_CTX *make_context(const char *certificate_file, const char *key_file) {
    SSL_CTX *context = SSL_CTX_new(TLS_server_method());
    if (SSL_CTX_use_certificate_chain_file(context, certificate_file) != 1 ||
        SSL_CTX_use_PrivateKey_file(context, key_file, SSL_FILETYPE_PEM) != 1) {
        SSL_CTX_free(context);
        return NULL;
    }
    SSL_CTX_set_alpn_select_cb(context, select_h2, NULL);
    SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
    SSL_CTX_set_read_ahead(context, 1);
    SSL_CTX_set_default_read_buffer_len(context, 65536);
    return context;
}

int32_t crl_observed_server(const char *certificate_file, const char *key_file, int32_t delay_ms, crl_observer hooks) {
    observer = hooks;
    return crl_neutral_server(certificate_file, key_file, delay_ms);
}

int32_t crl_neutral_server(const char *certificate_file, const char *key_file, int32_t delay_ms) {
    delay_ns = delay_ms * 1000000ll;
    signal(SIGPIPE, SIG_IGN);  // some benchmarks kill the client
    SSL_CTX *context = make_context(certificate_file, key_file);
    int listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), epoll = epoll_create1(EPOLL_CLOEXEC);
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t length = sizeof address;
    if (context == NULL || bind(listener, (struct sockaddr *)&address, sizeof address) != 0 ||
        listen(listener, 128) != 0 || getsockname(listener, (struct sockaddr *)&address, &length) != 0)
        return 1;
    printf("%d\n", ntohs(address.sin_port));
    fflush(stdout);
    int roots[2] = {listener, 0};
    for (int i = 0; i < 2; i++) {
        struct epoll_event event = {.events = EPOLLIN, .data.ptr = &roots[i]};
        epoll_ctl(epoll, EPOLL_CTL_ADD, roots[i], &event);
    }
    for (;;) {
        struct epoll_event events[64];
        struct timespec wait;
        int count = epoll_pwait2(epoll, events, 64, answer_due(epoll, &wait), NULL);
        for (int i = 0; i < count; i++) {
            if (events[i].data.ptr == &roots[1]) {
                char question;
                if (read(0, &question, 1) != 1 || write(1, &answers, sizeof answers) < 0) return 0;
            } else if (events[i].data.ptr == &roots[0])
                take(epoll, listener, context);
            else if (serve(events[i].data.ptr) != 0)
                end(epoll, events[i].data.ptr);
        }
    }
}
