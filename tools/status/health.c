/*  health.c - see health.h. */
#include "health.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "messages/memory.h"
#include "tools/common/print.h"

#define NAMES_COUNT 5u /* names in one list; further nodes are only counted */

/*  A summary of a reply to `status`. */
typedef struct {
    const status_reply_t *condition;
    const member_status_t **fellows; /* the current members, sorted by name; owned */
    size_t members;
    size_t reached;
    size_t joining;
    size_t leaving;
    uint64_t rebuilding; /* slots under rebuild, on members that are not leaving */
    bool full;           /* a member's disk or hint store is full */
    bool contested;      /* two members have the same advertise/peer */
    bool counting;       /* a member counts its keys */
    bool skewed;         /* a member's clock is far off */
} view_t;

/* ---- members ---- */

static bool s_is (const member_status_t *fellow, const char *state)
{
    return bytes_equal (fellow->state, bytes_text (state));
}

static bool s_counts (const member_status_t *fellow)
{
    return !s_is (fellow, "left") && !s_is (fellow, "removed");
}

static bool s_is_skewed (const member_status_t *fellow)
{
    return llabs (fellow->clock_offset) > LIMIT_CLOCK_MS;
}

static int s_by_name (const void *left, const void *right)
{
    const member_status_t *const *one = left, *const *other = right;
    return bytes_compare ((*one)->name, (*other)->name);
}

static view_t s_view (const status_reply_t *condition)
{
    view_t view = {.condition = condition,
                   .fellows = memory_new (condition->members.count + 1, sizeof *view.fellows)};
    for (size_t i = 0; i < condition->members.count; i++) {
        const member_status_t *fellow = &condition->members.items[i];
        if (!s_counts (fellow))
            continue;
        view.fellows[view.members++] = fellow;
        view.reached += fellow->reachable;
        view.joining += s_is (fellow, "joining");
        view.leaving += s_is (fellow, "leaving");
        view.rebuilding += s_is (fellow, "up") ? fellow->rebuilding : 0;
        view.full = view.full || fellow->disk_full || fellow->hints_full;
        view.contested = view.contested || fellow->contested;
        view.counting = view.counting || fellow->counting;
        view.skewed = view.skewed || s_is_skewed (fellow);
    }
    qsort (view.fellows, view.members, sizeof *view.fellows, s_by_name);
    return view;
}

/*  The member of that name, or NULL. */
static const member_status_t *s_member (const status_reply_t *condition, bytes_t name)
{
    for (size_t i = 0; i < condition->members.count; i++)
        if (bytes_equal (condition->members.items[i].name, name))
            return &condition->members.items[i];
    return NULL;
}

static bool s_is_missing (const member_status_t *fellow)
{
    return !fellow->reachable;
}
static bool s_is_rebuilding (const member_status_t *fellow)
{
    return fellow->reachable && fellow->rebuilding > 0 && s_is (fellow, "up");
}
static bool s_has_full_disk (const member_status_t *fellow)
{
    return fellow->reachable && fellow->disk_full;
}
static bool s_is_contested (const member_status_t *fellow)
{
    return fellow->contested;
}
static bool s_is_counting (const member_status_t *fellow)
{
    return fellow->reachable && fellow->counting;
}
static bool s_has_full_hints (const member_status_t *fellow)
{
    return fellow->reachable && fellow->hints_full;
}

/*  Writes `before` and the names of the matching members, "node2, node3", if there are any. Returns
 *  their number. */
static size_t s_name (FILE *out, const view_t *view, const char *before,
                      bool (*belongs) (const member_status_t *))
{
    size_t count = 0;
    for (size_t i = 0; i < view->members; i++) {
        if (!belongs (view->fellows[i]) || ++count > NAMES_COUNT)
            continue;
        fputs (count == 1 ? before : ", ", out);
        print_escaped (out, view->fellows[i]->name, false);
    }
    if (count > NAMES_COUNT)
        fprintf (out, " and %zu more", count - NAMES_COUNT);
    return count;
}

/* ---- parts of the sentence ---- */

/*  "no key can be read", "some keys cannot be written (12 of 256 partitions)". */
static void s_lack (FILE *out, uint64_t lacking, uint64_t partitions, const char *done)
{
    if (lacking >= partitions)
        fprintf (out, "no key can be %s", done);
    else
        fprintf (out, "some keys cannot be %s (%" PRIu64 " of %" PRIu64 " partitions)", done,
                 lacking, partitions);
}

/*  Writes the effect on clients, if any, followed by "; ". */
static void s_suffer (FILE *out, const status_reply_t *condition)
{
    uint64_t reads = condition->unreadable, writes = condition->unwritable;
    if (reads > 0 && reads == writes)
        s_lack (out, reads, condition->partitions, "read or written");
    else if (reads > 0)
        s_lack (out, reads, condition->partitions, "read");
    if (reads > 0 && writes > 0 && reads != writes)
        fputs (", ", out);
    if (writes > 0 && reads != writes)
        s_lack (out, writes, condition->partitions, "written");
    if (reads > 0 || writes > 0)
        fputs ("; ", out);
}

/*  A member that the rebuild of a slot waits for; empty if there is none. */
static bytes_t s_awaited (const status_reply_t *condition)
{
    for (size_t i = 0; i < condition->transfers.count; i++)
        if (condition->transfers.items[i].waits.size > 0)
            return condition->transfers.items[i].waits;
    return bytes_view (NULL, 0);
}

/*  Writes "; the clock of node3 is 2 hours ahead of the others", for each such member. */
static void s_note_clocks (FILE *out, const view_t *view)
{
    size_t count = 0;
    for (size_t i = 0; i < view->members && count < NAMES_COUNT; i++) {
        const member_status_t *fellow = view->fellows[i];
        if (!s_is_skewed (fellow))
            continue;
        uint64_t minutes = ((uint64_t) llabs (fellow->clock_offset) + 30000) / 60000;
        uint64_t hours = (minutes + 30) / 60;
        char *span = minutes < 120 ? print_count (minutes, "minute")
                     : hours < 48  ? print_count (hours, "hour")
                                   : print_count ((hours + 12) / 24, "day");
        fputs (count++ == 0 ? "; the clock of " : ", that of ", out);
        print_escaped (out, fellow->name, false);
        fprintf (out, " is %s %s the others", span,
                 fellow->clock_offset > 0 ? "ahead of" : "behind");
        free (span);
    }
    if (count > 0)
        fputs (", so ttl and last-write-wins go wrong: set the clocks (NTP)", out);
}

/*  Writes the problems other than unreachable members, each after "; ". */
static void s_note (FILE *out, const view_t *view)
{
    const status_reply_t *condition = view->condition;
    if (s_name (out, view, "; the disk is full, and no writes are taken, at ", s_has_full_disk) > 0)
        fputs (": make room there", out);
    if (s_name (out, view, "; one advertise/peer is given for ", s_is_contested) > 0)
        fputs (", so one of them gets no data: correct it there, and start that node again", out);
    s_note_clocks (out, view);
    if (condition->expiry_waits.size > 0) {
        fputs ("; expired values stay on disk while ", out);
        print_escaped (out, condition->expiry_waits, false);
        fputs (" is away: start it, or remove it if it is gone for good", out);
    }
    if (s_name (out, view, "; keys are being counted at ", s_is_counting) > 0)
        fputs (": repairs from there wait for that", out);
    if (HAS (status_reply, condition, counted))
        fprintf (out, "; %" PRIu32 " %% of the keys here are counted", condition->counted);
    s_name (out, view, "; slots are being rebuilt at ", s_is_rebuilding);
    bytes_t awaited = s_awaited (condition);
    if (awaited.size > 0) {
        fputs ("; a rebuild here waits for ", out);
        print_escaped (out, awaited, false);
        const member_status_t *fellow = s_member (condition, awaited);
        fputs (", which may hold what no other node has", out);
        fputs (fellow && fellow->reachable ? "" : ": start it", out);
    }
    if (s_name (out, view,
                "; limits/hints is reached, and writes for absent nodes are not kept, at ",
                s_has_full_hints) > 0)
        fputs (": they catch up more slowly", out);
    for (size_t i = 0; i < condition->paused.count; i++) {
        fputs (i == 0 ? "; paused here until `cartwheel resume`: " : ", ", out);
        print_escaped (out, condition->paused.items[i].name, false);
    }
}

/*  Writes how many more nodes may fail, and what is missing for full replication. */
static void s_spare (FILE *out, const view_t *view)
{
    const status_reply_t *condition = view->condition;
    if (!HAS (status_reply, condition, spare_reads))
        return;
    bool reads = condition->unreadable == 0, writes = condition->unwritable == 0;
    if (reads && writes)
        fprintf (out, "; %" PRIu64 " more may fail before reads stop, %" PRIu64 " before writes do",
                 condition->spare_reads, condition->spare_writes);
    else if (reads || writes)
        fprintf (out, "; %" PRIu64 " more may fail before %s stop too",
                 reads ? condition->spare_reads : condition->spare_writes,
                 reads ? "reads" : "writes");
    if (view->members < condition->n)
        fprintf (out, "; a key has %zu of %" PRIu32 " replicas until more nodes join",
                 view->members, condition->n);
}

/* ---- the node's own state ---- */

/*  Describes a node that is not ready. */
static health_t s_unready (FILE *out, const view_t *view, const char *node, const char *cluster)
{
    const status_reply_t *condition = view->condition;
    const member_status_t *self = s_member (condition, condition->node);
    fputs ("not ready: ", out);
    if (!view->members) {
        fprintf (
            out,
            "%s is no member of cluster %s yet: it waits for an answer of its cluster/seeds, or "
            "for `cartwheel join`; its log says why there is none",
            node, cluster);
        return HEALTH_NOT_READY;
    }
    s_suffer (out, condition);
    fprintf (out,
             "%s of cluster %s does not serve all its slots yet, or has not heard from each member "
             "(%zu of %zu nodes reachable)",
             node, cluster, view->reached, view->members);
    s_note (out, view);
    return self && (s_is (self, "joining") || s_is (self, "leaving")) ? HEALTH_PASSING
                                                                      : HEALTH_NOT_READY;
}

/*  Whether the only problem is that the cluster never had enough members for a quorum. */
static bool s_is_young (const view_t *view)
{
    const status_reply_t *condition = view->condition;
    return view->reached == view->members &&
           (view->members < condition->r || view->members < condition->w);
}

/*  Writes "degraded: " and the cause; or the effect on clients, and then the cause. */
static void s_degraded (FILE *out, const view_t *view, const char *node, const char *cluster)
{
    const status_reply_t *condition = view->condition;
    fputs ("degraded: ", out);
    if (view->reached < view->members) {
        fprintf (out, "%s reaches %zu of %zu nodes of cluster %s", node, view->reached,
                 view->members, cluster);
        s_name (out, view, ", not ", s_is_missing);
        if (condition->hints > 0)
            fprintf (out, "; %" PRIu64 " hint%s here for others", condition->hints,
                     condition->hints == 1 ? " waits" : "s wait");
    } else if (s_is_young (view)) {
        char *count = print_count (view->members, "member");
        fprintf (out,
                 "cluster %s has %s, and a read wants %" PRIu32 ", a write %" PRIu32
                 ": have more nodes join",
                 cluster, count, condition->r, condition->w);
        free (count);
    } else
        fprintf (out, "cluster %s, %zu of %zu nodes reachable", cluster, view->reached,
                 view->members);
}

/*  Describes a healthy cluster in which members join or leave, or slots move. */
static void s_moving (FILE *out, const view_t *view, const char *cluster)
{
    size_t slots = view->condition->transfers.count;
    fprintf (out, "moving: cluster %s, all %zu nodes reachable", cluster, view->members);
    if (view->joining > 0)
        fprintf (out, ", %zu joining", view->joining);
    if (view->leaving > 0)
        fprintf (out, ", %zu leaving", view->leaving);
    if (slots > 0)
        fprintf (out, ", %zu slot%s on the move here", slots, slots == 1 ? "" : "s");
}

/*  Describes the cluster of a ready node. */
static health_t s_ready (FILE *out, const view_t *view, const char *node, const char *cluster)
{
    const status_reply_t *condition = view->condition;
    health_t health = HEALTH_FINE;
    if (HAS (status_reply, condition, unreadable) && !health_serves (condition) &&
        !s_is_young (view)) {
        health = HEALTH_UNAVAILABLE;
        fputs ("unavailable: ", out);
        s_suffer (out, condition);
        s_degraded (out, view, node, cluster);
    } else if (view->reached < view->members || view->full || view->contested || view->skewed ||
               view->counting || view->rebuilding > 0 || s_is_young (view)) {
        health = HEALTH_DEGRADED;
        s_degraded (out, view, node, cluster);
    } else if (condition->transfers.count || view->joining > 0 || view->leaving > 0) {
        health = HEALTH_MOVING;
        s_moving (out, view, cluster);
    } else if (condition->hints) {
        health = HEALTH_CATCHING_UP;
        char *hints = print_count (condition->hints, "hint");
        fprintf (out, "catching up: cluster %s, all %zu nodes reachable, %s still to be delivered",
                 cluster, view->members, hints);
        free (hints);
    } else
        fprintf (out, "healthy: cluster %s, %zu of %zu nodes reachable, nothing waits", cluster,
                 view->reached, view->members);
    s_note (out, view);
    s_spare (out, view);
    return health;
}

bool health_serves (const status_reply_t *condition)
{
    return HAS (status_reply, condition, unreadable) && condition->unreadable == 0 &&
           condition->unwritable == 0;
}

health_t health_judge (const status_reply_t *condition, char **sentence)
{
    size_t size;
    *sentence = NULL;
    FILE *out = open_memstream (sentence, &size);
    if (!out) {
        *sentence = memory_string ("");
        return HEALTH_NOT_READY;
    }
    view_t view = s_view (condition);
    const member_status_t *self = s_member (condition, condition->node);
    char *cluster = print_text (condition->cluster, false);
    char *node = print_text (condition->node, false);
    health_t health = HEALTH_LEFT;
    if (self && s_is (self, "left"))
        fprintf (out,
                 "%s has left cluster %s: it can be stopped, or join again with an empty data "
                 "folder",
                 node, cluster);
    else
        health = condition->ready ? s_ready (out, &view, node, cluster)
                                  : s_unready (out, &view, node, cluster);
    fclose (out);
    free (view.fellows);
    free (cluster);
    free (node);
    return health;
}
