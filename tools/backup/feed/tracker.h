/*  tracker.h - decides which keys a follower reads, and whether it has all writes. It does no I/O.
 *
 *  A *poll* takes the keys that each member has named (actors/replica/change_log.h). A *round* then
 *  reads those whose digest differs from the table. A write may reach its quorum long after its
 *  first owner has named it, so a named key is compared in each round for TRACKER_WINDOW_MS.
 *
 *  A member is *missed* if it is silent, new or gone, or its log has lost changes. A write can
 *  escape only if members of w units (core/machines.h) are missed within that window. That begins a
 *  *gap*, which ends when a *pass* has compared a listing of all keys with the table. A pass also
 *  runs daily, for writes with a lower quorum.
 *
 *  Times are ms of a steady clock. The digest of a key without live versions is 0.
 */
#ifndef CARTWHEEL_TRACKER_H
#define CARTWHEEL_TRACKER_H

#include "tools/backup/shared/key_table.h"
#include "messages/codec.h"

constexpr uint64_t TRACKER_WINDOW_MS = LIMIT_MESSAGE_AGE_MS;
constexpr uint64_t TRACKER_PASS_MS = 86'400'000;

typedef struct {
    char *name;
    uint64_t unit;                      /* The caller may set it. 0: the member counts by itself. */
    uint8_t cursor[LIMIT_CURSOR_BYTES]; /* for the next request for `changes` */
    /* This has the last digest of each key that it named, and when. With `every_change`, a row is
     * flagged while no read has seen its versions. Its `pass` is 1 after the delete of a key that
     * the table lacks. */
    key_table_t named;
    bool present, was_present; /* in the cluster at this poll, and at the last one */
    bool complete, lost;       /* This poll got the last page; it got a page with `missed`. */
    bool missed;               /* in the window of the last poll */
    uint64_t missed_ms;        /* when its changes were last lost for good; 0: never */
} tracked_member_t;

/*  The caller sets the first four fields, and zeroes the others. */
typedef struct {
    bool from_now;  /* Writes that began before the first poll do not matter. */
    bool quiet;     /* Until the table is complete, only named keys count as changed. */
    bool no_passes; /* The table is never complete, and gaps are not mended. */
    /* A key may change and change back between two reads. With this option, it counts as changed if
     * no read has seen a named state until the member names the next one, or the window is over. */
    bool every_change;

    key_table_t table;    /* the digest and contents of each key at its last read */
    size_t deletions;     /* since the rows of deleted keys were last removed from the table */
    size_t damaged;       /* the number of keys that no node can read */
    key_table_t suspects; /* the keys to read; a read key stays `flagged` until the next round */
    size_t position;      /* of the next suspect */
    size_t unread;        /* the number of suspects that are not flagged */
    tracked_member_t *members;
    size_t members_count;
    uint64_t polled_ms; /* when the last poll began */
    bool escaped;       /* A write may have escaped the last poll. */
    bool gap;
    bool passing;
    uint32_t pass; /* If this number changes, the listing has to begin anew. */
    uint64_t pass_ms;
    bytes_t excluded; /* These keys are never read (prefix_list.h). The caller may lend it. */
    /* The caller may lend a copy of `excluded`. It loses each prefix that a key has. */
    bytes_t unmatched;
} tracker_t;

void tracker_clear (tracker_t *self);

/*  Enters a member into this poll. The pointer is valid until the next call. */
tracked_member_t *tracker_member (tracker_t *self, const char *name);
/*  Takes a member's reply to `changes`. Returns true if the member has another page. */
bool tracker_take_page (tracker_t *self, const char *name, const changes_reply_t *page,
                        uint64_t now_ms);
void tracker_end_poll (tracker_t *self, unsigned w, uint64_t began_ms, uint64_t now_ms);

/*  Begins a round, after one or more polls. */
void tracker_begin_round (tracker_t *self);
/*  Takes a key that the pass has listed. `digest` is 0 if the owners differ. */
void tracker_take_listed (tracker_t *self, bytes_t key, uint64_t digest);
void tracker_end_pass (tracker_t *self);

/*  Gives the next key to read, as a view until the next call on the tracker. Returns false if there
 *  is none. Keys whose read has failed come again after `position` is set to 0. */
bool tracker_next (tracker_t *self, bytes_t *key);
/*  Takes the result of a read from a quorum of owners. Returns true if the key's contents
 *  (contents_hash) have changed. */
bool tracker_take_read (tracker_t *self, bytes_t key, uint64_t digest, uint64_t contents);
/*  Call this before tracker_take_read if the contents leave out values that have expired. */
void tracker_take_expired (tracker_t *self, bytes_t key);
/*  Gives up a key that no node can read, until it changes. Returns false if that was known. */
bool tracker_take_damaged (tracker_t *self, bytes_t key);

/*  Returns true if the table has each write that w owners had acknowledged before the last poll. */
bool tracker_is_whole (const tracker_t *self);

#endif
