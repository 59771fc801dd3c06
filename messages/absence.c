/*  absence.c - see absence.h. */
#include "absence.h"

#include <assert.h>

static const char *const s_names[] = {[ABSENCE_UNREAD] = "unread",
                                      [ABSENCE_NO_OWNER] = "no_owner",
                                      [ABSENCE_DOUBTFUL] = "doubtful",
                                      [ABSENCE_LIKELY] = "likely"};

void absence_give (absence_t self, error_reply_t *refusal)
{
    assert (self.level >= ABSENCE_UNREAD && self.level <= ABSENCE_LIKELY);
    GIVE (error_reply, refusal, absence, bytes_text (s_names[self.level]));
    GIVE (error_reply, refusal, siblings, self.siblings);
    GIVE (error_reply, refusal, now, self.now_ms);
}

absence_t absence_read (bytes_t reply)
{
    absence_t self = {0};
    error_reply_t refusal;
    if (codec_decode (&error_reply_schema, reply, &refusal, NULL) != 0)
        return self;
    for (absence_level_t level = ABSENCE_UNREAD; level <= ABSENCE_LIKELY; level++)
        if (bytes_equal (refusal.absence, bytes_text (s_names[level])))
            self = (absence_t){level, refusal.siblings, refusal.now};
    codec_clear (&error_reply_schema, &refusal);
    return self;
}
