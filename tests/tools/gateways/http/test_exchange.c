/*  test_exchange.c - what a client of HTTP reads of the nodes' messages. */
#include <criterion/criterion.h>
#include <stdlib.h>

#include "tools/gateways/http/exchange.h"

Test (exchange, a_full_key_gets_no_advice_to_merge)
{
    for (reason_t reason = REASON_NONE; reason < REASON_COUNT; reason++) {
        char *said = exchange_explain (CW_TOO_MANY_SIBLINGS, reason, "the cause",
                                       &(cw_call_t){.op = CW_PUT}, &(cw_call_options_t){0});
        cr_expect_eq (strstr (said, "merge") == NULL, reason == REASON_KEY_FULL, "%s", said);
        free (said);
    }
}

Test (exchange, a_condition_gets_no_advice_for_native_clients)
{
    const cw_status_t failures[] = {CW_UNAVAILABLE, CW_TIMEOUT, CW_UNKNOWN, CW_CHANGED};
    for (size_t i = 0; i < sizeof failures / sizeof *failures; i++) {
        char *said =
            exchange_explain (failures[i], REASON_NONE, "the cause; read without `decided`",
                              &(cw_call_t){.op = CW_GET}, &(cw_call_options_t){.decided = true});
        cr_expect (strstr (said, "the cause; ") == said && !strstr (said, "decided"), "%s", said);
        free (said);
    }
}
