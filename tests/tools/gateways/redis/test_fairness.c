/*  test_fairness.c - gateways contend for one key in virtual time, and none of them starves. */
#include <criterion/criterion.h>
#include <stdbool.h>

#include "tools/gateways/redis/fairness.h"

#define RUN_MS 20000u
#define WAIT_MAX_MS 1500u

typedef struct {
    uint64_t round_ms, read_ms, won_ms;
    uint64_t shows_ms; /* From this time on, a defeat leaves a sign for the next winner. */
    unsigned revision, wins;
    fairness_t fairness;
} gateway_t;

static void s_contend (gateway_t *gateways, size_t count)
{
    unsigned revision = 0;
    bool sign = false;
    for (uint64_t now_ms = 0; now_ms < RUN_MS; now_ms++)
        for (gateway_t *one = gateways; one < gateways + count; one++) {
            bool writes = now_ms == one->read_ms + one->round_ms;
            if (writes && one->revision == revision) {
                revision++;
                one->wins++;
                one->won_ms = now_ms;
                one->read_ms =
                    now_ms + fairness_note_win (&one->fairness, now_ms, one->round_ms, !sign);
                sign = false;
            } else if (writes) {
                fairness_note_defeat (&one->fairness);
                sign |= now_ms >= one->shows_ms;
                one->shows_ms = now_ms >= one->shows_ms ? now_ms + 1000 : one->shows_ms;
                one->read_ms = now_ms;
            }
            if (now_ms == one->read_ms)
                one->revision = revision;
            if (now_ms > one->won_ms + WAIT_MAX_MS)
                cr_assert_fail ("gateway %td of %zu starves", one - gateways, count);
        }
}

Test (fairness, a_slow_gateway_gets_through)
{
    s_contend ((gateway_t[]){{.round_ms = 2}, {.round_ms = 20}}, 2);
    s_contend ((gateway_t[]){{.round_ms = 2}, {.round_ms = 3}, {.round_ms = 4}, {.round_ms = 20}},
               4);
    s_contend ((gateway_t[]){{.round_ms = 70}, {.round_ms = 90}}, 2);
}

Test (fairness, a_gateway_without_rivals_never_pauses)
{
    gateway_t alone = {.round_ms = 2};
    s_contend (&alone, 1);
    cr_assert_geq (alone.wins, RUN_MS / 2 - 1);
}
