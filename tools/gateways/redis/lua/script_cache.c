/*  script_cache.c - see script_cache.h. */
#include "script_cache.h"

#include <openssl/sha.h>
#include <sodium.h>

#include "messages/memory.h"
#include "tools/common/resp.h"

script_digest_t script_cache_digest (bytes_t source)
{
    uint8_t sum[SHA_DIGEST_LENGTH];
    script_digest_t digest;
    SHA1 (source.data, source.size, sum);
    sodium_bin2hex (digest.text, sizeof digest.text, sum, sizeof sum);
    return digest;
}

static cached_script_t *s_move_to_front (script_cache_t *self, size_t at)
{
    cached_script_t script = self->scripts[at];
    memmove (self->scripts + 1, self->scripts, at * sizeof script);
    self->scripts[0] = script;
    return self->scripts;
}

static void s_drop_last (script_cache_t *self)
{
    self->bytes -= self->scripts[--self->count].source.size;
    bytes_clear (&self->scripts[self->count].source);
}

cached_script_t *script_cache_find (script_cache_t *self, bytes_t digest)
{
    for (size_t i = 0; i < self->count; i++)
        if (resp_is (digest, self->scripts[i].digest.text))
            return s_move_to_front (self, i);
    return NULL;
}

cached_script_t *script_cache_add (script_cache_t *self, bytes_t source)
{
    while (self->count == LIMIT_SCRIPTS_COUNT || self->bytes + source.size > LIMIT_SCRIPTS_BYTES)
        s_drop_last (self);
    self->bytes += source.size;
    self->scripts[self->count] = (cached_script_t){
        .digest = script_cache_digest (source),
        .source = bytes_own_to_share (memory_text (source.data, source.size), source.size)};
    return s_move_to_front (self, self->count++);
}

void script_cache_clear (script_cache_t *self)
{
    while (self->count > 0)
        s_drop_last (self);
    sandbox_clear (&self->sandbox);
}
