/*  room_check.c - see room_check.h. */
#include "room_check.h"

#include "client/answer.h"
#include "messages/skim.h"
#include "messages/token.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "tools/cli/broadcast.h"

/*  These estimate the size of uncompressed files from their records: see sizing.md. */
#define PAGES_FACTOR 1.1
constexpr uint64_t KEY_BYTES = 150;

/*  Returns the member's slots after the change. The catalogue keeps `load` as a raw map. */
static double s_planned_slots (const plan_reply_t *plan, bytes_t name)
{
    bytes_t load = plan->load;
    msgpack_object head = {0}, key, value;
    size_t at = load.size > 0 ? token_read (load, 0, &head) : 0;
    while (head.type == MSGPACK_OBJECT_MAP && at < load.size) {
        token_read (load, at, &key);
        at += skim_value (load, at);
        token_read (load, at, &value);
        at += skim_value (load, at);
        if (key.type == MSGPACK_OBJECT_STR && value.type == MSGPACK_OBJECT_POSITIVE_INTEGER &&
            bytes_equal (bytes_view (key.via.str.ptr, key.via.str.size), name))
            return (double) value.via.u64;
    }
    return 0;
}

static double s_file_bytes (const status_reply_t *status)
{
    return (double) status->bytes * PAGES_FACTOR + (double) status->keys * KEY_BYTES;
}

/*  Returns the share of s_file_bytes that the member's records take. The file of a member that
 *  compresses shows that. Its free pages count too, so the share is rather too large. */
static double s_stored_share (const status_reply_t *status)
{
    double file = (double) status->file_bytes, expanded = s_file_bytes (status);
    return file > 0 && file < expanded ? file / expanded : 1;
}

/*  Returns a member's own status, or NULL if that lacks `room`. */
static const status_reply_t *s_report (const replies_t *replies, const member_status_t *member)
{
    const answer_t *reply = replies_find (replies, member->name);
    return reply && HAS (status_reply, &reply->status, room) ? &reply->status : NULL;
}

static double s_slot_bytes (const member_status_list_t *members, const replies_t *replies)
{
    double bytes = 0, slots = 0;
    for (size_t i = 0; i < members->count; i++) {
        const status_reply_t *status = s_report (replies, &members->items[i]);
        bytes += status ? s_file_bytes (status) : 0;
        slots += status ? (double) members->items[i].slots : 0;
    }
    return slots > 0 ? bytes / slots : 0;
}

static char *s_shortage (bytes_t member, double need, double room, size_t count)
{
    AUTO_FREE char *name = print_text (member, false), *members = print_count (count, "member");
    AUTO_FREE char *needed = print_bytes ((uint64_t) need), *left = print_bytes ((uint64_t) room);
    return print_format ("disk space is short on %s: %s would get about %s, and has room for "
                         "%s; free some space, run `cartwheel compact`, or add nodes",
                         members, name, needed, left);
}

/*  Returns a sentence about the member that lacks the most space, or NULL if all have enough. */
static char *s_judge (const member_status_list_t *members, const plan_reply_t *plan,
                      const replies_t *replies, size_t *unknown)
{
    double slot_bytes = s_slot_bytes (members, replies), worst_need = 0, worst_room = 0;
    bytes_t worst = {0};
    size_t count = 0;
    for (size_t i = 0; i < members->count; i++) {
        const member_status_t *member = &members->items[i];
        const status_reply_t *status = s_report (replies, member);
        double slots = s_planned_slots (plan, member->name);
        if (slots <= (double) member->slots)
            continue;
        *unknown += status == NULL;
        if (status == NULL)
            continue;
        double need = (slots * slot_bytes - s_file_bytes (status)) * s_stored_share (status);
        double room = (double) status->room;
        if (need <= room)
            continue;
        count++;
        if (need - room > worst_need - worst_room) {
            worst = member->name;
            worst_need = need;
            worst_room = room;
        }
    }
    return count > 0 ? s_shortage (worst, worst_need, worst_room, count) : NULL;
}

/*  Asks for the plan of `change`, or of a leave if that is NULL. Returns false after an error. */
static bool s_plan (answer_t *plan, cw_client_t *client, const status_reply_t *view,
                    const request_t *change)
{
    request_t leave = {0};
    label_t own = {.name = view->node};
    const label_list_t names = {.items = &own, .count = 1};
    GIVE_ADMIN (&leave, leave, names);
    return answer_ask (plan, client, "plan", change ? change : &leave) == CW_OK;
}

char *room_check_assess (const options_t *options, cw_client_t *client, const request_t *change,
                         size_t *unknown)
{
    AUTO (answer_clear) answer_t view = {0}, plan = {0};
    *unknown = 0;
    if (command_ask_members (&view, client) != CW_OK ||
        !s_plan (&plan, client, &view.status, change) || plan.plan.moves == 0)
        return NULL;
    AUTO (replies_clear) replies_t replies = broadcast (options, &view.status, "status");
    /* The operator may reach this node only under another address than it advertises. */
    replies_lead (&replies, &view);
    return s_judge (&view.status.members, &plan.plan, &replies, unknown);
}

bool room_check_passes (const options_t *options, cw_client_t *client, const request_t *change)
{
    if (options_given (options, ROOM_CHECK_OPTION))
        return true;
    size_t unknown;
    AUTO_FREE char *shortage = room_check_assess (options, client, change, &unknown);
    if (unknown > 0)
        command_say ("the disk space of some members (%zu) is not checked: they do not answer this "
                     "command",
                     unknown);
    if (shortage == NULL)
        return true;
    command_say ("%s", shortage);
    command_say ("nothing was changed; to go on anyway, add %s", ROOM_CHECK_OPTION);
    return false;
}
