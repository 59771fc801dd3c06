/*  tag.c - see tag.h. */
#include "tag.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

#include "messages/limits.h"
#include "messages/memory.h"
#include "tools/common/base64.h"
#include "tools/common/print.h"

#define TAG_VARIANT sodium_base64_VARIANT_URLSAFE_NO_PADDING
#define TAG_DIGEST_CHARS 16u

uint64_t tag_digest (const cw_bytes_t *values, size_t count, unsigned form)
{
    uint64_t digest = form;
    for (size_t i = 0; i < count; i++)
        digest = XXH3_64bits_withSeed (values[i].data, values[i].size, digest + i);
    return digest;
}

uint64_t tag_hash (cw_bytes_t context)
{
    return XXH3_64bits (context.data, context.size);
}

bool tag_holds (size_t size)
{
    return size <= LIMIT_HTTP_TAG_BYTES;
}

char *tag_make (cw_bytes_t context, uint64_t digest)
{
    if (!tag_holds (context.size))
        return print_format ("\"~%016" PRIx64 ".%016" PRIx64 "\"", tag_hash (context), digest);
    size_t max = sodium_base64_ENCODED_LEN (context.size, TAG_VARIANT); /* with a NUL */
    char *text = memory_new (max + TAG_DIGEST_CHARS + 3, 1);
    text[0] = '"';
    sodium_bin2base64 (text + 1, max, context.data, context.size, TAG_VARIANT);
    snprintf (text + max, TAG_DIGEST_CHARS + 3, ".%016" PRIx64 "\"", digest);
    return text;
}

static bool s_is_hex (const char *text)
{
    return strspn (text, "0123456789abcdef") == TAG_DIGEST_CHARS;
}

int tag_read (tag_t *self, const char *text)
{
    *self = (tag_t){.kind = TAG_ANY};
    if (!strcmp (text, "*"))
        return 0;
    text += strncmp (text, "W/", 2) ? 0 : 2; /* a proxy that compresses weakens tags */
    size_t size = strlen (text);
    const char *point = memchr (text, '.', size);
    if (size < TAG_DIGEST_CHARS + 4 || text[0] != '"' || text[size - 1] != '"' ||
        point != text + size - TAG_DIGEST_CHARS - 2 || !s_is_hex (point + 1))
        return -1;
    size -= TAG_DIGEST_CHARS + 3; /* the part between the quote and the dot */
    text++;
    if (*text == '~') {
        self->kind = TAG_HASH;
        self->hash = strtoull (text + 1, NULL, 16);
        return size == TAG_DIGEST_CHARS + 1 && s_is_hex (text + 1) ? 0 : -1;
    }
    self->kind = TAG_CONTEXT;
    int rc = base64_decode (bytes_view (text, size), TAG_VARIANT, NULL, &self->context);
    return rc || !self->context.size ? -1 : 0;
}

replace_method_t tag_method (const tag_t *self, cw_op_t op)
{
    if (self->kind == TAG_ANY)
        return REPLACE_DECIDES;
    return self->kind == TAG_NONE && op == CW_DELETE ? REPLACE_DECIDES_IF_ABLE : REPLACE_MERGES;
}

void tag_clear (tag_t *self)
{
    bytes_clear (&self->context);
    *self = (tag_t){0};
}
