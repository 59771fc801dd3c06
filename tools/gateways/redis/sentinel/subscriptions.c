/*  subscriptions.c - see subscriptions.h. */
#include "subscriptions.h"

#include <inttypes.h>
#include <stdlib.h>

#include "client/clock.h"
#include "messages/memory.h"
#include "tools/gateways/redis/commands/pattern.h"

/*  The port needs no password, so a connection may hold little. Redis has about 40 events. */
#define SUBSCRIPTIONS_COUNT 64u
constexpr uint64_t NAME_BYTES = 64;
/*  Without a group nothing is published, and Jedis asks again only when its subscription ends. */
constexpr uint64_t SUBSCRIPTION_MS = 2'000;

enum { CHANNEL, PATTERN }; /* variants */

typedef struct subscription {
    int kind;
    bytes_t name; /* owned */
} subscription_t;

static void s_begin_push (resp_t *reply, unsigned count, const char *kind)
{
    buffer_print (&reply->buffer, "%c%u\r\n", reply->resp3 ? '>' : '*', count);
    resp_text (reply, kind);
}

/*  `name` is NULL if there was nothing to end. */
static void s_confirm (job_t *self, const bytes_t *name)
{
    resp_t *reply = &self->action.reply;
    s_begin_push (reply, 3, self->action.verb->name);
    if (name)
        resp_bulk (reply, *name);
    else
        resp_null (reply);
    resp_integer (reply, (int64_t) self->caller->channels);
}

/*  Returns the first subscription of the command's kind with this name, or with any for NULL. */
static subscription_t *s_find (const job_t *self, const bytes_t *name)
{
    for (size_t i = 0; i < self->caller->channels; i++) {
        subscription_t *one = &self->caller->subscriptions[i];
        if (one->kind == self->action.verb->variant && (!name || bytes_equal (one->name, *name)))
            return one;
    }
    return NULL;
}

static bool s_subscribe (job_t *self)
{
    caller_t *caller = self->caller;
    action_t *action = &self->action;
    /* A subscription by pattern always stays, because node-redis hangs if it ends. */
    if (action->verb->variant == CHANNEL && !caller->service->group)
        caller->close_at_ms = clock_now_ms () + SUBSCRIPTION_MS;
    for (const bytes_t *name = action->words + 1; name < action->words + action->count; name++) {
        bool known = s_find (self, name) != NULL;
        if (!known && (caller->channels == SUBSCRIPTIONS_COUNT || name->size > NAME_BYTES))
            return !resp_error (&action->reply,
                                "ERR a connection has at most %u subscriptions of %" PRIu64
                                " bytes each",
                                SUBSCRIPTIONS_COUNT, NAME_BYTES);
        if (!known) {
            caller->subscriptions = memory_resize (caller->subscriptions, caller->channels + 1,
                                                   sizeof (subscription_t));
            caller->subscriptions[caller->channels++] =
                (subscription_t){action->verb->variant, bytes_copy (name->data, name->size)};
        }
        s_confirm (self, name);
    }
    return true;
}

static void s_end (job_t *self, const bytes_t *name)
{
    subscription_t *found = s_find (self, name), ended = {0};
    if (found) {
        ended = *found;
        *found = self->caller->subscriptions[--self->caller->channels];
    }
    s_confirm (self, found ? &ended.name : name);
    bytes_clear (&ended.name);
}

static bool s_unsubscribe (job_t *self)
{
    self->caller->close_at_ms = 0;
    for (size_t i = 1; i < self->action.count; i++)
        s_end (self, &self->action.words[i]);
    for (bool more = self->action.count == 1; more; more = s_find (self, NULL) != NULL)
        s_end (self, NULL);
    return true;
}

void subscriptions_write (const caller_t *caller, const char *channel, const char *text,
                          resp_t *messages)
{
    for (size_t i = 0; i < caller->channels; i++) {
        const subscription_t *one = &caller->subscriptions[i];
        if (one->kind == PATTERN && pattern_matches (one->name, bytes_text (channel))) {
            s_begin_push (messages, 4, "pmessage");
            resp_bulk (messages, one->name);
        } else if (one->kind == CHANNEL && bytes_equal (one->name, bytes_text (channel)))
            s_begin_push (messages, 3, "message");
        else
            continue;
        resp_text (messages, channel);
        resp_text (messages, text);
    }
}

void subscriptions_clear (caller_t *caller)
{
    while (caller->channels > 0)
        bytes_clear (&caller->subscriptions[--caller->channels].name);
    free (caller->subscriptions);
    caller->subscriptions = NULL;
}

const verb_t subscriptions_verbs[] = {
    {"subscribe", -2, .advance = s_subscribe, .keys = KEYS_NONE, .variant = CHANNEL},
    {"psubscribe", -2, .advance = s_subscribe, .keys = KEYS_NONE, .variant = PATTERN},
    {"unsubscribe", -1, .advance = s_unsubscribe, .keys = KEYS_NONE, .variant = CHANNEL},
    {"punsubscribe", -1, .advance = s_unsubscribe, .keys = KEYS_NONE, .variant = PATTERN},
    {0},
};
