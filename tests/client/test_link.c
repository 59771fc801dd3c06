/*  test_link.c - the offset of a node's clock follows the table in cases.json. */
#include <criterion/criterion.h>

#include "cases.h"
#include "client/transport/link.h"

static uint64_t s_number (const json_t *row, const char *name)
{
    return (uint64_t) json_integer_value (json_object_get (row, name));
}

static void s_play (json_t *row)
{
    /* Without a connection, a link's number is 0. */
    link_t link = {.connection.has_clock = !json_is_null (json_object_get (row, "old")),
                   .connection.clock_lead_ms = s_number (row, "old")};
    link_set_clock (&link, s_number (row, "clock"), s_number (row, "sent"),
                    s_number (row, "received"));
    cr_expect_eq (link.connection.clock_lead_ms, s_number (row, "offset"));
}

Test (link, clocks_follow_the_table)
{
    cases_play ("clocks", s_play);
}
