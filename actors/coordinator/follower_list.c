/*  follower_list.c - see follower_list.h. */
#include "follower_list.h"

#include "messages/memory.h"

static void s_clear (listed_follower_t *entry)
{
    bytes_clear (&entry->name);
    bytes_clear (&entry->folder);
}

void follower_list_clear (follower_list_t *self)
{
    for (size_t i = 0; i < LIMIT_FOLLOWERS_COUNT; i++)
        s_clear (&self->items[i]);
}

/*  Returns the follower's entry, or else a free one or the oldest. */
static listed_follower_t *s_place (follower_list_t *self, const request_t *request)
{
    listed_follower_t *oldest = self->items;
    for (size_t i = 0; i < LIMIT_FOLLOWERS_COUNT; i++) {
        listed_follower_t *entry = &self->items[i];
        if (entry->name.size == 0 || (bytes_equal (entry->name, request->admin.name) &&
                                      bytes_equal (entry->folder, request->admin.folder)))
            return entry; /* The free entries come last. */
        oldest = entry->heard_us < oldest->heard_us ? entry : oldest;
    }
    return oldest;
}

void follower_list_note (follower_list_t *self, const request_t *request, uint64_t now_us)
{
    if (!HAS_ADMIN (request, name))
        return;
    listed_follower_t *entry = s_place (self, request);
    s_clear (entry);
    *entry = (listed_follower_t){
        .name = bytes_copy (request->admin.name.data, request->admin.name.size),
        .folder = bytes_copy (request->admin.folder.data, request->admin.folder.size),
        .complete_ms = request->admin.since,
        .heard_us = now_us};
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
        uint64_t silent_ms = now_us > entry->heard_us ? (now_us - entry->heard_us) / 1000 : 0;
        GIVE (follower_status, &row, name, bytes_lend (entry->name));
        GIVE (follower_status, &row, folder, bytes_lend (entry->folder));
        GIVE (follower_status, &row, silent, silent_ms);
        /* Whatever the clocks say, a backup is not newer than the follower's last request. */
        uint64_t lag_ms = time_ms > entry->complete_ms ? time_ms - entry->complete_ms : 0;
        if (entry->complete_ms > 0)
            GIVE (follower_status, &row, lag, lag_ms > silent_ms ? lag_ms : silent_ms);
        rows.items = memory_grow (rows.items, rows.count, sizeof *rows.items);
        rows.items[rows.count++] = row;
    }
    return rows;
}
