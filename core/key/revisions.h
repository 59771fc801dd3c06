/*  revisions.h - the last conditional writes of a key, by which a resent write finds its first try.
 *
 *  A list is a run of pairs of 8-byte numbers, big-endian. Each pair has a revision's number and
 *  the id of its write, the newest first. The last pair has the highest number that was dropped,
 *  and the digest of the newest revision's tag. An empty run is the empty list. No function reads
 *  beyond a malformed one.
 */
#ifndef CARTWHEEL_REVISIONS_H
#define CARTWHEEL_REVISIONS_H

#include "messages/bytes.h"

/*  A tag names what a decided get has shown. */
typedef struct {
    uint64_t revision; /* of the last conditional write; 0: there is none */
    uint64_t digest;   /* of the key and its visible versions */
} revision_tag_t;

/*  Returns the newest number, or 0. */
uint64_t revisions_last (bytes_t list);
/*  Returns the highest number that the list has dropped, or 0. */
uint64_t revisions_dropped (bytes_t list);

size_t revisions_count (bytes_t list);
/*  Returns the number that was the newest before the revision at `index`, where 0 is the newest. */
uint64_t revisions_before (bytes_t list, size_t index);

/*  Returns true if the list has this revision, and a later one. */
bool revisions_follow (bytes_t list, uint64_t number);

/*  Returns the tag of the revision that a write has made; its `revision` is 0 if there is none.
 *  Only the newest revision has a digest, because no other tag can match again. */
revision_tag_t revisions_find (bytes_t list, uint64_t write_id);

/*  Returns a new list, which the caller owns. It keeps at most LIMIT_REVISIONS_COUNT revisions, and
 *  none that is ten minutes older than the new one. A `write_id` of 0 stands for no write. */
bytes_t revisions_add (bytes_t list, revision_tag_t tag, uint64_t write_id);

#endif
