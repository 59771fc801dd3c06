/*  event_sentence.h - the words in which `cartwheel monitor` tells events (event_digest.h).
 *
 *  Each function borrows its arguments, and returns a string that the caller frees.
 */
#ifndef CARTWHEEL_EVENT_SENTENCE_H
#define CARTWHEEL_EVENT_SENTENCE_H

#include <jansson.h>
#include <stdint.h>

/*  Tells one event, such as "node2 is down". For `transfer`, it tells the beginning. `was_down`
 *  says that the event's peer was reported as down earlier. */
char *event_sentence (json_t *event, bool was_down);

/*  Tells the main figures of `stats`. Rates need `before`, the node's previous event, or NULL. */
char *event_sentence_stats (json_t *event, json_t *before);

/*  These tell the sum of a burst. `event` is any event of that burst. */
char *event_sentence_waiting (uint64_t hints);
char *event_sentence_delivered (json_t *event, uint64_t hints, uint64_t left);
char *event_sentence_repaired (json_t *event, uint64_t keys);

typedef struct {
    uint64_t finished, aborted;
    uint64_t unfinished; /* that have begun, and whose end was not seen */
} slot_counts_t;

/*  The keys of `sources` name the senders. Without `ends`, the transfer goes on. */
char *event_sentence_transferred (json_t *event, json_t *sources, slot_counts_t slots, bool ends);

/*  Lists the keys of an object in order, as "node1, node3". Many nodes become "12 nodes". */
char *event_sentence_nodes (json_t *nodes);

#endif
