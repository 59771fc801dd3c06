/*  timestamp.h - prints times as in RFC 3339, and reads them also as people type them.
 *
 *      2030-01-31T09:50:00.250+01:00    RFC 3339
 *      2030-01-31 09:50 UTC             Seconds and zone are optional.
 *      2030-01-31 09:50:00 +0100 CET    as Go prints it
 *      09:50, yesterday 09:50           Without a day, it is the last such time that has passed.
 *      now, 10 minutes ago, 1h 30m ago  An age that reaches before 1970 gives 0.
 *
 *  Times are ms since 1970.
 *
 *  strptime reads the dates. Debian has no safe C library for forms such as "10 minutes ago".
 */
#ifndef CARTWHEEL_TEXT_TIMESTAMP_H
#define CARTWHEEL_TEXT_TIMESTAMP_H

#include <stdint.h>

uint64_t timestamp_now_ms (void);

/*  As 2030-01-31T12:00:00.000Z; the caller frees it. */
char *timestamp_print (uint64_t time_ms);

/*  The options of timestamp_read, as bits. */
enum {
    TIMESTAMP_LOCAL = 1, /* A time without a zone is local, and not UTC. */
    TIMESTAMP_SHORT = 2  /* A date alone means its midnight, and an age needs no "ago". */
};

typedef enum {
    TIMESTAMP_OK,
    TIMESTAMP_UNKNOWN,  /* no time, one before 1970, or on a day that does not exist */
    TIMESTAMP_REPEATED, /* a local time that occurs twice, as the clocks go back */
    TIMESTAMP_SKIPPED   /* a local time that does not occur, as the clocks go forward */
} timestamp_fault_t;

typedef struct {
    uint64_t time_ms;
    bool implied; /* It depends on the present time or on the default zone. */
} timestamp_t;

timestamp_fault_t timestamp_read (const char *text, unsigned options, uint64_t now_ms,
                                  timestamp_t *result);

/*  Reads a time in a file, which must have its date and zone. Returns false otherwise. */
bool timestamp_parse (const char *text, uint64_t *time_ms);

#endif
