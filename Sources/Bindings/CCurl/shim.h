// libcurl 7 or 8 (curl license). Threads: a handle is used by one thread at a time.
// Ownership: libcurl copies string options; other pointers must stay valid until the handle is reset.
#pragma once
#include <curl/curl.h>

// Swift cannot import variadic functions.
static inline void crl_curl_start(void) { curl_global_init(CURL_GLOBAL_DEFAULT); }
static inline void crl_curl_number(CURL *curl, CURLoption name, long value) { curl_easy_setopt(curl, name, value); }
static inline void crl_curl_pointer(CURL *curl, CURLoption name, const void *value) {
    curl_easy_setopt(curl, name, value);
}
static inline void crl_curl_text(CURL *curl, CURLoption name, const char *value) {
    curl_easy_setopt(curl, name, value);
}
static inline void crl_curl_receiver(CURL *curl, void *context, curl_write_callback receive) {
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, context);
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, receive);
}
static inline long crl_curl_status(CURL *curl) {
    long status = 0;
    curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
    return status;
}
static inline long crl_curl_retry_after(CURL *curl) {
    curl_off_t seconds = 0;
    curl_easy_getinfo(curl, CURLINFO_RETRY_AFTER, &seconds);
    return seconds;
}
static inline long crl_curl_proxy_status(CURL *curl) {
    long status = 0;
    curl_easy_getinfo(curl, CURLINFO_HTTP_CONNECTCODE, &status);
    return status;
}
