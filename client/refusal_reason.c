/*  refusal_reason.c - see refusal_reason.h. */
#include "refusal_reason.h"

#include <string.h>

#include "messages/codec.h"

static const struct {
    reason_t reason;
    const char *words;
} s_sentences[] = {
    {REASON_ASK_ANOTHER, "ask another"},
    {REASON_OLDER_MEMBER, "need support on all members"},
    {REASON_UNKNOWN_TOKEN, "this token is unknown, or was removed"},
    {REASON_NO_SUCH_MEMBER, "there is no member named"},
    {REASON_NO_SUCH_MEMBER, "node: no member has this name"},
    {REASON_SIBLINGS_LIMIT, "the setting limits/siblings allows only"},
};

static bool s_fits (reason_t reason, const error_reply_t *reply)
{
    return reason != REASON_NONE &&
           bytes_equal (reply->status, bytes_text (status_name (reason_status (reason))));
}

static uint64_t s_last_number (bytes_t message)
{
    uint64_t number = 0;
    for (size_t i = 0; i < message.size; i++) {
        unsigned digit = message.data[i] - (unsigned) '0';
        number = digit <= 9 ? number * 10 + digit : 0;
    }
    return number;
}

/*  Gives a reply of 0.6.0 the fields that a later node would have sent. */
static void s_translate (error_reply_t *reply)
{
    const bytes_t message = reply->message;
    for (size_t i = 0; i < sizeof s_sentences / sizeof *s_sentences && message.size > 0; i++) {
        const char *words = s_sentences[i].words;
        if (s_fits (s_sentences[i].reason, reply) &&
            memmem (message.data, message.size, words, strlen (words))) {
            GIVE (error_reply, reply, reason, bytes_text (reason_name (s_sentences[i].reason)));
            GIVE (error_reply, reply, limit, s_last_number (message));
            return;
        }
    }
}

reason_t refusal_reason (bytes_t reply, uint64_t *limit)
{
    error_reply_t refusal;
    if (limit)
        *limit = 0;
    if (reply.size == 0 || codec_decode (&error_reply_schema, reply, &refusal, NULL) != 0)
        return REASON_NONE;
    if (!HAS (error_reply, &refusal, reason))
        s_translate (&refusal);
    reason_t reason = reason_find (refusal.reason);
    if (!s_fits (reason, &refusal))
        reason = REASON_NONE;
    if (limit && reason == REASON_SIBLINGS_LIMIT)
        *limit = refusal.limit;
    codec_clear (&error_reply_schema, &refusal);
    return reason;
}

bool refusal_reason_is_late (bytes_t reply)
{
    error_reply_t refusal;
    if (codec_decode (&error_reply_schema, reply, &refusal, NULL) != 0)
        return false;
    bool late = refusal.late;
    codec_clear (&error_reply_schema, &refusal);
    return late;
}

bool refusal_reason_lacks_adds (bytes_t message)
{
    return bytes_equal (
        message, bytes_text ("if_unchanged: it cannot be combined with an `add`; put the sum"));
}
