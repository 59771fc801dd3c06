/*  cache_meter.c - see cache_meter.h. */
#include "cache_meter.h"

#include <stdlib.h>

#include "messages/minmax.h"

/* The largest page of a database; other files only hold room in the cache. */
constexpr uint64_t PAGE_BYTES_MAX = 65'536;

/*  A compaction replaces a file, and its counts with it. A counter must not fall. */
static uint64_t s_rise (uint64_t *last, uint64_t now)
{
    uint64_t rise = now > *last ? now - *last : 0;
    *last = now;
    return rise;
}

void cache_meter_update (cache_meter_t *self, DB_ENV *env, uint64_t size_bytes)
{
    DB_MPOOL_FSTAT **files;
    if (env->memp_stat (env, NULL, &files, 0) != 0)
        return;
    uint64_t hits = 0, misses = 0, entered_bytes = 0, room_bytes = size_bytes;
    for (DB_MPOOL_FSTAT **at = files; at != NULL && *at != NULL; at++) {
        const DB_MPOOL_FSTAT *file = *at;
        if (file->st_pagesize > PAGE_BYTES_MAX) {
            room_bytes -= MIN_OF (file->st_pagesize, room_bytes);
            continue;
        }
        hits += file->st_cache_hit;
        misses += file->st_page_in; /* st_cache_miss also counts each probe that fails */
        entered_bytes += (file->st_page_in + file->st_page_create) * file->st_pagesize;
    }
    free (files);
    self->figures.hits += s_rise (&self->hits, hits);
    self->figures.misses += s_rise (&self->misses, misses);
    self->figures.size_bytes = size_bytes;
    self->figures.used_bytes = MIN_OF (entered_bytes, room_bytes);
}
