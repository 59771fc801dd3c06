/*  room_check.c - see room_check.h. */
#include "room_check.h"

#include <stdlib.h>

#include "client/answer.h"
#include "tools/common/print.h"
#include "tools/cli/broadcast.h"

/*  These estimate the size of a store's files from its records: see deployment.md (Sizing). */
#define PAGES_FACTOR 1.1
#define KEY_BYTES 150

static json_t *s_of (const json_t *map, bytes_t name)
{
    char *text = print_text (name, true);
    json_t *value = json_object_get (map, text);
    free (text);
    return value;
}

static double s_number (const json_t *map, const char *name)
{
    return json_number_value (json_object_get (map, name));
}

static double s_file_bytes (const json_t *status)
{
    return s_number (status, "bytes") * PAGES_FACTOR + s_number (status, "keys") * KEY_BYTES;
}

/*  Returns a member's own status, or NULL if that lacks `room`. */
static const json_t *s_report (const json_t *replies, const member_status_t *member)
{
    const json_t *status = s_of (replies, member->name);
    return json_object_get (status, "room") ? status : NULL;
}

static double s_slot_bytes (const member_status_list_t *members, const json_t *replies)
{
    double bytes = 0, slots = 0;
    for (size_t i = 0; i < members->count; i++) {
        const json_t *status = s_report (replies, &members->items[i]);
        bytes += s_file_bytes (status);
        slots += status ? (double) members->items[i].slots : 0;
    }
    return slots > 0 ? bytes / slots : 0;
}

static char *s_shortage (bytes_t member, double need, double room, size_t count)
{
    char *name = print_text (member, false), *members = print_count (count, "member");
    char *needed = print_bytes ((uint64_t) need), *left = print_bytes ((uint64_t) room);
    char *text = print_format ("disk space is short on %s: %s would get about %s, and has room for "
                               "%s; free some space, run `cartwheel compact`, or add nodes",
                               members, name, needed, left);
    free (left);
    free (needed);
    free (members);
    free (name);
    return text;
}

/*  Returns a sentence about the member that lacks the most space, or NULL if all have enough.
 *  `load` maps names to their numbers of slots after the change. */
static char *s_judge (const member_status_list_t *members, const json_t *load,
                      const json_t *replies, size_t *unknown)
{
    double slot_bytes = s_slot_bytes (members, replies), worst_need = 0, worst_room = 0;
    bytes_t worst = {0};
    size_t count = 0;
    for (size_t i = 0; i < members->count; i++) {
        const member_status_t *member = &members->items[i];
        const json_t *status = s_report (replies, member);
        double slots = json_number_value (s_of (load, member->name));
        double need = slots * slot_bytes - s_file_bytes (status), room = s_number (status, "room");
        if (slots <= (double) member->slots)
            continue;
        *unknown += status == NULL;
        if (status == NULL || need <= room)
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

/*  Returns the plan for `change`, or for a leave if that is NULL. Returns NULL after an error. */
static json_t *s_plan (cw_client_t *client, const status_reply_t *view, const request_t *change)
{
    answer_t answer;
    request_t leave = {0};
    label_t own = {.name = view->node};
    const label_list_t names = {.items = &own, .count = 1};
    GIVE_ADMIN (&leave, leave, names);
    bool made = answer_ask (&answer, client, "plan", change ? change : &leave) == CW_OK;
    json_t *plan = made ? print_json (answer.frame) : NULL;
    answer_clear (&answer);
    return plan;
}

char *room_check_assess (const options_t *options, cw_client_t *client, const request_t *change,
                         size_t *unknown)
{
    answer_t answer;
    char *shortage = NULL;
    *unknown = 0;
    if (command_ask_members (&answer, client) == CW_OK) {
        json_t *plan = s_plan (client, &answer.status, change);
        if (s_number (plan, "moves") > 0) {
            json_t *replies = broadcast (options, &answer.status, "status");
            /* The operator may reach this node only under another address than it advertises. */
            char *name = print_text (answer.status.node, true);
            json_object_set_new (replies, name, print_json (answer.frame));
            free (name);
            shortage =
                s_judge (&answer.status.members, json_object_get (plan, "load"), replies, unknown);
            json_decref (replies);
        }
        json_decref (plan);
    }
    answer_clear (&answer);
    return shortage;
}

bool room_check_passes (const options_t *options, cw_client_t *client, const request_t *change)
{
    if (options_given (options, ROOM_CHECK_OPTION))
        return true;
    size_t unknown;
    char *shortage = room_check_assess (options, client, change, &unknown);
    if (unknown > 0)
        command_say ("the disk space of some members (%zu) is not checked: they do not answer this "
                     "command",
                     unknown);
    if (shortage == NULL)
        return true;
    command_say ("%s", shortage);
    command_say ("nothing was changed; to go on anyway, add %s", ROOM_CHECK_OPTION);
    free (shortage);
    return false;
}
