/*  event_digest.h - turns the monitor stream into a few sentences that a person can follow.
 *
 *  A line is "12:00:04 node1, node3: node2 is down": the local time of day, the nodes that report
 *  it, and a sentence. Events come in bursts. Each member reports the same fault, the log repeats
 *  other topics, and one join moves hundreds of slots. So a line is held for a moment, and takes up
 *  the events that belong to it. The digest reads no clock: each `now_ms` is the caller's
 *  monotonic time.
 */
#ifndef CARTWHEEL_EVENT_DIGEST_H
#define CARTWHEEL_EVENT_DIGEST_H

#include <jansson.h>
#include <stdint.h>
#include <stdio.h>

typedef struct event_digest event_digest_t;

/*  What the digest makes of the topic `stats`. */
typedef struct {
    bool figures; /* a line for each event */
    bool hints;   /* a line when hints begin to wait on a node */
} digest_stats_t;

event_digest_t *event_digest_new (FILE *file, digest_stats_t stats);
/*  Prints the lines that are still held. */
void event_digest_destroy (event_digest_t **self_p);

/*  Borrows an event that comes from print_json, and has the member `topic`. Any field may be
 *  missing, or have a wrong type. */
void event_digest_add (event_digest_t *self, json_t *event, uint64_t now_ms);

/*  Prints the lines that are due. Returns true if others are held: call it again soon. */
bool event_digest_print (event_digest_t *self, uint64_t now_ms);

#endif
