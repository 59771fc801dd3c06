/*  drop_counters.h - counts messages that an actor dropped or refused, and logs them by kind.
 *
 *  A message is lost if a queue is full, and refused if its bytes are malformed. All protocols
 *  survive both, so a drop costs a count alone. Each kind has one line in the log every
 *  DROP_COUNTERS_QUIET_US.
 */
#ifndef CARTWHEEL_DROP_COUNTERS_H
#define CARTWHEEL_DROP_COUNTERS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define DROP_COUNTERS_QUIET_US 10000000u

/*  DROP (NAME, words that follow the number in the log) */
#define DROP_COUNTERS(DROP)                                                                     \
    DROP (MAILBOX, "lost: messages to another role whose mailbox is full or closed")            \
    DROP (PEER, "lost: messages to a peer that is not connected or does not keep up")           \
    DROP (ADDRESS, "lost: messages to an address where nobody is known")                        \
    DROP (SIZE, "lost: messages too large for a frame between nodes")                           \
    DROP (FRAGMENTS, "lost: parts of large frames between nodes, others of which did not come") \
    DROP (EFFECTS, "lost: what a step wanted done beyond what its list holds")                  \
    DROP (REPLIES, "lost: replies to clients that are gone or do not keep up")                  \
    DROP (FRAMES, "refused: malformed frames at the sockets for peers")                         \
    DROP (VERSION, "refused: frames of nodes of another version of Cartwheel: all need one")    \
    DROP (STRANGERS, "refused: frames from a node that is not a member")                        \
    DROP (FOREIGN, "refused: frames from a node of another cluster")                            \
    DROP (MISDIRECTED, "refused: frames with a message that this role does not take outside")   \
    DROP (UNDELIMITED, "dropped: client messages without an empty frame in front")              \
    DROP (SHUT, "times shut to new connections: nearly no file descriptors left (ulimit -n)")   \
    DROP (UNREAD, "dropped: requests of clients that do not read their replies")

#define DROP(name, text) DROP_##name,
typedef enum { DROP_COUNTERS (DROP) DROP_COUNT } drop_t;
#undef DROP

typedef struct {
    uint64_t count[DROP_COUNT];   /* since the start; only rises */
    uint64_t told[DROP_COUNT];    /* of those, already in a line */
    uint64_t next_us[DROP_COUNT]; /* no line before this time */
    const char *detail[DROP_COUNT];
    bool news; /* a line may be due, at once or later */
} drop_counters_t;

/*  Adds `count`. `detail` is a constant text about the last drop, or NULL. */
void drop_counters_add (drop_counters_t *self, drop_t drop, uint64_t count, const char *detail);

/*  Writes the next line that is due into `text`. False: none is due. */
bool drop_counters_line (drop_counters_t *self, uint64_t now_us, char *text, size_t size);

#endif
