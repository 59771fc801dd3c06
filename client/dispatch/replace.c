/*  replace.c - see replace.h. */
#include "replace.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "downgrade.h"

/*  If no node has explained why a read has failed, the job needs so much time to go on. A write
 *  with less would only turn the failure into `unknown`. */
constexpr uint64_t GO_ON_MS = 200;

void replace_init (replace_t *self, const cw_call_t *write, const cw_call_options_t *with)
{
    assert (self->condition != REPLACE_ABSENT);
    assert (self->method == REPLACE_MERGES || write->op == CW_PUT || write->op == CW_DELETE);
    self->get = (cw_call_t){.op = CW_GET, .key = write->key, .options = write->options};
    self->field = with->field;
    self->times = with->keep_ttl;
    self->fields = write->op != CW_PUT && !with->field.size && self->condition != REPLACE_SAME;
    /* The reply to a `write` with the context of one field would list all other fields. */
    if (self->method != REPLACE_MERGES && with->field.size > 0) {
        self->only.bytes = bytes_view (with->field.data, with->field.size);
        self->fields = true;
    }
    self->read.purpose = prior_read_purpose (write->op, with);
    self->read.best_effort |=
        prior_read_is_best_effort (self->read.purpose, &write->options, with->keep_ttl);
    /* A condition cannot be checked without a complete read. */
    if (self->condition != REPLACE_ANY)
        self->read.over_damage = self->read.best_effort = false;
}

/*  Turns a put or delete into the op `write`, because only that op takes `merge`. */
static void s_make_decided (replace_t *self, request_t *request)
{
    size_t count = 0;
    if (self->clears_key) {
        self->changes[count] = (change_t){};
        GIVE (change, &self->changes[count], op, bytes_text ("delete"));
        count++;
    }
    change_t *change = &self->changes[count++];
    *change = (change_t){};
    GIVE (change, change, op, request->op);
    if (HAS (request, request, field))
        GIVE (change, change, field, request->field);
    if (HAS (request, request, value))
        GIVE (change, change, value, request->value);
    if (HAS (request, request, ttl))
        GIVE (change, change, ttl, request->ttl);
    OMIT (request, request, field);
    OMIT (request, request, value);
    OMIT (request, request, ttl);
    GIVE (request, request, op, bytes_text ("write"));
    GIVE (request, request, changes, ((change_list_t){self->changes, count}));
    GIVE (request, request, context, bytes_lend (self->context));
    GIVE (request, request, if_unchanged, bytes_view (self->tag, sizeof self->tag));
    GIVE (request, request, merge, true);
}

void replace_prepare (replace_t *self, data_request_t *prepared)
{
    request_t *request = &prepared->call.request;
    if (self->phase != REPLACE_READING) {
        request->has &= ~CODEC_BIT (request, context);
        if (self->context.size || self->read.purpose == PRIOR_FOR_DELETE)
            GIVE (request, request, context, bytes_lend (self->context));
        if (self->method != REPLACE_MERGES)
            s_make_decided (self, request);
        return;
    }
    bytes_t quorum = request->quorum;
    const cw_call_options_t with = {.field = self->fields ? (cw_bytes_t){0} : self->field,
                                    .times = self->times,
                                    .decided = self->method != REPLACE_MERGES};
    data_request_init (prepared, &self->get);
    data_request_add_options (prepared, &with);
    if (self->only.bytes.size > 0)
        data_request_select (prepared, (key_name_list_t){&self->only, 1}, true);
    else if (self->fields)
        data_request_select (prepared, self->names, self->names.count > 0);
    if (self->names.count > 0 && self->spare_shares > 0)
        GIVE (request, request, limit, self->spare_shares);
    if (self->read.lowered)
        GIVE (request, request, r, 1);
    if (quorum.size)
        GIVE (request, request, quorum, quorum);
}

static bool s_meets_condition (const replace_t *self)
{
    const cw_bytes_t context = {self->context.data, self->context.size};
    if (self->condition == REPLACE_SAME)
        return self->hash_of (self->get.key, context) == self->hash;
    return self->condition == REPLACE_ANY || self->found == CW_OK;
}

/*  Returns whether a request follows. `got` is NULL if the read has failed. */
static bool s_take_read (replace_t *self, cw_status_t *status, const get_reply_t *got,
                         char message[CALL_MESSAGE_CHARS])
{
    if (self->method != REPLACE_MERGES && !got)
        return false;
    if (got && self->only.bytes.size > 0 && got->fields.count == 0)
        *status = CW_NOT_FOUND; /* The reply has the status of the whole key. */
    if (got && got->tag.size == sizeof self->tag)
        memcpy (self->tag, got->tag.data, sizeof self->tag);
    prior_verdict_t verdict =
        prior_read_judge (self->read, *status, got && prior_read_lacks_owner (got, false));
    bytes_clear (&self->context);
    if (got && verdict != PRIOR_WRITE_BLIND)
        self->context = bytes_copy (got->context.data, got->context.size);
    self->narrow = got && got->narrow;
    self->siblings = got ? got->values.count : 0;
    self->found = !got && self->read.absence.level >= ABSENCE_DOUBTFUL ? CW_NOT_FOUND : *status;
    self->unread =
        verdict == PRIOR_WRITE_BLIND && self->found != CW_NOT_FOUND && *status != CW_INTERNAL;
    if (verdict == PRIOR_REFUSE || verdict == PRIOR_DOUBT) {
        *status = CW_UNAVAILABLE;
        snprintf (message, CALL_MESSAGE_CHARS,
                  verdict == PRIOR_REFUSE ? PRIOR_READ_REFUSAL : PRIOR_READ_DOUBT);
        return false;
    }
    uint64_t margin_ms = self->read.absence.level == ABSENCE_UNSAID ? GO_ON_MS : 0;
    if (!got && self->shares_time && clock_now_ms () + margin_ms >= self->hot.deadline_ms)
        return false;
    if (verdict == PRIOR_AGAIN_WITH_ONE)
        self->read.lowered = true;
    else if (got && !s_meets_condition (self)) {
        /* The caller's hash may come from a get of all fields, so that read is tried too. */
        if (self->condition == REPLACE_SAME && !self->widened)
            self->fields = self->widened = true;
        else
            self->phase = REPLACE_UNMET;
    } else if (verdict == PRIOR_WRITE || verdict == PRIOR_WRITE_BLIND)
        self->phase = self->holds ? REPLACE_HELD : REPLACE_WRITING;
    else
        return false;
    return self->phase == REPLACE_READING || self->phase == REPLACE_WRITING;
}

/*  Another conditional write has come first. The next read needs no pause, because the node queues
 *  the conditional writes of a key. Returns 0, or -1 if no time is left. */
static int s_take_defeat (replace_t *self, cw_status_t *status, char message[CALL_MESSAGE_CHARS])
{
    if (hot_key_back_off_ms (&self->hot) >= 0) {
        self->phase = REPLACE_READING;
        return 0;
    }
    *status = CW_TIMEOUT;
    snprintf (message, CALL_MESSAGE_CHARS, HOT_KEY_LOST);
    return -1;
}

/*  A majority decides, whatever cluster/w says, and also while a region is down. So a delete that
 *  is promised its whole quorum is sent once more, which removes nothing new. If that fails, the
 *  outcome is `unknown`. */
static void s_repeat_plainly (replace_t *self, data_request_t **decoded)
{
    self->method = REPLACE_MERGES;
    self->hot.doubts++;
    data_conclude (*decoded, NULL, NULL);
    *decoded = NULL;
}

int replace_take (replace_t *self, cw_status_t *status, absence_t absence, bool lacked_time,
                  data_request_t **decoded, char message[CALL_MESSAGE_CHARS])
{
    int pause_ms = 0;
    if (self->method == REPLACE_DECIDES_IF_ABLE &&
        downgrade_is_due (*status, self->phase != REPLACE_READING, lacked_time))
        self->method = REPLACE_MERGES; /* The same request follows, but needs no majority. */
    else if (self->method == REPLACE_DECIDES_IF_ABLE && self->phase != REPLACE_READING &&
             *status == CW_OK && self->needs_quorum)
        s_repeat_plainly (self, decoded);
    else if (self->method != REPLACE_MERGES && *status == CW_CHANGED)
        pause_ms = s_take_defeat (self, status, message);
    else if (self->phase == REPLACE_READING) {
        prior_read_note (&self->read, absence);
        if (*decoded) {
            self->read_bytes = (*decoded)->call.frame.size;
            self->read_ms = clock_now_ms ();
        }
        pause_ms =
            s_take_read (self, status, *decoded ? &(*decoded)->reply.got : NULL, message) ? 0 : -1;
        data_conclude (*decoded, NULL, NULL);
        *decoded = NULL;
    } else {
        const cw_bytes_t context = {self->context.data, self->context.size};
        pause_ms = self->unread ? -1 : hot_key_pause_ms (&self->hot, *status, context);
        self->phase = pause_ms < 0 ? REPLACE_WRITING : REPLACE_READING;
        self->read.lowered = false;
    }
    if (pause_ms >= 0) {
        if (clock_now_ms () < self->hot.deadline_ms ||
            !(self->shares_time || (self->is_abandoned && self->is_abandoned (self))))
            return pause_ms;
        *status = CW_TIMEOUT;
        snprintf (message, CALL_MESSAGE_CHARS,
                  "the time limit passed before the write was sent; nothing was changed");
    }
    if (self->hot.doubts > 0 && *status != CW_OK && *status != CW_UNKNOWN) {
        snprintf (message, CALL_MESSAGE_CHARS,
                  "the write may or may not have been stored: its last attempt ended as %s; write "
                  "it again",
                  cw_status_name (*status));
        *status = CW_UNKNOWN;
    }
    return -1;
}
