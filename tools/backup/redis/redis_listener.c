/*  redis_listener.c - see redis_listener.h. */
#include "redis_listener.h"

#include "messages/memory.h"
#include "tools/common/cleanup.h"

constexpr uint64_t NAMES_BYTES = 64 << 20; /* If more names wait, they count as missed. */
#define DRAIN_COUNT 100000u /* messages in one call, so that a busy Redis cannot hold it */

/*  Returns the number of prefixes to track, and queues them if there is a link. */
static size_t s_add_prefixes (redis_link_t *link, const redis_choice_t *choice)
{
    size_t count = 0;
    for (size_t i = 0; i < choice->included.count; i++) {
        AUTO (bytes_clear) bytes_t prefix = redis_choice_tracked (choice, i);
        count += prefix.size > 0;
        if (link && prefix.size > 0) {
            redis_link_add (link, bytes_text ("PREFIX"));
            redis_link_add (link, prefix);
        }
    }
    return count;
}

/*  Without BCAST, Redis names only the keys that the tracker has read, but announces each flush.
 *  SUBSCRIBE comes last, because names may follow its reply at once. */
static void s_track (const redis_listener_t *self, redis_link_t *tracker)
{
    redis_link_t *link = self->link;
    redis_link_say (link, "PING"); /* Each round needs the right to it. */
    redis_link_receive (link, "PING", REDIS_REPLY_STATUS);
    redis_link_say (link, "CLIENT ID");
    const redisReply *id = redis_link_receive (link, "CLIENT ID", REDIS_REPLY_INTEGER);
    if (!id)
        return;
    redis_link_begin (tracker, "CLIENT", bytes_text ("TRACKING"),
                      self->only_flushes ? 3 : 5 + 2 * s_add_prefixes (NULL, self->choice));
    redis_link_add (tracker, bytes_text ("ON"));
    redis_link_add (tracker, bytes_text ("REDIRECT"));
    redis_link_add_number (tracker, (uint64_t) id->integer);
    if (!self->only_flushes) {
        redis_link_add (tracker, bytes_text ("BCAST"));
        redis_link_add (tracker, bytes_text ("NOLOOP"));
        s_add_prefixes (tracker, self->choice);
    }
    const redisReply *reply = redis_link_receive (tracker, "CLIENT TRACKING", REDIS_LINK_ANY_REPLY);
    if (reply && reply->type != REDIS_REPLY_STATUS)
        redis_link_reject (link, "CLIENT TRACKING", reply);
    redis_link_say (link, "SUBSCRIBE __redis__:invalidate");
    redis_link_receive (link, "SUBSCRIBE", REDIS_REPLY_ARRAY);
}

char *redis_listener_open (redis_listener_t *self, const redis_source_options_t *options,
                           redis_link_t *writer)
{
    self->choice = &options->choice;
    self->link = redis_link_new (&options->link);
    if (redis_link_error (self->link))
        return NULL;
    s_track (self, writer ? writer : self->link);
    if (!redis_link_error (self->link) || redis_link_may_recover (self->link))
        return NULL;
    char *refusal = memory_string (redis_link_error (self->link));
    redis_link_destroy (&self->link);
    return refusal;
}

void redis_listener_close (redis_listener_t *self)
{
    redis_link_destroy (&self->link);
    key_table_clear (&self->names);
    self->missed = false;
}

static void s_take_name (redis_listener_t *self, bytes_t name)
{
    if (!redis_choice_has (self->choice, name))
        return;
    if (name.size > KEY_TABLE_KEY_BYTES || self->names.used > NAMES_BYTES / sizeof (uint64_t))
        self->missed = true;
    else
        key_table_add (&self->names, name);
}

static bool s_is (const redisReply *reply, const char *kind, size_t elements)
{
    return reply->type == REDIS_REPLY_ARRAY && reply->elements == elements &&
           bytes_equal (redis_link_bytes (reply->element[0]), bytes_text (kind));
}

/*  A flush has nil in place of the names. */
static void s_take (redis_listener_t *self, const redisReply *reply)
{
    if (!s_is (reply, "message", 3)) {
        redis_link_reject (self->link, "PING", reply);
        return;
    }
    const redisReply *names = reply->element[2];
    if (names->type != REDIS_REPLY_ARRAY)
        self->missed = self->flushed = true;
    for (size_t i = 0; i < names->elements; i++)
        s_take_name (self, redis_link_bytes (names->element[i]));
}

void redis_listener_drain (redis_listener_t *self)
{
    const redisReply *reply;
    for (size_t i = 0;
         self->link && i < DRAIN_COUNT && (reply = redis_link_poll (self->link, "SUBSCRIBE")); i++)
        s_take (self, reply);
}

void redis_listener_catch_up (redis_listener_t *self)
{
    if (!self->link) {
        self->missed = true;
        return;
    }
    redis_link_say (self->link, "PING");
    for (const redisReply *reply;
         (reply = redis_link_receive (self->link, "PING", REDIS_LINK_ANY_REPLY)) &&
         !s_is (reply, "pong", 2);)
        s_take (self, reply);
}
