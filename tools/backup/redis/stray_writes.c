/*  stray_writes.c - see stray_writes.h. */
#include "stray_writes.h"

#include "messages/memory.h"
#include "tools/common/cleanup.h"

constexpr uint64_t EVERY_MS = 1'000; /* between two looks */
constexpr uint64_t SPREAD_MS = 50;   /* A look spreads its reads over at most this time. */

void stray_writes_clear (stray_writes_t *self)
{
    if (self->looked_ms > 0)
        follower_close (&self->follower);
    key_table_clear (&self->keys);
}

static bool s_is_stray (const stray_writes_t *self, const redis_key_t *key)
{
    return move_table_is_disturbed (&self->move->table, key,
                                    cluster_time_ms (self->move->redis.time));
}

static int s_take_change (void *argument, bytes_t stored, const whole_key_t *read)
{
    stray_writes_t *self = argument;
    if (!redis_move_selects (self->move, stored))
        return 0;
    AUTO (redis_page_clear) redis_page_t page = {0};
    redis_key_t *key = redis_page_add_stored (&page, stored);
    redis_key_take_state (key, read);
    if (!s_is_stray (self, key))
        return 0;
    if (self->keys.count == 0) {
        AUTO_FREE char *text = redis_move_describe (key, "another client writes to the cluster");
        command_say ("warning: %s; if such keys differ at the end, the status is 3", text);
    }
    key_table_add (&self->keys, stored);
    return 0;
}

/*  If no member answers at the address that it advertises, each poll would wait for seconds. */
static void s_follow (stray_writes_t *self)
{
    follower_t *follower = &self->follower;
    bool first = self->looked_ms == 0;
    if (first)
        *follower = (follower_t){.every_ms = SPREAD_MS,
                                 .hides_expired = true,
                                 .stop = -1,
                                 .changed = s_take_change,
                                 .argument = self,
                                 .tracker = {.from_now = true, .quiet = true, .no_passes = true}};
    self->given_up = (first && !follower_open (follower, &self->move->options)) ||
                     !follower_poll (follower) || (first && !follower->members.pipeline) ||
                     !follower_read (follower);
    self->looked_ms = clock_now_ms ();
    if (self->given_up)
        command_say ("warning: writes of other clients to the cluster are not noticed, so compare "
                     "with --verify; %s",
                     follower->members.why);
}

/*  The import may have replaced a stray since, so each is read again. */
static bool s_name_strays (stray_writes_t *self)
{
    redis_move_t *move = self->move;
    redis_page_t page = {0};
    for (size_t position = 0; position < self->keys.used && !move->why;) {
        redis_page_add_stored (&page, key_table_key (key_table_next (&self->keys, &position)));
        if (page.count < REDIS_PAGE_KEYS && position < self->keys.used)
            continue;
        redis_loader_read (&move->loader, &page);
        for (size_t i = 0; i < page.count && redis_move_check_loader (move); i++) {
            redis_key_t *key = &page.keys[i];
            if (!key->refusal && s_is_stray (self, key))
                key->refusal = memory_string ("another client has changed it in the cluster");
            if (key->refusal && move_table_leave (&move->table, key))
                redis_move_name (move, key, key->refusal);
        }
        redis_page_clear (&page);
    }
    return !move->why;
}

bool stray_writes_look (stray_writes_t *self)
{
    bool last = self->move->last;
    if (!self->given_up &&
        (self->looked_ms == 0 ? !last : last || clock_now_ms () >= self->looked_ms + EVERY_MS))
        s_follow (self);
    return !last || s_name_strays (self);
}
