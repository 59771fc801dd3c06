/*  key_scan.h - lists all keys of the cluster, or those with a prefix, each once and unordered.
 *
 *  A few partitions are listed concurrently, since most of a page's time is waiting. More would
 *  delay other requests, because a replica reads pages one at a time. A failing partition does not
 *  block the others. It is retried until --timeout passes without a page, and ten times as long
 *  once a node has said that it is overloaded.
 */
#ifndef CARTWHEEL_KEY_SCAN_H
#define CARTWHEEL_KEY_SCAN_H

#include <sys/queue.h>

#include "key.h"
#include "pipeline.h"

#define KEY_SCAN_WIDTH_MAX 8u

/*  Called for each key, which it borrows. Returns false to stop the listing. */
typedef bool (key_scan_visit_fn) (void *argument, bytes_t key);

/*  `prefix` is as typed (key_begins), within --database, or NULL. Returns COMMAND_DONE, or
 *  prints the error. In that case, `missing` of all `partitions` were not listed completely. */
command_exit_t key_scan_run (const options_t *options, cw_client_t *client, const char *prefix,
                             key_scan_visit_fn *visit, void *argument, uint32_t *missing,
                             uint32_t *partitions);

/*  The state of a listing that its caller drives, on a pipeline that carries other requests too. */
typedef struct {
    /* Set by the caller: */
    pipeline_t *pipeline;
    size_t width; /* the number of partitions that are listed at a time */
    uint32_t partitions;
    uint64_t patience_us; /* a failed partition is retried until no page has come for so long */
    const char *prefix;
    key_selection_t *selection; /* It narrows the keys with the prefix further, or is NULL. */
    bool digests;               /* `visit` gets `digest`, and each key that any owner lists. */
    unsigned r;                 /* with `digests`; 0: the cluster's */
    key_scan_visit_fn *visit;
    void *argument;
    /* Results: */
    uint64_t digest; /* of the visited key; 0: the owners differ, or did not say */
    uint32_t done;   /* the number of completely listed partitions */
    bool stopped;    /* `visit` has returned false. */
    /* Internal: */
    bytes_t filter; /* the part of the prefix that the nodes apply; owned */
    struct part *parts, *in_flight[KEY_SCAN_WIDTH_MAX];
    STAILQ_HEAD (, part) waiting;
    uint64_t page_us; /* when the last page came */
    bool overloaded;  /* A node has answered `overloaded`. */
} key_scan_t;

void key_scan_begin (key_scan_t *self);
void key_scan_clear (key_scan_t *self);
/*  Requests a page from each idle place of the pipeline that the listing uses. */
void key_scan_send (key_scan_t *self);
/*  Returns false if the request was not for a page. If the listing fails, it prints the error and
 *  sets `result`. */
bool key_scan_take (key_scan_t *self, const completion_t *completion, command_exit_t *result);

#endif
