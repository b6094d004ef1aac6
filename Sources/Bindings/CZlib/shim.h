// zlib 1.2 (Zlib license). Threads: one stream per call, never shared.
// Ownership: a stream stays at one address from crl_inflate_begin to inflateEnd.
#pragma once
#define ZLIB_CONST
#include <zlib.h>

// inflateInit2 is a macro that Swift cannot import. Adding 32 accepts both the gzip and the zlib format.
static inline int crl_inflate_begin(z_stream *stream) { return inflateInit2(stream, MAX_WBITS + 32); }
