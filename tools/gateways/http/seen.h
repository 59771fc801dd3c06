/*  seen.h - compares the versions that a client has seen with the state of its key.
 *
 *  Elsewhere the gateway treats a context as opaque bytes. Here it opens one, to keep an ETag short
 *  and to recognize a resent write.
 */
#ifndef CARTWHEEL_SEEN_H
#define CARTWHEEL_SEEN_H

#include "client/dispatch/replace.h"
#include "messages/bytes.h"

/*  Like tag_make and tag_hash. If the context is too long for a tag, the shares of counts are left
 *  out (core/key/counter_mark.h), and then the end that `times` has added. */
char *seen_tag (cw_bytes_t key, cw_bytes_t context, uint64_t digest);
uint64_t seen_hash (cw_bytes_t key, cw_bytes_t context);

/*  Marks a context that lacks shares, as seen_tag does. The caller clears the result. */
bytes_t seen_mark_no_shares (cw_bytes_t key, cw_bytes_t context);
/*  Whether seen_tag has left shares out of the write's context. */
bool seen_lacks_shares (const cw_call_t *write);
/*  Reads the key, and gives the write a context with the shares that seen_tag has left out, which
 *  replaces `*owned`. Returns false if a count that the write removes has grown since: the sum
 *  that was read is then lost. If the read fails, the context stays. It blocks. */
bool seen_restore_shares (cw_client_t *client, cw_call_t *write, const cw_call_options_t *with,
                          bytes_t *owned);

/*  Asks a node to shorten the context in a write's result. If the node does not answer, the same
 *  rule is applied here. The caller owns the result. It blocks. */
bytes_t seen_shorten (cw_client_t *client, const cw_call_t *write, cw_bytes_t field);

typedef enum {
    SEEN_STORED,    /* the version of an earlier try is live */
    SEEN_OVERTAKEN, /* under last-write-wins, the write would replace an unseen version */
    SEEN_NEITHER
} seen_verdict_t;

/*  Judges a write by its context and put_id. `call` has them, and the result of a get with
 *  `whole`. */
seen_verdict_t seen_judge (const cw_call_t *call, cw_bytes_t field);

/*  Returns true if the key of this context had fields, or if the read has named one. */
bool seen_has_fields (cw_bytes_t key, bytes_t context);

/*  Returns the part of a write's context that concerns one field. The caller clears the result. */
bytes_t seen_restrict (cw_bytes_t key, cw_bytes_t context, cw_bytes_t field);

/*  Changes the tag of a held, decided put, so that a resend is the same write. `call` has its
 *  put_id, and the result of a decided get with `whole`.
 *
 *  The nodes name a conditional write by its tag and put_id, and keep the names of a key's last
 *  revisions. A resend reads a newer tag. So the tag's digest, which `merge` does not compare,
 *  comes from the put_id. Each try's name then follows from a revision that the key still lists. If
 *  one is found, the write gets that revision, and the nodes answer it as they did the first try.
 *  If the list has dropped that try, or a node of 0.14.0 omits it, a live value shows the digest.
 *  `*stored` then gets a context of that value, which the caller clears, and the write must not be
 *  sent. Returns -1 if the get has failed. */
int seen_name_decided (const cw_call_t *call, replace_t *replace, bytes_t *stored);

#endif
