// OpenSSL 3.0 (Apache-2.0). Function-like macros are not imported into Swift, hence the inline wrappers.
// Threads: SSL_CTX may be shared after set-up; an SSL belongs to one loop thread.
// Errors: per-thread error queue, ERR_get_error; clear it before each SSL_* call that will be judged.
#pragma once
#include <fcntl.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <openssl/ssl.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/kdf.h>
#include <openssl/param_build.h>
#include <openssl/ec.h>
#include <openssl/ecdsa.h>
#include <openssl/bn.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>
#include <openssl/rand.h>
#include <openssl/crypto.h>

// TLS sessions and certificates (HTTP2).
static inline int crl_open_key_log(const char *path) {
    return open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
}
// Bytes that the kernel still has to bring to the peer, or whose arrival was not confirmed. ioctl is variadic.
static inline int crl_undelivered(int socket) {
    int count = 0;
    return ioctl(socket, SIOCOUTQ, &count) == 0 ? count : 0;
}
static inline void crl_ssl_ctx_set_read_ahead(SSL_CTX *context) {
    SSL_CTX_set_read_ahead(context, 1);
    SSL_CTX_set_default_read_buffer_len(context, 64 * 1024);
}
static inline void crl_ssl_ctx_set_modes(SSL_CTX *context) {
    SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
    SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION);
}
static inline int crl_ssl_ctx_require_tls12(SSL_CTX *context) {
    return SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
}
static inline int crl_ssl_set_server_name(SSL *ssl, const char *name) {
    return (int)SSL_set_tlsext_host_name(ssl, name);
}
// PEM text of a memory BIO; valid until the BIO is written or freed.
static inline long crl_bio_memory(BIO *bio, char **bytes) {
    return BIO_get_mem_data(bio, bytes);
}
// HMAC-SHA256 with its key set, to be copied for each message; NULL on failure.
static inline EVP_MAC_CTX *crl_hmac_sha256(const unsigned char *key, size_t count) {
    EVP_MAC *mac = EVP_MAC_fetch(NULL, "HMAC", NULL);
    EVP_MAC_CTX *context = mac ? EVP_MAC_CTX_new(mac) : NULL;
    EVP_MAC_free(mac);
    OSSL_PARAM digest[] = {OSSL_PARAM_construct_utf8_string("digest", (char *)"SHA256", 0), OSSL_PARAM_construct_end()};
    if (context && EVP_MAC_init(context, key, count, digest) == 1) return context;
    EVP_MAC_CTX_free(context);
    return NULL;
}
static inline EVP_PKEY *crl_generate_p256_key(void) {
    return EVP_EC_gen("P-256");
}
static inline int crl_ssl_ctx_add_extra_chain(SSL_CTX *context, X509 *certificate) {
    return (int)SSL_CTX_add_extra_chain_cert(context, certificate);
}
