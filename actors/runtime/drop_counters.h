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
#define DROP_COUNTERS(DROP)                                                                        \
    DROP (MAILBOX, "messages inside this node were dropped, because a queue is full or closed")    \
    DROP (PEER, "messages to another node were not sent, because it is down or slow")              \
    DROP (ADDRESS, "messages were not sent, because their receiver is unknown")                    \
    DROP (SIZE, "messages to another node were too large to send; please report this bug")         \
    DROP (FRAGMENTS, "parts of large messages were dropped, because the rest did not arrive")      \
    DROP (EFFECTS, "internal actions were dropped, because this node is overloaded")               \
    DROP (REPLIES, "replies were not sent, because the client is gone or reads too slowly")        \
    DROP (FRAMES, "malformed messages were refused at the ports for other nodes")                  \
    DROP (VERSION, "messages were refused from a node with an incompatible version of Cartwheel; " \
                   "upgrade the older node")                                                       \
    DROP (NON_MEMBER, "messages were refused from a node that is not a member")                    \
    DROP (FOREIGN, "messages were refused from a node of another cluster")                         \
    DROP (MISDIRECTED, "messages were refused, because this port does not take their type")        \
    DROP (UNDELIMITED, "client messages were dropped, because they lack the empty first frame")    \
    DROP (SHUT, "times new connections were refused, because nearly no file descriptors are "      \
                "left; raise `ulimit -n`")                                                         \
    DROP (UNREAD, "requests were dropped, because their client does not read its replies")

#define DROP(name, text) DROP_##name,
typedef enum { DROP_COUNTERS (DROP) DROP_COUNT } drop_t;
#undef DROP

typedef struct {
    uint64_t count[DROP_COUNT];   /* since the start; only rises */
    uint64_t logged[DROP_COUNT];  /* the part of `count` that is already in a line */
    uint64_t next_us[DROP_COUNT]; /* no line before this time */
    char detail[DROP_COUNT][128];
    bool line_pending; /* A line may be due, at once or later. */
} drop_counters_t;

/*  Adds `count`. `detail` is a text about the last drop, or NULL. */
void drop_counters_add (drop_counters_t *self, drop_t drop, uint64_t count, const char *detail);

/*  Writes the next line that is due into `text`. False: none is due. */
bool drop_counters_line (drop_counters_t *self, uint64_t now_us, char *text, size_t size);

#endif
