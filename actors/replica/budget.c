/*  budget.c - see budget.h. */
#include "budget.h"

#include "messages/minmax.h"

/* Clients count as present for this long after a request. */
constexpr uint64_t CLIENTS_US = 100'000;
constexpr uint64_t REST_MAX_US = 5'000'000;
#define OVERTAKERS_PER_SLICE 64u
/*  One message can make a key that needs two purges, each with a search and two steps. */
#define PURGE_KEYS_PER_OVERTAKER 8u

/*  The next slice begins `fixed_us + factor * cost` after the last one. */
typedef struct {
    uint64_t fixed_us;
    uint64_t factor;
} rest_t;

static const struct {
    rest_t busy, idle;
    uint64_t credit_us;      /* A job whose timer was late may make up for this much time. */
    uint64_t min_us, max_us; /* The shortest and the longest rest. */
} s_rules[ACCOUNT_COUNT] = {
    [ACCOUNT_LISTING] = {.busy = {0, 3}, .credit_us = 1000, .max_us = REST_MAX_US},
    /* A slice of a scrub reads up to 250 KB. */
    [ACCOUNT_SCRUB] = {.busy = {25000, 9}, .idle = {1000, 0}, .max_us = REST_MAX_US},
    [ACCOUNT_COMPACTION] = {.busy = {0, 3}, .idle = {0, 3}, .max_us = REST_MAX_US},
    /* The search for the oldest hint is charged once, after its last slice. */
    [ACCOUNT_HINTS] = {.busy = {0, 19}, .idle = {0, 19}, .min_us = 10000000, .max_us = UINT64_MAX},
};

bool budget_has_clients (const budget_t *self, uint64_t now_us)
{
    return now_us < self->client_us + CLIENTS_US;
}

void budget_spend (budget_t *self, account_t account, uint64_t cost_us, uint64_t now_us)
{
    bool busy = budget_has_clients (self, now_us);
    if (account == ACCOUNT_SCRUB) { /* It also yields to listings, exports and repair. */
        busy = self->worked;
        self->worked = false;
    }
    rest_t rest = busy ? s_rules[account].busy : s_rules[account].idle;
    uint64_t rest_us = rest.fixed_us + rest.factor * cost_us;
    uint64_t *ready_us = &self->ready_us[account];
    if (*ready_us + s_rules[account].credit_us < now_us)
        *ready_us = now_us - s_rules[account].credit_us;
    if (rest_us < s_rules[account].min_us)
        rest_us = s_rules[account].min_us;
    *ready_us += MIN_OF (rest_us, s_rules[account].max_us);
}

uint64_t budget_purge_slices (const budget_t *self)
{
    return 1 + self->overtakers * PURGE_KEYS_PER_OVERTAKER / BUDGET_PURGE_KEYS;
}

uint64_t budget_end_iteration (budget_t *self)
{
    uint64_t slices = 1 + self->overtakers / OVERTAKERS_PER_SLICE;
    self->overtakers = 0;
    return slices;
}
