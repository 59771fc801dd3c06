/*  first_bytes.c - see first_bytes.h. */
#include "first_bytes.h"

#include <ctype.h>
#include <errno.h>
#include <stdatomic.h>
#include <stdint.h>

#include "actors/runtime/net/input_hooks.h"
#include "messages/minmax.h"
#include "input_budget.h"
#include "stray_log.h"
#include "zmtp_scanner.h"

/*  The bytes of its greeting that a connection has yet to send. */
static atomic_uchar s_missing[INPUT_BUDGET_DESCRIPTORS_COUNT];

static void s_expect (int file, ssize_t bytes)
{
    if ((unsigned) file < INPUT_BUDGET_DESCRIPTORS_COUNT)
        s_missing[file] = (unsigned char) MAX_OF (bytes, 0);
}

void first_bytes_accept (int file)
{
    s_expect (file, ZMTP_GREETING_BYTES);
}

void first_bytes_close (int file)
{
    s_expect (file, 0);
}

/*  Returns STRAY_COUNT for an unknown protocol. libzmq reads 12 bytes first, so a Redis command
 *  in one line differs from an HTTP request only by the slash of the path. */
static stray_t s_classify (const uint8_t *data, size_t size)
{
    size_t word = 0;
    if (size >= 2 && data[0] == 0x16 && data[1] == 3)
        return STRAY_TLS;
    if (size >= 2 && data[0] == '*' && isdigit (data[1]))
        return STRAY_REDIS;
    while (word < size && isalpha (data[word]))
        word++;
    if (word < 3 || word == size || !isspace (data[word]))
        return STRAY_COUNT;
    return word + 1 < size && (data[word + 1] == '/' || data[word + 1] == '*') ? STRAY_HTTP
                                                                               : STRAY_REDIS;
}

ssize_t first_bytes_received (int file, const void *data, ssize_t got)
{
    ssize_t missing = (unsigned) file < INPUT_BUDGET_DESCRIPTORS_COUNT ? s_missing[file] : 0;
    if (missing == 0)
        return got;
    if (got > 0 && missing == ZMTP_GREETING_BYTES && *(const uint8_t *) data != 0xff) {
        stray_t protocol = s_classify (data, (size_t) got);
        if (protocol != STRAY_COUNT)
            stray_log_note (file, protocol);
        s_expect (file, 0);
    } else if (got > 0)
        s_expect (file, missing - got);
    else if (missing < (ssize_t) ZMTP_GREETING_BYTES && (got == 0 || errno == ECONNRESET)) {
        errno = INPUT_BROKE_OFF;
        return -1;
    }
    return got;
}
