/*  stale_tokens.c - see stale_tokens.h. */
#include "stale_tokens.h"

#include <string.h>

#include "core/user_table.h"
#include "messages/memory.h"

constexpr uint64_t IN_USE_US = 60'000'000;

static bool s_is_member (const ring_t *ring, bytes_t address)
{
    size_t count;
    const member_t *members = ring_members (ring, &count);
    for (size_t i = 0; i < count; i++)
        if (members[i].state <= MEMBER_LEAVING && bytes_equal (members[i].client, address))
            return true;
    return false;
}

static bool s_is_stale (const ring_t *ring, bytes_t addresses)
{
    for (size_t at = 0, size; at < addresses.size; at += size + 1) {
        const uint8_t *begin = addresses.data + at,
                      *space = memchr (begin, ' ', addresses.size - at);
        size = space ? (size_t) (space - begin) : addresses.size - at;
        if (s_is_member (ring, bytes_view (begin, size)))
            return false;
    }
    return addresses.size > 0;
}

void stale_tokens_report (const coordinator_t *self, status_reply_t *status)
{
    if (self->access.keyring.stage == KEYS_NONE || self->ring == NULL)
        return;
    stale_token_list_t stale = {0};
    for (size_t i = 0; i < self->access.tokens.count && stale.count < LIMIT_STALE_TOKENS_COUNT;
         i++) {
        const user_row_t *token = &self->access.tokens.items[i];
        bool in_use = self->note_us[i] > 0 && self->now_us < self->note_us[i] + IN_USE_US;
        if (!in_use || !s_is_stale (self->ring, token->addresses))
            continue;
        stale_token_t row = {0};
        GIVE (stale_token, &row, user, bytes_lend (token->name));
        GIVE (stale_token, &row, addresses, bytes_lend (token->addresses));
        stale.items = memory_resize (stale.items, stale.count + 1, sizeof row);
        stale.items[stale.count++] = row;
    }
    GIVE (status_reply, status, stale_tokens, stale);
}

void stale_tokens_conceal (const operation_t *operation, status_reply_t *status)
{
    if (operation->user != NULL && !user_row_subscribes (operation->user))
        OMIT (status_reply, status, stale_tokens);
}
