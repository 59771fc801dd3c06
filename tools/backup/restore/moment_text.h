/*  moment_text.h - reads the time of `import --at`, as people type it.
 *
 *      2030-01-31T09:50:00.250+01:00    RFC 3339
 *      2030-01-31 09:50 UTC             Seconds and zone are optional. Without a zone, it is local.
 *      09:50, yesterday 09:50           Without a day, it is the last such time that has passed.
 *      10 minutes ago, 1h 30m ago
 *
 *  Times are ms since 1970.
 */
#ifndef CARTWHEEL_MOMENT_TEXT_H
#define CARTWHEEL_MOMENT_TEXT_H

#include <stdbool.h>
#include <stdint.h>

typedef struct {
    uint64_t time_ms; /* UINT64_MAX: `end` */
    bool implied;     /* It depends on the present time or on the local zone. */
} moment_text_t;

/*  Returns NULL, or a usage error. A local time that a change of the zone's offset skips or repeats
 *  is an error. */
const char *moment_text_parse (const char *text, uint64_t now_ms, moment_text_t *result);

/*  Returns the local time, as 2030-01-31 09:50:00 CET (+0100). The caller frees it. */
char *moment_text_print_local (uint64_t time_ms);

#endif
