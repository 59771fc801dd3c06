/*  plan_region.c - see plan_region.h. */
#include "plan_region.h"

#include <stdlib.h>

#include "client/call.h"
#include "messages/memory.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "tools/cli/region_report.h"
#include "tools/cli/broadcast.h"

static bool s_is_named (const options_t *options, bytes_t region)
{
    const char *name;
    for (size_t i = 0; (name = options_nth (options, "--region", i)); i++)
        if (bytes_equal (region, bytes_text (name)))
            return true;
    return false;
}

/*  Reads the status, and checks the regions' names. The caller clears `view`. */
static cw_status_t s_look (const options_t *options, cw_client_t *client, answer_t *view)
{
    const char *name;
    cw_status_t status = answer_ask (view, client, "status", NULL);
    for (size_t i = 0; status == CW_OK && (name = options_nth (options, "--region", i)); i++)
        if (!region_report_find (&view->status, bytes_text (name)))
            status = call_fail (
                client, CW_BAD_REQUEST,
                "no member has node/region = %s; `cartwheel status` lists the members", name);
    return status;
}

cw_status_t plan_region_lose (const options_t *options, cw_client_t *client, cw_reply_t *reply)
{
    AUTO (answer_clear) answer_t view = {0};
    cw_status_t status = s_look (options, client, &view);
    if (status != CW_OK)
        return status;
    AUTO_FREE char **names = memory_new (view.status.members.count + options->count, sizeof *names);
    cw_plan_t plan = {.lose = (const char *const *) names};
    for (size_t i = 1; i < options->count; i++)
        names[plan.lose_count++] = memory_string (options->arguments[i]);
    for (size_t i = 0; i < view.status.members.count; i++)
        if (s_is_named (options, view.status.members.items[i].region))
            names[plan.lose_count++] = print_text (view.status.members.items[i].name, false);
    status = cw_plan (client, &plan, reply);
    for (size_t i = 0; i < plan.lose_count; i++)
        free (names[i]);
    return status;
}

/* ---- a cut ---- */

/*  Whether the cut parts the region from another that has replicas. */
static bool s_is_parted (const options_t *options, const status_reply_t *view,
                         const region_status_t *region)
{
    for (size_t i = 0; i < view->regions.count; i++) {
        const region_status_t *other = &view->regions.items[i];
        if (other != region && other->n > 0 &&
            (s_is_named (options, region->name) || s_is_named (options, other->name)))
            return true;
    }
    return false;
}

/*  Whether each member that answers there can read and write all keys; null if none answers. */
static json_t *s_serves (const status_reply_t *view, const region_status_t *region,
                         const replies_t *replies)
{
    json_t *serves = json_null ();
    for (size_t i = 0; i < view->members.count && !json_is_false (serves); i++) {
        const answer_t *reply = replies_find (replies, view->members.items[i].name);
        if (reply && bytes_equal (view->members.items[i].region, region->name))
            serves = json_boolean (reply->status.unreadable == 0 && reply->status.unwritable == 0);
    }
    return serves;
}

/*  Whether conditional writes go on in the region; null if the node does not report on them. A
 *  named region is alone, and the others stay together. */
static json_t *s_decides (const options_t *options, const status_reply_t *view,
                          const region_status_t *region)
{
    if (!HAS (status_reply, view, votes_needed))
        return json_null ();
    if (s_is_named (options, region->name))
        return json_boolean (region->suffices);
    size_t named = 0;
    bool needed = view->undecidable > 0, suffices = false;
    for (size_t i = 0; i < view->regions.count; i++) {
        const region_status_t *other = &view->regions.items[i];
        bool away = s_is_named (options, other->name);
        named += away && other->n > 0;
        needed |= away && other->needed;
        suffices |= !away && other->suffices;
    }
    /* Without two of at most three regions, one must suffice alone. */
    return json_boolean (named < 2 ? !needed : suffices);
}

static void s_print_cut (const options_t *options, const status_reply_t *view)
{
    AUTO (replies_clear) replies_t replies = broadcast (options, view, "status");
    json_auto_t *regions = json_array ();
    size_t copies = 0;
    for (size_t i = 0; i < view->regions.count; i++) {
        const region_status_t *region = &view->regions.items[i];
        bool parted = s_is_parted (options, view, region), empty = parted && region->n == 0;
        json_t *serves = empty ? json_false () : s_serves (view, region, &replies);
        json_t *decides = s_decides (options, view, region);
        AUTO_FREE char *name = print_text (region->name, false);
        copies += parted && !empty;
        json_array_append_new (regions, json_pack ("{s:s,s:o,s:o}", "name", name, "serves", serves,
                                                   "decides", decides));
        if (!options->json)
            printf ("region %s: %s%s\n", name,
                    empty                   ? "requests can fail, because it has no replicas"
                    : json_is_true (serves) ? "local reads and writes continue"
                    : json_is_false (serves)
                        ? "some requests fail, as they do now; run `cartwheel status` there"
                        : "unknown, because no node answers there",
                    json_is_true (decides)    ? "; conditional writes (locks) continue"
                    : json_is_false (decides) ? "; conditional writes (locks) stop"
                                              : "");
    }
    if (options->json)
        print_json_line (json_pack ("{s:O,s:b}", "regions", regions, "each", copies == 0), stdout,
                         2);
    else if (copies > 0)
        puts ("\nRequests with quorum `each` would fail. No data would move or be lost.\nThe "
              "regions would exchange their writes when the network partition ends.");
}

command_exit_t plan_region_cut (const options_t *options, cw_client_t *client)
{
    AUTO (answer_clear) answer_t view = {0};
    cw_status_t status = s_look (options, client, &view);
    if (status != CW_OK)
        return command_fail (client, status);
    s_print_cut (options, &view.status);
    return COMMAND_DONE;
}
