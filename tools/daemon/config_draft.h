/*  config_draft.h - a configuration while it is put together: a file's text, and its overrides.
 *
 *  Edits change single lines of the text, so the user's own lines and comments stay. The
 *  environment overrides the text, and --set overrides both. A name is "section/name". A draft
 *  begins as {0}.
 */
#ifndef CARTWHEEL_CONFIG_DRAFT_H
#define CARTWHEEL_CONFIG_DRAFT_H

#include <sys/stat.h>

#include "actors/runtime/config/config.h"

constexpr uint64_t CONFIG_DRAFT_VALUE_BYTES = LIMIT_CONFIG_LINE_BYTES + 1;

typedef struct {
    char *file;
    bytes_t text;          /* empty if the file cannot be read, which config_draft_load reports */
    struct stat file_stat; /* of the file, when its text was read */
    char *control_file;    /* of the data folder's store, after config_draft_watch_store */
    /* of `control_file` at that call; zeroed, like `file_stat`, if there was none */
    struct stat control_stat;
    bool fresh;         /* the file does not exist yet */
    bool changed;       /* the text was edited */
    bool temporary;     /* Edits hold for this start only. */
    bool all_addresses; /* --all-addresses is given */
    bool secure;        /* --secure */
    /* As in config_source_t. The first `edits` repeat edits, so that errors name their option. */
    char **overrides, **origins;
    size_t count, edits;
} config_draft_t;

/*  Reads the file. If it does not exist, the text is `initial`, which may be NULL. */
void config_draft_open (config_draft_t *self, const char *file, const char *initial);
void config_draft_clear (config_draft_t *self);

/*  A start may wait long for a host or a prompt, and a volume may be mounted meanwhile. The first
 *  function notes which store the data folder has. The second returns true, with a sentence in
 *  `why` (LIMIT_SENTENCE_BYTES), if that store or the file has since appeared, gone or been
 *  replaced. The draft must not be used then. */
void config_draft_watch_store (config_draft_t *self, const char *folder);
bool config_draft_is_outdated (const config_draft_t *self, char *why);

/*  Adds "section/name=value", above all earlier ones. If `origin` is NULL, it is --set. */
void config_draft_override (config_draft_t *self, const char *text, const char *origin);
/*  Adds an override for each variable CARTWHEELD_SECTION_NAME. Returns whether there is one. */
bool config_draft_environment (config_draft_t *self, char *const *variables);
/*  The value from --set or the environment, or NULL. `origin` may be NULL. */
const char *config_draft_given (const config_draft_t *self, const char *name, const char **origin);
/*  Whether --set or the environment gives the name a value that the text lacks. */
bool config_draft_differs (const config_draft_t *self, const char *name);

/*  The number of the text's line with that name, and its value; or 0 and "". */
unsigned config_draft_get (const config_draft_t *self, const char *name,
                           char value[CONFIG_DRAFT_VALUE_BYTES]);
/*  Writes the line with this name, or deletes it if `value` is NULL. `origin` is an option, or
 *  NULL. */
void config_draft_set (config_draft_t *self, const char *name, const char *value,
                       const char *origin);
/*  Sets w to a majority of n, and r to the least number for which r + w > n. */
void config_draft_majorities (config_draft_t *self, unsigned n);
/*  The first tells whether the text has this line, with its newline. The second adds it at the
 *  top. */
bool config_draft_has_comment (const config_draft_t *self, const char *line);
void config_draft_comment (config_draft_t *self, const char *line);

/*  As config_load. */
config_t *config_draft_load (const config_draft_t *self, buffer_t *mistakes);
/*  Prints each setting with its value and its source, on standard output. */
void config_draft_list (const config_draft_t *self, const config_t *config);

#endif
