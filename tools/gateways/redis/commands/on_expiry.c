/*  on_expiry.c - the commands on the end of a key of any type, and TYPE; pure (verb.h). */
#include "verb.h"

static const char *const s_conditions[] = {"nx", "xx", "gt", "lt", NULL};
enum { NX = 1, XX = 2, GT = 4, LT = 8 };

static bool s_read_conditions (action_t *self, int *given)
{
    *given = 0;
    for (size_t word = 3; word < self->count; word++) {
        int i = 0;
        while (s_conditions[i] && !resp_is (self->words[word], s_conditions[i]))
            i++;
        if (!s_conditions[i])
            return resp_error (&self->reply, "ERR Unsupported option %.*s",
                               RESP_QUOTE (self->words[word]));
        *given |= 1 << i;
    }
    if ((*given & NX) && *given != NX)
        return resp_error (&self->reply,
                           "ERR NX and XX, GT or LT options at the same time are not compatible");
    return !(*given & GT) || !(*given & LT) ||
           resp_error (&self->reply, "ERR GT and LT options at the same time are not compatible");
}

static void s_expire (action_t *self, key_copy_t *key)
{
    int given, variant = self->verb->variant;
    int64_t ends_ms;
    if (!s_read_conditions (self, &given) ||
        !action_read_time (self, key, 2, variant, INT64_MIN, &ends_ms))
        return;
    int met = (key->expiry_ms == KEY_COPY_NEVER ? NX | LT : XX) |
              (ends_ms > key->expiry_ms ? GT : 0) | (ends_ms < key->expiry_ms ? LT : 0);
    if (key->type == KEY_NONE || (given & ~met))
        resp_integer (&self->reply, 0);
    else {
        key_copy_expire (key, ends_ms, !(variant & TIME_AT));
        resp_integer (&self->reply, 1);
    }
}

static void s_persist (action_t *self, key_copy_t *key)
{
    resp_integer (&self->reply, key->expiry_ms != KEY_COPY_NEVER);
    if (key->expiry_ms != KEY_COPY_NEVER)
        key_copy_expire (key, KEY_COPY_NEVER, false);
}

static void s_ttl (action_t *self, key_copy_t *key)
{
    int64_t time_ms = key->expiry_ms - (self->verb->variant & TIME_AT ? 0 : key->now_ms);
    if (key->expiry_ms == KEY_COPY_NEVER)
        resp_integer (&self->reply, key->type == KEY_NONE ? -2 : -1);
    else
        resp_integer (&self->reply,
                      self->verb->variant & TIME_MS ? time_ms : (time_ms + 500) / 1000);
}

static void s_type (action_t *self, key_copy_t *key)
{
    resp_status (&self->reply, key_copy_type_name (key->type));
}

const verb_t on_expiry[] = {
    {"expire", -3, .run = s_expire, .class = VERB_MERGES, .blind = true, .renews = 3,
     .needs = NEEDS_HEAD, .fast_path = FAST_PATH_EXPIRE},
    {"pexpire", -3, s_expire, .variant = TIME_MS, .class = VERB_MERGES, .blind = true, .renews = 3,
     .needs = NEEDS_HEAD, .fast_path = FAST_PATH_EXPIRE},
    {"expireat", -3, s_expire, .variant = TIME_AT, .class = VERB_MERGES, .blind = true, .renews = 3,
     .needs = NEEDS_HEAD},
    {"pexpireat", -3, s_expire, .variant = TIME_MS | TIME_AT, .class = VERB_MERGES, .blind = true,
     .renews = 3, .needs = NEEDS_HEAD},
    {"persist", 2, .run = s_persist, .class = VERB_MERGES, .blind = true, .needs = NEEDS_HEAD},
    {"ttl", 2, .run = s_ttl, .needs = NEEDS_HEAD, .class = VERB_READS},
    {"pttl", 2, s_ttl, .variant = TIME_MS, .needs = NEEDS_HEAD, .class = VERB_READS},
    {"expiretime", 2, s_ttl, .variant = TIME_AT, .needs = NEEDS_HEAD, .class = VERB_READS},
    {"pexpiretime", 2, s_ttl, .variant = TIME_MS | TIME_AT, .needs = NEEDS_HEAD,
     .class = VERB_READS},
    {"type", 2, .run = s_type, .needs = NEEDS_HEAD, .class = VERB_READS},
    {0},
};
