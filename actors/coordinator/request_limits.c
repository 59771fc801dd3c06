/*  request_limits.c - see request_limits.h. */
#include "request_limits.h"

#include "reply.h"

step_t request_limits_check_time (coordinator_t *self, const request_t *request,
                                  const event_t *event, effects_t *effects)
{
    uint64_t now_ms = event->now_us / 1000;
    if (!HAS (request, request, until) || now_ms <= request->until)
        return STEP_CONTINUE;
    return reply_refusal (
        self, event->client, request->id, effects, STATUS_OVERLOADED,
        "the write arrived %llu ms after its deadline, and nothing was stored; send it again",
        (unsigned long long) (now_ms - request->until));
}

/*  Checks the sizes of a field's name and of a value. */
static step_t s_check_pair (coordinator_t *self, const request_t *request, bytes_t field,
                            bytes_t value, bytes_t client, effects_t *effects)
{
    if (field.size > LIMIT_FIELD_BYTES)
        return reply_refusal (self, client, request->id, effects, STATUS_TOO_LARGE,
                              "the field's name has %zu bytes, but the limit is %u", field.size,
                              LIMIT_FIELD_BYTES);
    if (value.size > self->settings.value_bytes)
        return reply_refusal (
            self, client, request->id, effects, STATUS_TOO_LARGE,
            "the value has %zu bytes, but the setting limits/value allows only %llu", value.size,
            (unsigned long long) self->settings.value_bytes);
    return STEP_CONTINUE;
}

step_t request_limits_check_sizes (coordinator_t *self, const request_t *request, bytes_t client,
                                   effects_t *effects)
{
    if (HAS (request, request, key) && request->key.size > LIMIT_KEY_BYTES)
        return reply_refusal (self, client, request->id, effects, STATUS_TOO_LARGE,
                              "the key has %zu bytes, but the limit is %u", request->key.size,
                              LIMIT_KEY_BYTES);
    for (size_t i = 0; i < request->changes.count; i++) {
        const change_t *change = &request->changes.items[i];
        if (s_check_pair (self, request, change->field, change->value, client, effects).done)
            return STEP_DONE;
    }
    return s_check_pair (self, request, request->field, request->value, client, effects);
}
