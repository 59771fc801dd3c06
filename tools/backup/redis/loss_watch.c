/*  loss_watch.c - see loss_watch.h. */
#include "loss_watch.h"

#include <stdlib.h>

#include "tools/common/print.h"

static bool s_stop (loss_watch_t *self, const char *event)
{
    self->move->source_lost = true;
    return redis_move_fail (
        self->move, true,
        print_format ("%s, so the cluster may have the only copy of some keys; the import has "
                      "stopped to keep them. --verify names the keys that differ. If Redis is "
                      "right, run the import again%s",
                      event,
                      self->deletes ? " with --replace, which deletes the keys that Redis lacks"
                                    : ""));
}

static bool s_listens (const loss_watch_t *self)
{
    return self->listener.link && !redis_link_error (self->listener.link);
}

static void s_listen (loss_watch_t *self)
{
    redis_listener_close (&self->listener);
    free (redis_listener_open (&self->listener, &self->move->redis, NULL));
    self->listened = false;
}

bool loss_watch_open (loss_watch_t *self, redis_move_t *move, bool deletes)
{
    *self = (loss_watch_t){.move = move,
                           .deletes = deletes,
                           .listener.only_flushes = true,
                           .info = *redis_source_info (move->source)};
    s_listen (self);
    if (self->info.counts_commands)
        return loss_watch_ask (self);
    self->listened = s_listens (self); /* Nothing can cover the moment before. */
    if (self->listened)
        return true;
    static const char blind[] = "Redis has no commandstats in its INFO, and refuses CLIENT "
                                "TRACKING, so the import cannot notice a flush";
    if (deletes)
        return redis_move_fail (move, true,
                                print_format ("%s; allow one of them, or import with neither "
                                              "--live nor --replace",
                                              blind));
    command_say ("warning: %s", blind);
    self->off = true;
    return true;
}

void loss_watch_close (loss_watch_t *self)
{
    redis_listener_close (&self->listener);
}

void loss_watch_reconnect (loss_watch_t *self)
{
    redis_listener_drain (&self->listener);
    if (self->listener.link && !s_listens (self))
        s_listen (self);
}

bool loss_watch_check (loss_watch_t *self)
{
    if (!redis_move_check_link (self->move, redis_source_link (self->move->source)))
        return false;
    const redis_info_t *info = redis_source_info (self->move->source);
    redis_loss_t loss = redis_info_compare (&self->info, info);
    if (loss == REDIS_LOSS_UNCOUNTED)
        redis_listener_catch_up (&self->listener);
    else
        redis_listener_drain (&self->listener);
    if (loss == REDIS_LOSS_SEEN || self->listener.flushed)
        return s_stop (self, "Redis was restarted or flushed, or has swapped databases");
    if (loss == REDIS_LOSS_UNCOUNTED &&
        (!self->listened || !s_listens (self) || redis_info_may_have_swapped (&self->info, info)))
        return s_stop (self, "the statistics of Redis were reset or are missing, and the import "
                             "cannot rule out a flush or SWAPDB");
    self->info = *info;
    self->listened = s_listens (self);
    return true;
}

bool loss_watch_ask (loss_watch_t *self)
{
    if (self->off)
        return !self->move->why;
    redis_source_refresh_info (self->move->source);
    return loss_watch_check (self);
}
