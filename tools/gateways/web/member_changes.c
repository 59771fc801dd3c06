/*  member_changes.c - see member_changes.h. */
#include "member_changes.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "messages/skim.h"
#include "messages/token.h"
#include "tools/cli/node_view.h"
#include "tools/cli/region_report.h"
#include "tools/common/print.h"

constexpr uint64_t EVENT_WAIT_MS = 10'000; /* for the event of a member that has vanished */
constexpr uint64_t SHOWN_MS = 3'600'000;   /* of a change that has ended */

static const char *const s_names[] = {
    [CHANGE_JOINING] = "joining", [CHANGE_JOINED] = "joined",
    [CHANGE_LEAVING] = "leaving", [CHANGE_LEAVE_CANCELLED] = "leave_cancelled",
    [CHANGE_VANISHED] = "gone",   [CHANGE_GONE] = "gone",
    [CHANGE_LEFT] = "left",       [CHANGE_REBUILDING] = "rebuilding",
    [CHANGE_REBUILT] = "rebuilt", [CHANGE_TOO_FEW_NODES] = "too_few_nodes",
};

static member_change_row_t *s_find (const member_changes_t *self, bytes_t name)
{
    for (size_t i = 0; i < self->count; i++)
        if (bytes_equal (self->rows[i].name, name))
            return &self->rows[i];
    return NULL;
}

static void s_enter (member_change_row_t *row, member_step_t step, uint64_t now_ms)
{
    if (row->step != step)
        row->step_ms = now_ms;
    row->step = step;
}

static void s_clear_row (member_change_row_t *row)
{
    bytes_clear (&row->name);
    bytes_clear (&row->shard_of);
    bytes_clear (&row->region);
}

/* ---- the view ---- */

/*  Returns the member of that name, or else a shard of its node, or NULL. */
static const member_status_t *s_listed (const status_reply_t *view, bytes_t name)
{
    const member_status_t *own = node_view_find (view, name);
    for (size_t i = 0; !own && i < view->members.count; i++)
        if (bytes_equal (view->members.items[i].shard_of, name))
            return &view->members.items[i];
    return own;
}

static bool s_is_up (const status_reply_t *view, const member_status_t *lead)
{
    for (size_t i = 0; i < view->members.count; i++)
        if (node_view_includes (lead, &view->members.items[i]) &&
            !node_view_is_in_state (&view->members.items[i], "up"))
            return false;
    return true;
}

static member_step_t s_step_of_member (member_step_t before, const status_reply_t *view,
                                       const member_status_t *member, bool rests)
{
    if (node_view_is_in_state (member, "leaving"))
        return CHANGE_LEAVING;
    if (before == CHANGE_LEAVING)
        return CHANGE_LEAVE_CANCELLED;
    if (before == CHANGE_JOINING || before >= CHANGE_VANISHED ||
        node_view_is_in_state (member, "joining"))
        return rests && s_is_up (view, member) ? CHANGE_JOINED : CHANGE_JOINING;
    return before;
}

/*  Tells how far the slots of a removed member have been filled. */
static member_step_t s_step_of_rebuild (const status_reply_t *view, bytes_t name, bool rests)
{
    const region_status_t *region = region_report_find (view, name);
    uint64_t n = region ? region->n : view->regions.count > 0 ? 0 : view->n, nodes = 0, slots = 0;
    for (size_t i = 0; i < view->members.count; i++) {
        const member_status_t *member = &view->members.items[i];
        if (view->regions.count > 0 && !bytes_equal (member->region, name))
            continue;
        nodes += node_view_leads (view, member);
        slots += member->slots;
    }
    bool filled = slots >= n * view->partitions;
    if (nodes == 0 || (!filled && nodes < n))
        return CHANGE_TOO_FEW_NODES;
    return filled && rests ? CHANGE_REBUILT : CHANGE_REBUILDING;
}

static member_step_t s_step (const member_change_row_t *row, const status_reply_t *view, bool rests,
                             uint64_t now_ms)
{
    const member_status_t *member = s_listed (view, row->name);
    if (member)
        return s_step_of_member (row->step, view, member, rests);
    if (row->step < CHANGE_VANISHED)
        return CHANGE_VANISHED;
    if (row->step == CHANGE_VANISHED && now_ms > row->step_ms + EVENT_WAIT_MS)
        return CHANGE_GONE;
    if (row->step != CHANGE_REBUILDING && row->step != CHANGE_TOO_FEW_NODES)
        return row->step;
    member_step_t step = s_step_of_rebuild (view, row->region, rests);
    /* A join or a lower n has ended the shortage, and that is no rebuild. */
    return row->step == CHANGE_TOO_FEW_NODES && step != row->step ? CHANGE_GONE : step;
}

static void s_add_members (member_changes_t *self, const status_reply_t *view, uint64_t now_ms)
{
    member_step_t step = self->count > 0 ? CHANGE_JOINING : CHANGE_STAYS;
    for (size_t i = 0; i < view->members.count; i++) {
        const member_status_t *member = &view->members.items[i];
        member_change_row_t *row = s_find (self, member->name);
        if (!row) {
            self->rows = memory_resize (self->rows, self->count + 1, sizeof *self->rows);
            row = &self->rows[self->count++];
            *row = (member_change_row_t){.step = step, .step_ms = now_ms};
        }
        s_clear_row (row); /* A successor of the same name may be in another region. */
        row->name = bytes_copy (member->name.data, member->name.size);
        row->shard_of = bytes_copy (member->shard_of.data, member->shard_of.size);
        row->region = bytes_copy (member->region.data, member->region.size);
    }
}

static bool s_is_over (const member_change_row_t *row, uint64_t now_ms)
{
    return row->step != CHANGE_JOINING && row->step != CHANGE_LEAVING &&
           row->step != CHANGE_REBUILDING && now_ms > row->step_ms + SHOWN_MS;
}

void member_changes_note (member_changes_t *self, const status_reply_t *view, bool rests,
                          uint64_t now_ms)
{
    if (view->members.count == 0) /* The node has no ring yet. */
        return;
    s_add_members (self, view, now_ms);
    size_t kept = 0;
    for (member_change_row_t *row = self->rows; row < self->rows + self->count; row++) {
        s_enter (row, s_step (row, view, rests, now_ms), now_ms);
        if (s_is_over (row, now_ms) && row->step >= CHANGE_VANISHED) {
            s_clear_row (row);
            continue;
        }
        if (s_is_over (row, now_ms))
            row->step = CHANGE_STAYS;
        self->rows[kept++] = *row;
    }
    self->count = kept;
}

/* ---- events ---- */

bool member_changes_need_events (const member_changes_t *self)
{
    for (size_t i = 0; i < self->count; i++)
        if (self->rows[i].step == CHANGE_VANISHED)
            return true;
    return false;
}

/*  Returns the state in the member's last event, or an empty text. */
static bytes_t s_last_state (bytes_t events, bytes_t name)
{
    bytes_t state = {0};
    msgpack_object head = {0};
    size_t at = events.size > 0 ? token_read (events, 0, &head) : 0;
    for (size_t size; head.type == MSGPACK_OBJECT_ARRAY && at < events.size; at += size) {
        member_event_t event;
        size = skim_value (events, at);
        bytes_t one = bytes_view (events.data + at, size);
        if (codec_decode (&member_event_schema, one, &event, NULL) == 0 &&
            bytes_equal (event.member, name))
            state = event.state;
    }
    return state;
}

void member_changes_take_events (member_changes_t *self, const events_reply_t *reply,
                                 const status_reply_t *view, uint64_t now_ms)
{
    for (member_change_row_t *row = self->rows; row < self->rows + self->count; row++) {
        if (row->step != CHANGE_VANISHED)
            continue;
        bytes_t state = s_last_state (reply->events, row->name);
        if (bytes_equal (state, bytes_text ("left")))
            s_enter (row, CHANGE_LEFT, now_ms);
        else if (bytes_equal (state, bytes_text ("removed")))
            s_enter (row, s_step_of_rebuild (view, row->region, false), now_ms);
    }
}

void member_changes_clear (member_changes_t *self)
{
    for (size_t i = 0; i < self->count; i++)
        s_clear_row (&self->rows[i]);
    free (self->rows);
    *self = (member_changes_t){0};
}

/* ---- JSON ---- */

static bool s_departs (const member_change_row_t *row)
{
    return row->step == CHANGE_LEAVING || row->step >= CHANGE_VANISHED;
}

/*  A node stands for its shards, unless only a shard comes or goes. */
static bool s_is_shown (const member_changes_t *self, const member_change_row_t *row)
{
    const member_change_row_t *node = s_find (self, row->shard_of);
    return row->step != CHANGE_STAYS &&
           (!node || node->step == CHANGE_STAYS || (s_departs (row) && !s_departs (node)));
}

static int s_newest_first (const void *left, const void *right)
{
    const member_change_row_t *one = left, *other = right;
    if (one->step_ms != other->step_ms)
        return one->step_ms > other->step_ms ? -1 : 1;
    return bytes_compare (one->name, other->name);
}

json_t *member_changes_json (const member_changes_t *self)
{
    member_change_row_t *shown = memory_new (self->count, sizeof *shown);
    size_t count = 0;
    for (size_t i = 0; i < self->count; i++)
        if (s_is_shown (self, &self->rows[i]))
            shown[count++] = self->rows[i];
    qsort (shown, count, sizeof *shown, s_newest_first);
    json_t *changes = json_array ();
    for (size_t i = 0; i < count; i++)
        json_array_append_new (changes,
                               json_pack ("{s:o,s:s}", "node", print_json_text (shown[i].name),
                                          "step", s_names[shown[i].step]));
    free (shown);
    return changes;
}
