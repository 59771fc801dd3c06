/*  group_list.c - see group_list.h. */
#include "group_list.h"

#include <stdlib.h>

#include "tools/common/print.h"

/* An older report has been replaced, or its gateway is gone. */
constexpr uint64_t FRESH_MS = 10'000;

static bool s_read_address (bytes_t text, endpoint_t *address)
{
    char *endpoint =
        print_format ("tcp://%.*s", (int) text.size, text.size > 0 ? (const char *) text.data : "");
    bool good = !endpoint_parse (endpoint, address) && !endpoint_wildcard (address);
    free (endpoint);
    return good;
}

static void s_take (group_list_t *self, const gateway_status_list_t *rows)
{
    for (size_t i = 0; i < rows->count && self->result.found < LIMIT_GATEWAYS_COUNT; i++) {
        const gateway_status_t *row = &rows->items[i];
        group_member_t *member = &self->found[self->result.found];
        member->instance = row->instance;
        self->result.found += bytes_equal (row->group, bytes_text (self->group)) &&
                              HAS (gateway_status, row, user) && row->user == self->user &&
                              !row->ended && row->silent < FRESH_MS &&
                              s_read_address (row->announced, &member->data) &&
                              s_read_address (row->sentinel, &member->sentinel);
    }
}

void group_list_read (group_list_t *self, const monitor_search_t *search)
{
    const status_reply_t *view = &search->answers[0].status;
    size_t members = search->count > 0 && HAS (status_reply, view, user) ? view->members.count : 0;
    self->result =
        (group_result_t){.own = members > 0 && !search->borrowed,
                         .searches_per_cycle = (members + CLUSTER_MONITOR_SEARCH_COUNT - 1) /
                                               CLUSTER_MONITOR_SEARCH_COUNT};
    if (self->result.own) {
        self->has_user = true;
        self->user = view->user;
    }
    for (size_t i = 0; members > 0 && self->has_user && i < search->count; i++)
        s_take (self, &search->answers[i].status.gateways);
}
