/*  tag.h - a key's context as an entity tag (RFC 9110, 8.8.3): "CONTEXT.DIGEST" in quotes.
 *
 *  A write needs the context to replace the values read. The context alone is no strong tag: a
 *  delete of one of two siblings can leave it unchanged. The digest of the response makes the tag
 *  strong.
 *
 *  A context too long for a header is replaced by its hash: "~HASH.DIGEST". A write then reads the
 *  key again, and proceeds if it is unchanged. That works only for the context of a read, so the
 *  long context of a write is shortened first (seen.h).
 */
#ifndef CARTWHEEL_TAG_H
#define CARTWHEEL_TAG_H

#include "client/dispatch/replace.h"
#include "messages/bytes.h"

/*  The digest of values in one of their response forms. */
uint64_t tag_digest (const cw_bytes_t *values, size_t count, unsigned form);

/*  Whether a tag has room for a context of this size. */
bool tag_holds (size_t size);

/*  The tag with its quotes; the caller frees it. */
char *tag_make (cw_bytes_t context, uint64_t digest);

#define TAG_CHANGED "the key has changed since that ETag; get it again, and send the new ETag"
#define TAG_PRESENT "the key already has a value"
#define TAG_ABSENT "the key has no value, and If-Match: * requires one"

typedef enum { TAG_NONE, TAG_ANY, TAG_CONTEXT, TAG_HASH } tag_kind_t;

typedef struct {
    tag_kind_t kind;
    bytes_t context; /* owned */
    uint64_t hash;
} tag_t;

/*  Parses If-Match: `*` or one tag. Returns -1 for a foreign tag. Always call tag_clear. */
int tag_read (tag_t *self, const char *text);
void tag_clear (tag_t *self);

/*  Returns how a write with this tag, which has no context, replaces what it reads. `If-Match: *`
 *  must not undo a delete, so both are decided. */
replace_method_t tag_method (const tag_t *self, cw_op_t op);

uint64_t tag_hash (cw_bytes_t context);

#endif
