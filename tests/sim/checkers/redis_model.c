/*  redis_model.c - see redis_model.h. */
#include "redis_model.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "messages/minmax.h"

#define VERB(name, uses, text) {uses, text},
static const struct {
    unsigned uses;
    const char *text;
} s_verbs[] = {REDIS_VERBS (VERB)};
#undef VERB

/* ---- requests and replies as text ---- */

unsigned redis_model_uses (const redis_request_t *request)
{
    unsigned uses = 0;
    for (unsigned i = 0; i < request->count; i++)
        uses |= s_verbs[request->steps[i].verb].uses;
    return uses;
}

static void s_write_number (int64_t number, buffer_t *text)
{
    static const char *const words[] = {"nil", "OK", "WRONGTYPE"};
    char digits[24];
    snprintf (digits, sizeof digits, "%" PRId64, number);
    const char *word = number <= REDIS_WRONGTYPE ? words[number - REDIS_NIL] : digits;
    buffer_append (text, word, strlen (word));
}

static void s_write_step (const redis_step_t *step, const char *key, buffer_t *text)
{
    for (const char *at = s_verbs[step->verb].text; *at; at++) {
        int64_t number = *at == '#' ? step->item + 1 : *at == '$' ? step->argument : step->ttl_ms;
        if (*at == '@')
            buffer_append (text, key, strlen (key));
        else if (strchr ("#$~", *at))
            s_write_number (number, text);
        else
            buffer_append (text, at, 1);
    }
    buffer_append (text, "\n", 1);
}

unsigned redis_model_write (const redis_request_t *request, const char *key, buffer_t *text)
{
    if (request->count == 1) {
        s_write_step (request->steps, key, text);
        return 1;
    }
    buffer_append (text, "MULTI\n", 6);
    for (unsigned i = 0; i < request->count; i++)
        s_write_step (&request->steps[i], key, text);
    buffer_append (text, "EXEC\n", 5);
    return request->count + 2;
}

static int64_t s_read_number (const uint8_t *at, const uint8_t *end)
{
    bool negative = at < end && *at == '-';
    uint64_t number = 0;
    for (at += negative; at < end && *at >= '0' && *at <= '9'; at++)
        number = number * 10 + (uint64_t) (*at - '0');
    return (int64_t) (negative ? 0 - number : number);
}

redis_reply_t redis_model_read (bytes_t text)
{
    redis_reply_t reply = {0};
    const uint8_t *line = text.data, *end;
    for (size_t left = text.size;
         left > 0 && reply.count < REDIS_NUMBERS_COUNT && (end = memchr (line, '\n', left));
         left -= (size_t) (end + 1 - line), line = end + 1) {
        if (*line == '*' || (*line == '$' && line[1] != '-'))
            continue;
        reply.numbers[reply.count++] = *line == '$'   ? REDIS_NIL
                                       : *line == '+' ? REDIS_OK
                                       : *line == '-' ? REDIS_WRONGTYPE
                                                      : s_read_number (line + (*line == ':'), end);
    }
    return reply;
}

void redis_model_write_reply (const redis_reply_t *reply, buffer_t *text)
{
    for (unsigned i = 0; i < reply->count; i++) {
        buffer_append (text, " ", 1);
        s_write_number (reply->numbers[i], text);
    }
}

/* ---- a request that runs ---- */

typedef struct {
    redis_state_t *key;
    redis_range_t when;
    const redis_reply_t *reply;
    unsigned said; /* numbers */
    bool fits;     /* They agree with `reply`. */
} execution_t;

static void s_say_between (execution_t *self, int64_t min, int64_t max)
{
    self->fits = self->fits && self->said < self->reply->count &&
                 self->reply->numbers[self->said] >= min && self->reply->numbers[self->said] <= max;
    self->said++;
}

static void s_say (execution_t *self, int64_t number)
{
    s_say_between (self, number, number);
}

static int64_t s_shown (const redis_item_t *item)
{
    return item->exists ? item->value + item->count : REDIS_NIL;
}

static int64_t s_length (const redis_state_t *key)
{
    int64_t length = 0;
    for (unsigned i = 0; i < REDIS_ITEMS_COUNT; i++)
        length += key->items[i].exists;
    return length;
}

static void s_put (redis_state_t *key, const redis_step_t *step)
{
    key->type = s_verbs[step->verb].uses & ~(unsigned) REDIS_EXPIRY;
    key->items[step->item] = (redis_item_t){.exists = true, .value = step->argument};
}

/*  The key goes with its last item, and its expiry time with it. */
static void s_remove (redis_state_t *key, unsigned item)
{
    key->items[item] = (redis_item_t){0};
    if (s_length (key) == 0)
        *key = (redis_state_t){0};
}

bool redis_model_sets_expiry (const redis_step_t *step)
{
    return strchr (s_verbs[step->verb].text, '~') != NULL;
}

redis_range_t redis_model_expiry (const redis_step_t *step, redis_range_t when)
{
    if (!redis_model_sets_expiry (step))
        return (redis_range_t){0};
    return (redis_range_t){when.min + step->ttl_ms, when.max + step->ttl_ms};
}

static void s_replace (execution_t *self, const redis_step_t *step)
{
    *self->key = (redis_state_t){.expiry = redis_model_expiry (step, self->when)};
    s_put (self->key, step);
}

/*  Runs a command that takes a key of any type. Returns false if it is another one. */
static bool s_run_on_key (execution_t *self, const redis_step_t *step)
{
    redis_state_t *key = self->key;
    bool exists = key->type != 0, expires = key->expiry.max != 0;
    switch (step->verb) {
    case REDIS_SET:
    case REDIS_PSETEX:
        s_replace (self, step);
        s_say (self, REDIS_OK);
        return true;
    case REDIS_SETNX:
    case REDIS_SETXX:
    case REDIS_LOCK: {
        bool stores = exists == (step->verb == REDIS_SETXX);
        if (stores)
            s_replace (self, step);
        s_say (self, step->verb == REDIS_SETNX ? stores : stores ? REDIS_OK : REDIS_NIL);
        return true;
    }
    case REDIS_DEL:
        *key = (redis_state_t){0};
        s_say (self, exists);
        return true;
    case REDIS_EXISTS: s_say (self, exists); return true;
    case REDIS_PEXPIRE:
    case REDIS_PEXPIRENX: {
        bool stores = exists && (step->verb == REDIS_PEXPIRE || !expires);
        if (stores)
            key->expiry = redis_model_expiry (step, self->when);
        s_say (self, stores);
        return true;
    }
    case REDIS_PERSIST:
        key->expiry = (redis_range_t){0};
        s_say (self, expires);
        return true;
    case REDIS_PTTL: {
        int64_t min = key->expiry.min - self->when.max;
        if (expires)
            s_say_between (self, MAX_OF (min, 0), key->expiry.max - self->when.min);
        else
            s_say (self, exists ? -1 : -2);
        return true;
    }
    default: return false;
    }
}

/*  Returns the member with the lowest score, and of those the first by name. */
static unsigned s_lowest (const redis_state_t *key)
{
    unsigned lowest = 0;
    for (unsigned i = 1; i < REDIS_ITEMS_COUNT; i++)
        if (key->items[i].exists && (!key->items[lowest].exists ||
                                     s_shown (&key->items[i]) < s_shown (&key->items[lowest])))
            lowest = i;
    return lowest;
}

static void s_pop_lowest (execution_t *self, redis_state_t *key)
{
    unsigned lowest = s_lowest (key);
    s_say (self, lowest + 1);
    s_say (self, s_shown (&key->items[lowest]));
    s_remove (key, lowest);
}

static void s_list (execution_t *self)
{
    redis_state_t rest = *self->key;
    while (rest.type == REDIS_ZSET)
        s_pop_lowest (self, &rest);
    for (unsigned i = 0; i < REDIS_ITEMS_COUNT; i++) {
        if (rest.items[i].exists)
            s_say (self, i + 1);
        if (rest.items[i].exists && rest.type == REDIS_HASH)
            s_say (self, s_shown (&rest.items[i]));
    }
}

/*  Runs a command on a key that has its type, or is missing. */
static void s_run_on_items (execution_t *self, const redis_step_t *step)
{
    redis_state_t *key = self->key;
    redis_item_t *item = &key->items[step->item], before = *item;
    switch (step->verb) {
    case REDIS_ADD:
    case REDIS_INCR:
    case REDIS_HINCRBY:
    case REDIS_ZINCRBY:
        s_put (key, step);
        *item = (redis_item_t){true, before.value, before.count + step->argument};
        s_say (self, s_shown (item));
        break;
    case REDIS_HSET:
    case REDIS_ZADD:
    case REDIS_HSETNX:
    case REDIS_SADD:
        if (!before.exists || step->verb == REDIS_HSET || step->verb == REDIS_ZADD)
            s_put (key, step);
        s_say (self, !before.exists);
        break;
    case REDIS_GETDEL:
    case REDIS_HDEL:
    case REDIS_SREM:
    case REDIS_ZREM:
        s_remove (key, step->item);
        s_say (self, step->verb == REDIS_GETDEL ? s_shown (&before) : before.exists);
        break;
    case REDIS_ZPOPMIN:
        if (key->type != 0)
            s_pop_lowest (self, key);
        break;
    case REDIS_HGETALL:
    case REDIS_SMEMBERS:
    case REDIS_ZRANGE: s_list (self); break;
    case REDIS_HLEN: s_say (self, s_length (key)); break;
    case REDIS_SISMEMBER: s_say (self, item->exists); break;
    default: s_say (self, s_shown (item)); break;
    }
}

bool redis_model_run (redis_state_t *state, const redis_request_t *request, redis_range_t when,
                      const redis_reply_t *reply)
{
    execution_t self = {.key = state, .when = when, .reply = reply, .fits = true};
    for (const redis_step_t *step = request->steps; step < request->steps + request->count; step++)
        if (s_run_on_key (&self, step))
            continue;
        else if (state->type != 0 && state->type != s_verbs[step->verb].uses)
            s_say (&self, REDIS_WRONGTYPE);
        else
            s_run_on_items (&self, step);
    return self.fits && self.said == reply->count;
}
