/*  drop_counters.h - counts messages that an actor dropped or refused, and logs them by kind.
 *
 *  A message is lost if a queue is full, and refused if its bytes are malformed. All protocols
 *  survive both, so a drop costs a count alone. Each kind has one line in the log every
 *  DROP_COUNTERS_QUIET_US.
 *
 *  Each start and each restart of a member costs a few messages, until the connections are made. So
 *  DROP_PEER is a warning only if its drops go on for DROP_COUNTERS_QUIET_US, without a pause of
 *  that length. Before that it is a notice.
 */
#ifndef CARTWHEEL_DROP_COUNTERS_H
#define CARTWHEEL_DROP_COUNTERS_H

#include <stddef.h>
#include <stdint.h>

#include "core/effects.h"

constexpr uint64_t DROP_COUNTERS_QUIET_US = 10'000'000;

/*  DROP (NAME, the words that follow 1 in the log, those that follow a larger number) */
#define DROP_COUNTERS(DROP)                                                                        \
    DROP (MAILBOX, "message inside this node was dropped, because a queue is full or closed",      \
          "messages inside this node were dropped, because a queue is full or closed")             \
    DROP (PEER, "message to another node was not sent, because it is down or slow",                \
          "messages to another node were not sent, because it is down or slow")                    \
    DROP (ADDRESS, "message was not sent, because its receiver is unknown",                        \
          "messages were not sent, because their receiver is unknown")                             \
    DROP (SIZE, "message to another node was too large to send; please report this bug",           \
          "messages to another node were too large to send; please report this bug")               \
    DROP (FRAGMENTS, "part of a large message was dropped, because the rest did not arrive",       \
          "parts of large messages were dropped, because the rest did not arrive")                 \
    DROP (EFFECTS, "internal action was dropped, because this node is overloaded",                 \
          "internal actions were dropped, because this node is overloaded")                        \
    DROP (REPLIES, "reply was not sent, because the client is gone or reads too slowly",           \
          "replies were not sent, because the client is gone or reads too slowly")                 \
    DROP (FRAMES, "malformed message was refused at the ports for other nodes",                    \
          "malformed messages were refused at the ports for other nodes")                          \
    DROP (VERSION,                                                                                 \
          "message was refused from a node with an incompatible version of Cartwheel; upgrade "    \
          "the older node",                                                                        \
          "messages were refused from a node with an incompatible version of Cartwheel; upgrade "  \
          "the older node")                                                                        \
    DROP (NON_MEMBER, "message was refused from a node that is not a member",                      \
          "messages were refused from a node that is not a member")                                \
    DROP (FOREIGN, "message was refused from a node of another cluster",                           \
          "messages were refused from a node of another cluster")                                  \
    DROP (MISDIRECTED, "message was refused, because this port does not take its type",            \
          "messages were refused, because this port does not take their type")                     \
    DROP (UNDELIMITED, "client message was dropped, because it lacks the empty first frame",       \
          "client messages were dropped, because they lack the empty first frame")                 \
    DROP (PROXIED,                                                                                 \
          "client message was dropped, because it came through a ZeroMQ proxy; connect the "       \
          "client directly, or through a TCP proxy",                                               \
          "client messages were dropped, because they came through a ZeroMQ proxy; connect the "   \
          "clients directly, or through a TCP proxy")                                              \
    DROP (SHUT,                                                                                    \
          "time new connections were refused, because nearly no file descriptors are left; raise " \
          "`ulimit -n`",                                                                           \
          "times new connections were refused, because nearly no file descriptors are left; "      \
          "raise `ulimit -n`")                                                                     \
    DROP (UNREAD, "request was dropped, because its client does not read its replies",             \
          "requests were dropped, because their client does not read its replies")

#define DROP(name, one, many) DROP_##name,
typedef enum { DROP_COUNTERS (DROP) DROP_COUNT } drop_t;
#undef DROP

typedef struct {
    uint64_t count[DROP_COUNT];   /* since the start; only rises */
    uint64_t logged[DROP_COUNT];  /* the part of `count` that is already in a line */
    uint64_t next_us[DROP_COUNT]; /* no line before this time */
    char detail[DROP_COUNT][128];
    bool mixed[DROP_COUNT]; /* Earlier drops of the next line had another detail. */
    bool line_pending;      /* A line may be due, at once or later. */
    struct {
        uint64_t count;             /* of DROP_PEER, at the last look */
        uint64_t first_us, last_us; /* of its newest series of drops */
    } peer;
} drop_counters_t;

/*  Adds `count`. `detail` is a text about the last drop, or NULL. */
void drop_counters_add (drop_counters_t *self, drop_t drop, uint64_t count, const char *detail);

/*  Writes the next line that is due into `text`, and sets its level. False: none is due. Call it
 *  soon after each drop_counters_add, because it also dates the drops. */
bool drop_counters_line (drop_counters_t *self, uint64_t now_us, level_t *level, char *text,
                         size_t size);

#endif
