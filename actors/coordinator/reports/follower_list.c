/*  follower_list.c - see follower_list.h. */
#include "follower_list.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "messages/minmax.h"

constexpr uint64_t RUNNING_MS = 10'000; /* A gateway that runs reports every 2 s. */

static void s_clear (listed_follower_t *entry)
{
    bytes_clear (&entry->name);
    bytes_clear (&entry->place);
}

void follower_list_clear (follower_list_t *self)
{
    for (size_t i = 0; i < LIMIT_FOLLOWERS_COUNT; i++)
        s_clear (&self->items[i]);
    for (size_t i = 0; i < self->gateway_count; i++) {
        s_clear (&self->gateways[i]);
        codec_clear (&gateway_status_schema, &self->reports[i]);
    }
    free (self->gateways);
    free (self->reports);
    *self = (follower_list_t){0};
}

/*  Renews and returns the entry of this name and place. A new one replaces a free or the oldest. */
static listed_follower_t *s_enter (listed_follower_t *items, size_t count, bytes_t name,
                                   bytes_t place, uint64_t now_us)
{
    listed_follower_t *chosen = items;
    for (listed_follower_t *entry = items; entry < items + count; entry++) {
        bool fits = entry->name.size == 0 || /* The free entries come last. */
                    (bytes_equal (entry->name, name) && bytes_equal (entry->place, place));
        chosen = fits || entry->heard_us < chosen->heard_us ? entry : chosen;
        if (fits)
            break;
    }
    s_clear (chosen);
    *chosen = (listed_follower_t){.name = bytes_copy (name.data, name.size),
                                  .place = bytes_copy (place.data, place.size),
                                  .heard_us = now_us};
    return chosen;
}

static uint64_t s_silent_ms (const listed_follower_t *entry, uint64_t now_us)
{
    return now_us > entry->heard_us ? (now_us - entry->heard_us) / 1000 : 0;
}

void follower_list_note (follower_list_t *self, const request_t *request, uint64_t now_us)
{
    if (!HAS_ADMIN (request, name))
        return;
    listed_follower_t *entry = s_enter (self->items, LIMIT_FOLLOWERS_COUNT, request->admin.name,
                                        request->admin.folder, now_us);
    entry->complete_ms = request->admin.since;
}

follower_status_list_t follower_list_report (const follower_list_t *self, uint64_t time_ms,
                                             uint64_t now_us)
{
    follower_status_list_t rows = {0};
    for (size_t i = 0; i < LIMIT_FOLLOWERS_COUNT; i++) {
        const listed_follower_t *entry = &self->items[i];
        if (entry->name.size == 0 || now_us > entry->heard_us + FOLLOWER_LIST_KEEP_US)
            continue;
        follower_status_t row = {0};
        uint64_t silent_ms = s_silent_ms (entry, now_us);
        GIVE (follower_status, &row, name, bytes_lend (entry->name));
        GIVE (follower_status, &row, folder, bytes_lend (entry->place));
        GIVE (follower_status, &row, silent, silent_ms);
        /* Whatever the clocks say, a backup is not newer than the follower's last request. */
        uint64_t lag_ms = time_ms > entry->complete_ms ? time_ms - entry->complete_ms : 0;
        if (entry->complete_ms > 0)
            GIVE (follower_status, &row, lag, MAX_OF (lag_ms, silent_ms));
        rows.items = memory_grow (rows.items, rows.count, sizeof *rows.items);
        rows.items[rows.count++] = row;
    }
    return rows;
}

/*  Keeps a free entry at the end of the gateways, until they reach their limit. */
static void s_make_room (follower_list_t *self)
{
    size_t count = self->gateway_count;
    if (count == LIMIT_LISTED_GATEWAYS_COUNT ||
        (count > 0 && self->gateways[count - 1].name.size == 0))
        return;
    self->gateways = memory_grow (self->gateways, count, sizeof *self->gateways);
    self->reports = memory_grow (self->reports, count, sizeof *self->reports);
    self->gateways[count] = (listed_follower_t){0};
    self->reports[count] = (gateway_status_t){0};
    self->gateway_count++;
}

bool follower_list_note_gateway (follower_list_t *self, bytes_t report, uint64_t user,
                                 uint64_t now_us)
{
    gateway_status_t row;
    if (codec_decode (&gateway_status_schema, report, &row, NULL) != 0 || row.name.size == 0 ||
        row.address.size == 0)
        return false;
    if (row.group.size > 0 || HAS (gateway_status, &row, user))
        GIVE (gateway_status, &row, user, user);
    s_make_room (self);
    listed_follower_t *entry =
        s_enter (self->gateways, self->gateway_count, row.name, row.address, now_us);
    gateway_status_t *kept = &self->reports[entry - self->gateways];
    codec_clear (&gateway_status_schema, kept);
    codec_copy (&gateway_status_schema, &row, kept);
    return true;
}

static bool s_serves_group (const gateway_status_t *row)
{
    return row->group.size > 0 && !row->ended && row->silent < RUNNING_MS;
}

static int s_compare (const void *left, const void *right)
{
    const gateway_status_t *one = left, *other = right;
    if (s_serves_group (one) != s_serves_group (other))
        return s_serves_group (one) ? -1 : 1;
    return (one->silent > other->silent) - (one->silent < other->silent);
}

void follower_list_report_gateways (const follower_list_t *self, uint64_t now_us,
                                    status_reply_t *status)
{
    gateway_status_list_t rows = {0};
    for (size_t i = 0; i < self->gateway_count; i++) {
        const listed_follower_t *entry = &self->gateways[i];
        if (entry->name.size == 0 || now_us > entry->heard_us + FOLLOWER_LIST_KEEP_GATEWAY_US)
            continue;
        rows.items = memory_grow (rows.items, rows.count, sizeof *rows.items);
        gateway_status_t *row = &rows.items[rows.count++];
        codec_copy (&gateway_status_schema, &self->reports[i], row);
        GIVE (gateway_status, row, silent, s_silent_ms (entry, now_us));
    }
    if (rows.count > LIMIT_GATEWAYS_COUNT) {
        qsort (rows.items, rows.count, sizeof *rows.items, s_compare);
        gateway_status_list_t more = {.count = rows.count - LIMIT_GATEWAYS_COUNT};
        more.items = memory_new (more.count, sizeof *more.items);
        memcpy (more.items, rows.items + LIMIT_GATEWAYS_COUNT, more.count * sizeof *more.items);
        rows.count = LIMIT_GATEWAYS_COUNT;
        GIVE (status_reply, status, more_gateways, more);
    }
    GIVE (status_reply, status, gateways, rows);
}
