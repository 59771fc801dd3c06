/*  reason.c - see reason.h. */
#include "reason.h"

#include <assert.h>

static const struct {
    const char *name;
    status_t status;
} s_reasons[] = {
#define ROW(upper, lower, status) {#lower, STATUS_##status},
    {"", STATUS_COUNT}, REASONS (ROW)
#undef ROW
};

const char *reason_name (reason_t reason)
{
    assert ((unsigned) reason < REASON_COUNT);
    return s_reasons[reason].name;
}

status_t reason_status (reason_t reason)
{
    assert (reason != REASON_NONE && (unsigned) reason < REASON_COUNT);
    return s_reasons[reason].status;
}

reason_t reason_for (reason_t reason, status_t status)
{
    return reason != REASON_NONE && reason_status (reason) == status ? reason : REASON_NONE;
}

reason_t reason_find (bytes_t name)
{
    for (unsigned i = 0; i < REASON_COUNT; i++)
        if (bytes_equal (name, bytes_text (s_reasons[i].name)))
            return (reason_t) i;
    return REASON_NONE;
}
