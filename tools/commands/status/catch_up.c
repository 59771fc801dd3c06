/*  catch_up.c - see catch_up.h. */
#include "catch_up.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/cli/node_view.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

/*  A summary of the other members' answers. It owns both names; each is NULL if no member fits. */
typedef struct {
    uint64_t hints;
    uint64_t missing_shards, lacking_bytes; /* as in machine_status_t */
    char *silent;                           /* a member without an answer */
    char *paused; /* the client endpoint of a member that has hints, and delivers none */
} others_t;

bool catch_up_needs_members (const status_reply_t *status)
{
    AUTO_FREE char *line = NULL;
    health_t health = health_judge (status, &line);
    return status->members.count > 1 && (health == HEALTH_FINE || health == HEALTH_CATCHING_UP);
}

static bool s_pauses_hints (const status_reply_t *status)
{
    for (size_t i = 0; i < status->paused.count; i++)
        if (bytes_equal (status->paused.items[i].name, bytes_text ("hints")))
            return true;
    return false;
}

static bool s_is_unready (const answer_t *reply)
{
    return reply->schema == &stats_reply_schema
               ? HAS (stats_reply, &reply->stats, ready) && !reply->stats.ready
               : HAS (status_reply, &reply->status, ready) && !reply->status.ready;
}

static bool s_is_other (const status_reply_t *status, const member_status_t *member)
{
    return member->reachable && !bytes_equal (member->name, status->node);
}

/*  Returns the first member that says that it is not ready, although the status counts on its data.
 *  Returns NULL if there is none. */
static const member_status_t *s_find_unready (const status_reply_t *status,
                                              const replies_t *replies)
{
    for (size_t i = 0; i < status->members.count; i++) {
        const member_status_t *member = &status->members.items[i];
        const answer_t *reply = replies_find (replies, member->name);
        if (s_is_other (status, member) && node_view_is_in_state (member, "up") &&
            member->rebuilding == 0 && reply && s_is_unready (reply))
            return member;
    }
    return NULL;
}

static void s_count (others_t *self, const member_status_t *member, const answer_t *reply)
{
    if (!reply) {
        self->silent = self->silent ? self->silent : print_text (member->name, false);
        return;
    }
    if (reply->schema == &stats_reply_schema) {
        self->hints += reply->stats.hints;
        return;
    }
    const status_reply_t *status = &reply->status;
    self->hints += status->hints;
    self->missing_shards += status->machines.missing_shards;
    self->lacking_bytes += status->machines.lacking_bytes;
    if (status->hints > 0 && s_pauses_hints (status) && !self->paused)
        self->paused = print_word (member->client);
}

health_t catch_up_judge (const status_reply_t *status, const replies_t *replies, char **line)
{
    if (!catch_up_needs_members (status))
        return health_judge (status, line);
    others_t others = {0};
    for (size_t i = 0; i < status->members.count; i++) {
        const member_status_t *member = &status->members.items[i];
        if (s_is_other (status, member))
            s_count (&others, member, replies_find (replies, member->name));
    }
    status_reply_t all = *status;
    all.hints += others.hints;
    all.machines.missing_shards = (uint8_t) MIN_OF (others.missing_shards, UINT8_MAX);
    all.machines.lacking_bytes = others.lacking_bytes;
    health_t health = health_judge (&all, line);
    const member_status_t *unready = s_find_unready (status, replies);
    char *judged = *line;
    if (others.paused)
        *line = print_format ("%s; a member has paused its hints: run `cartwheel --node %s resume "
                              "hints`",
                              judged, others.paused);
    else if (others.silent)
        *line = print_format ("catching up%s; %s has not said whether it has hints",
                              strchr (judged, ':'), others.silent);
    else if (unready) {
        AUTO_FREE char *name = print_text (unready->name, false);
        *line = print_format ("catching up%s; %s is not ready yet", strchr (judged, ':'), name);
    }
    if (*line != judged)
        free (judged);
    health = others.silent || unready ? HEALTH_CATCHING_UP : health;
    free (others.silent);
    free (others.paused);
    return health;
}

char *catch_up_summary (const status_reply_t *status, const replies_t *replies)
{
    status_reply_t sure = *status;
    if (catch_up_voids_spares (status, replies))
        sure.spare_reads = sure.spare_votes = sure.spare_zones.count = 0;
    return health_summary (&sure);
}

bool catch_up_voids_spares (const status_reply_t *status, const replies_t *replies)
{
    return s_find_unready (status, replies) != NULL;
}
