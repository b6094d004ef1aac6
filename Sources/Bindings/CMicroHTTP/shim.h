// GNU libmicrohttpd 0.9.75 (LGPL-2.1+). Variadic functions and C enumerations are not imported well into Swift, hence
// the wrappers.
// Threads: a server belongs to the thread that runs it; no thread of the library's own is started.
// Errors: NULL or 0 without a reason.
#pragma once
#include <fcntl.h>
#include <gnutls/gnutls.h>
#include <microhttpd.h>
#include <string.h>
#include <strings.h>

// What the server calls; the context is handed back. Must live longer than the server.
struct crl_http_callbacks {
    void *context;
    // A connection was made (returns what is to be remembered of it), and is over.
    void *(*connected)(void *context, struct MHD_Connection *connection);
    void (*disconnected)(void *context, void *remembered);
    // A request's first line has come; returns what is to be remembered of the request.
    void *(*begin)(void *context, const char *target, struct MHD_Connection *connection, void *of_connection);
    // Called for a request's header, for each piece of its body (count > 0), and at its end. 0: cut the connection.
    int (*handle)(void *context, void *request, const char *method, const char *bytes, size_t count);
    // Called when the request was answered, or its client is gone.
    void (*end)(void *context, void *request);
};

struct crl_http_settings {
    int listener;  // stays the caller's: the server has a descriptor of its own
    unsigned int connections_max;
    unsigned int timeout_s;   // without any byte
    size_t memory_bytes;      // of each connection: bounds the header
    const char *certificate;  // PEM; NULL: without TLS
    const char *key;
};

static inline void *crl_http_remembered(struct MHD_Connection *connection) {
    const union MHD_ConnectionInfo *info = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT);
    return info ? info->socket_context : NULL;
}
static inline int crl_http_descriptor(struct MHD_Connection *connection) {
    const union MHD_ConnectionInfo *info = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD);
    return info ? info->connect_fd : -1;
}
static inline int crl_http_poll_descriptor(struct MHD_Daemon *server) {
    const union MHD_DaemonInfo *info = MHD_get_daemon_info(server, MHD_DAEMON_INFO_EPOLL_FD);
    return info ? info->epoll_fd : -1;
}
static inline unsigned int crl_http_connection_count(struct MHD_Daemon *server) {
    const union MHD_DaemonInfo *info = MHD_get_daemon_info(server, MHD_DAEMON_INFO_CURRENT_CONNECTIONS);
    return info ? info->num_connections : 0;
}
// Whether the server wants to go on without waiting for a descriptor.
static inline int crl_http_is_busy(struct MHD_Daemon *server) {
    MHD_UNSIGNED_LONG_LONG timeout = 0;
    return MHD_get_timeout(server, &timeout) == MHD_YES && timeout == 0;
}
// Whether a TLS connection has written all that it has, and holds no input that the server has yet to take.
static inline int crl_http_waits_to_read(struct MHD_Connection *connection) {
    const union MHD_ConnectionInfo *info = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_GNUTLS_SESSION);
    gnutls_session_t session = info ? (gnutls_session_t)info->tls_session : NULL;
    return session && gnutls_record_get_direction(session) == 0 && gnutls_record_check_pending(session) == 0;
}
static inline const char *crl_http_field(struct MHD_Connection *connection, const char *name) {
    return MHD_lookup_connection_value(connection, MHD_HEADER_KIND, name);
}

struct crl_http_count {
    const char *name;
    int count;
};
static enum MHD_Result crl_http_compare(void *cls, enum MHD_ValueKind kind, const char *name, const char *value) {
    struct crl_http_count *fields = (struct crl_http_count *)cls;
    (void)kind, (void)value;
    fields->count += strcasecmp(name, fields->name) == 0;
    return MHD_YES;
}
// How often a field is in the header.
static inline int crl_http_field_count(struct MHD_Connection *connection, const char *name) {
    struct crl_http_count fields = {name, 0};
    MHD_get_connection_values(connection, MHD_HEADER_KIND, crl_http_compare, &fields);
    return fields.count;
}

struct crl_http_visitor {
    const char *name;
    void *context;
    void (*visit)(void *context, const char *value);
};
static enum MHD_Result crl_http_visit(void *cls, enum MHD_ValueKind kind, const char *name, const char *value) {
    struct crl_http_visitor *visitor = (struct crl_http_visitor *)cls;
    (void)kind;
    if (strcasecmp(name, visitor->name) == 0) visitor->visit(visitor->context, value);
    return MHD_YES;
}
// Calls `visit` for each header line of this name, in order.
static inline void crl_http_each_field(struct MHD_Connection *connection, const char *name, void *context,
                                       void (*visit)(void *context, const char *value)) {
    struct crl_http_visitor visitor = {name, context, visit};
    MHD_get_connection_values(connection, MHD_HEADER_KIND, crl_http_visit, &visitor);
}

static void crl_http_notify(void *cls, struct MHD_Connection *connection, void **remembered,
                            enum MHD_ConnectionNotificationCode code) {
    struct crl_http_callbacks *callbacks = (struct crl_http_callbacks *)cls;
    if (code == MHD_CONNECTION_NOTIFY_STARTED) {
        *remembered = callbacks->connected(callbacks->context, connection);
    } else {
        callbacks->disconnected(callbacks->context, *remembered);
        *remembered = NULL;
    }
}
static void *crl_http_begin(void *cls, const char *target, struct MHD_Connection *connection) {
    struct crl_http_callbacks *callbacks = (struct crl_http_callbacks *)cls;
    void *request = callbacks->begin(callbacks->context, target, connection, crl_http_remembered(connection));
    // `begin` has copied the target. The library would now parse the query too, and with a few hundred parameters run
    // out of connection memory and never respond. So the query is emptied in the library's own, writable, read buffer.
    char *query = target ? strchr((char *)target, '?') : NULL;
    if (query) query[1] = '\0';
    return request;
}
static enum MHD_Result crl_http_handle(void *cls, struct MHD_Connection *connection, const char *url,
                                       const char *method, const char *version, const char *bytes, size_t *count,
                                       void **request) {
    struct crl_http_callbacks *callbacks = (struct crl_http_callbacks *)cls;
    size_t taken = *count;
    (void)connection, (void)url, (void)version;
    *count = 0;
    return callbacks->handle(callbacks->context, *request, method, bytes, taken) ? MHD_YES : MHD_NO;
}
static void crl_http_end(void *cls, struct MHD_Connection *connection, void **request,
                         enum MHD_RequestTerminationCode code) {
    struct crl_http_callbacks *callbacks = (struct crl_http_callbacks *)cls;
    (void)connection, (void)code;
    if (*request) callbacks->end(callbacks->context, *request);
    *request = NULL;
}
// A slash inside of a name must stay apart from those between names: nothing is unescaped here.
static size_t crl_http_leave(void *cls, struct MHD_Connection *connection, char *text) {
    (void)cls, (void)connection;
    return strlen(text);
}

static inline struct MHD_Daemon *crl_http_start(const struct crl_http_settings *settings,
                                                struct crl_http_callbacks *callbacks) {
    struct MHD_OptionItem tls[] = {
        {MHD_OPTION_HTTPS_MEM_CERT, 0, (void *)settings->certificate},
        {MHD_OPTION_HTTPS_MEM_KEY, 0, (void *)settings->key},
        {MHD_OPTION_HTTPS_PRIORITIES, 0, (void *)"NORMAL:-VERS-ALL:+VERS-TLS1.3:+VERS-TLS1.2"},
        {MHD_OPTION_END, 0, NULL},
    };
    // When the server does not start, the library may have closed it or not: then it is left alone.
    int listener = fcntl(settings->listener, F_DUPFD_CLOEXEC, 0);
    // "Turbo" reads a new connection before it is added to epoll, and closes it without `shutdown`. That saves three
    // system calls, but with TLS it would also omit the closing alert.
    unsigned int flags =
        MHD_USE_EPOLL | MHD_ALLOW_SUSPEND_RESUME | (settings->certificate ? MHD_USE_TLS : MHD_USE_TURBO);
    return MHD_start_daemon(
        flags, 0, NULL, NULL, crl_http_handle, callbacks, MHD_OPTION_LISTEN_SOCKET, listener,
        MHD_OPTION_CONNECTION_LIMIT, settings->connections_max, MHD_OPTION_CONNECTION_TIMEOUT, settings->timeout_s,
        MHD_OPTION_CONNECTION_MEMORY_LIMIT, settings->memory_bytes, MHD_OPTION_NOTIFY_COMPLETED, crl_http_end,
        callbacks, MHD_OPTION_NOTIFY_CONNECTION, crl_http_notify, callbacks, MHD_OPTION_URI_LOG_CALLBACK,
        crl_http_begin, callbacks, MHD_OPTION_UNESCAPE_CALLBACK, crl_http_leave, NULL, MHD_OPTION_STRICT_FOR_CLIENT, 1,
        MHD_OPTION_ARRAY, settings->certificate ? tls : tls + 3, MHD_OPTION_END);
}

// A response with a copy of these bytes.
static inline struct MHD_Response *crl_http_response(const void *bytes, size_t count) {
    return MHD_create_response_from_buffer(count, (void *)bytes, MHD_RESPMEM_MUST_COPY);
}
static inline int crl_http_queue(struct MHD_Connection *connection, unsigned int status,
                                 struct MHD_Response *response) {
    return MHD_queue_response(connection, status, response) == MHD_YES;
}
