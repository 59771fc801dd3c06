/*  effects.c - see effects.h. */
#include "effects.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "messages/control.h"
#include "messages/memory.h"

static void s_effect_clear (effect_t *effect)
{
    if (effect->message != NULL)
        message_destroy (&effect->message);
    bytes_clear (&effect->endpoint);
    bytes_clear (&effect->client);
    bytes_clear (&effect->frame);
    bytes_clear (&effect->substitute);
    if (effect->text != NULL)
        free (effect->text);
}

void effects_init (effects_t *self)
{
    memset (self, 0, sizeof *self);
    self->wake_us = UINT64_MAX;
}

void effects_reset (effects_t *self)
{
    for (size_t i = 0; i < self->count; i++)
        s_effect_clear (&self->items[i]);
    self->count = 0;
    self->wake_us = UINT64_MAX;
}

void effects_clear (effects_t *self)
{
    effects_reset (self);
    free (self->items);
    effects_init (self);
}

/*  Takes the effect. If the list is full, all but control messages are dropped. */
static void s_append (effects_t *self, effect_t effect)
{
    if (self->count >= LIMIT_EFFECTS_COUNT && !control_is (effect.message)) {
        s_effect_clear (&effect);
        self->lost++;
        return;
    }
    if (self->count == self->capacity) {
        self->capacity = self->capacity ? self->capacity * 2 : 64;
        self->items = memory_resize (self->items, self->capacity, sizeof *self->items);
    }
    self->items[self->count++] = effect;
}

void effects_send (effects_t *self, address_t to, message_t **message_p)
{
    effect_t effect = {.kind = EFFECT_SEND, .to = to, .message = *message_p};
    *message_p = NULL;
    s_append (self, effect);
}

static void s_send_gossip (effects_t *self, bytes_t endpoint, bool back, message_t **message_p)
{
    effect_t effect = {.kind = EFFECT_SEND,
                       .to = {.role = ROLE_GOSSIP},
                       .endpoint = bytes_copy (endpoint.data, endpoint.size),
                       .back = back,
                       .message = *message_p};
    *message_p = NULL;
    s_append (self, effect);
}

void effects_send_endpoint (effects_t *self, bytes_t endpoint, message_t **message_p)
{
    s_send_gossip (self, endpoint, false, message_p);
}

void effects_send_back (effects_t *self, bytes_t endpoint, message_t **message_p)
{
    s_send_gossip (self, endpoint, true, message_p);
}

void effects_send_here (effects_t *self, role_id_t role, message_t **message_p)
{
    effects_send (self, (address_t){.node = 0, .role = role}, message_p);
}

void effects_reply (effects_t *self, bytes_t client, bytes_t *frame, bytes_t *substitute)
{
    effect_t effect = {.kind = EFFECT_REPLY,
                       .client = bytes_copy (client.data, client.size),
                       .frame = bytes_take (frame),
                       .substitute = bytes_take (substitute)};
    *frame = *substitute = bytes_view (NULL, 0);
    s_append (self, effect);
}

void effects_publish (effects_t *self, const char *topic, const schema_t *schema, const void *event)
{
    message_t *message = message_new (MESSAGE_publish);
    message->publish.topic = bytes_copy (topic, strlen (topic));
    message->publish.event = codec_encode_or_empty (schema, event, LIMIT_EVENT_BYTES);
    effects_send_here (self, ROLE_MONITOR, &message);
}

/*  Appends an effect that carries a text. */
static void s_say (effects_t *self, effect_t effect, const char *format, va_list arguments)
{
    char text[LIMIT_SENTENCE_BYTES];
    vsnprintf (text, sizeof text, format, arguments);
    effect.text = memory_string (text);
    s_append (self, effect);
}

void effects_log (effects_t *self, level_t level, const char *format, ...)
{
    va_list arguments;
    va_start (arguments, format);
    s_say (self, (effect_t){.kind = EFFECT_LOG, .level = level}, format, arguments);
    va_end (arguments);
}

void effects_log_private (effects_t *self, level_t level, const char *format, ...)
{
    va_list arguments;
    va_start (arguments, format);
    s_say (self, (effect_t){.kind = EFFECT_LOG, .level = level, .unpublished = true}, format,
           arguments);
    va_end (arguments);
}

void effects_halt (effects_t *self, const char *format, ...)
{
    va_list arguments;
    va_start (arguments, format);
    s_say (self, (effect_t){.kind = EFFECT_HALT, .level = LEVEL_ERROR}, format, arguments);
    va_end (arguments);
}

void effects_aside (effects_t *self, uint64_t cutoff_ms, const char *format, ...)
{
    va_list arguments;
    va_start (arguments, format);
    s_say (self, (effect_t){.kind = EFFECT_ASIDE, .level = LEVEL_ERROR, .cutoff_ms = cutoff_ms},
           format, arguments);
    va_end (arguments);
}

void effects_merged (effects_t *self, const char *format, ...)
{
    va_list arguments;
    va_start (arguments, format);
    s_say (self, (effect_t){.kind = EFFECT_MERGED, .level = LEVEL_NOTICE}, format, arguments);
    va_end (arguments);
}

void effects_wake (effects_t *self, uint64_t at_us)
{
    if (at_us < self->wake_us)
        self->wake_us = at_us;
}

const char *level_name (level_t level)
{
    static const char *const names[] = {"error", "warning", "notice", "info", "debug"};
    return names[level];
}
