/*  moment_text.h - the time of `import --at`: `end`, or one of timestamp.h, by default local. */
#ifndef CARTWHEEL_MOMENT_TEXT_H
#define CARTWHEEL_MOMENT_TEXT_H

#include "tools/common/timestamp.h"

/*  Returns NULL, or a usage error. `end` and `now` give the time UINT64_MAX: the newest moment. */
const char *moment_text_parse (const char *text, uint64_t now_ms, timestamp_t *result);

/*  Returns the local time, as 2030-01-31 09:50:00 CET (+0100). The caller frees it. */
char *moment_text_print_local (uint64_t time_ms);

#endif
