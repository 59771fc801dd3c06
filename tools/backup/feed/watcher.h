/*  watcher.h - prints each key whose contents change, as JSON Lines or as server-sent events.
 *
 *  Like CouchDB's feed of changes, it shows a key's latest state, not each write. A key that has
 *  changed and changed back gets a line too, because a cache may hold the state between.
 *
 *  Nodes also name keys that they only move or repair. To tell those from changes, the watcher
 *  first reads the present keys. Without `all`, it does so only in a small cluster, since a listing
 *  walks all keys.
 */
#ifndef CARTWHEEL_WATCHER_H
#define CARTWHEEL_WATCHER_H

#include "follower.h"
#include "tools/backup/text/text_export.h"
#include "tools/cli/key.h"

#define WATCHER_GAP "{\"gap\":true}"

typedef struct {
    follower_t follower;
    text_export_t text;
    key_selection_t *selection; /* The caller may set it after watcher_open, to show fewer keys. */
    bool events;
    bool all, marks;
    uint64_t escapes;    /* the last polls in a row that a write may have escaped */
    bool complete;       /* The line "complete" is printed. */
    uint64_t refused_ms; /* since when the nodes turn the watcher away; 0: they do not */
} watcher_t;

/*  Borrows `options` and `prefix`. `marks` adds the lines "ready" and "complete". Returns true once
 *  all later writes will be shown. Otherwise the follower has the error. The caller closes the
 *  follower even after a failure. */
bool watcher_open (watcher_t *self, const options_t *options, const char *prefix, bool all,
                   bool marks);

/*  Prints until the descriptor `stop` is readable, the file cannot be written, or the follower
 *  fails. With `events`, it also fails if the nodes turn its connections away for some time. */
void watcher_run (watcher_t *self, FILE *file, bool events, int stop);

#endif
