/*  options.h - parses the command line of `cartwheel`: a command, its arguments, and options.
 *
 *  Each command lists its own options as rows in its file, and reads them by name. Parsing, --help
 *  and completion all follow from the rows.
 *
 *  Options may stand anywhere. Only words with two dashes are options, so a key or a value may
 *  begin with one dash. `--` ends the options.
 *
 *  getopt_long takes words with one dash for options, and would replace only the scan of the words.
 */
#ifndef CARTWHEEL_OPTIONS_H
#define CARTWHEEL_OPTIONS_H

#include <stddef.h>

#include "client/cartwheel.h"

#define OPTIONS_NODE "tcp://127.0.0.1:7101"

/*  One option. A row without a name ends a table. */
typedef struct {
    const char *name;  /* with its dashes */
    const char *value; /* its value's name in --help; NULL: it has none. FILE completes files */
    const char *help;  /* one phrase, without line breaks */
    const char *default_value; /* or NULL */
    unsigned min; /* if `max` is set, the value is a whole number within these bounds */
    unsigned max;
    bool non_empty; /* the value must not be empty */
    bool once; /* it selects something, so a second value is refused; else the last one counts */
} option_t;

/*  A command that lists this option fails over to learned members. No other command does. */
#define OPTIONS_NO_DISCOVERY \
    {"--no-discovery", .help = "use only each --node, even if all of them fail"}

/*  The options of all commands. */
extern const option_t options_common[];

typedef struct {
    const option_t *option;
    const char *value;
} option_given_t;

typedef struct {
    const char *word;              /* the command as it was typed; NULL: none was given */
    const struct command *command; /* NULL: there is no such command */
    const char **arguments;        /* the command's; the array is owned */
    size_t count;
    option_given_t *given; /* in order; owned */
    size_t given_count;

    /* The common options, after options_resolve. */
    char *endpoints;               /* client endpoints, separated by spaces; owned */
    cw_certificate_t *certificate; /* --certificate; owned; NULL: without CURVE */
    cw_certificate_t *server_keys; /* each --server-key, one for each node; owned */
    size_t server_keys_count;
    /* The `server_keys` are from a token or the secret, so all nodes have the same. */
    bool one_key;
    bool has_token; /* `certificate` is a user's, whose rights only the nodes know. */
    /* While the secret changes, a node also listens on its client port plus this offset
     * (security/spare). Unless it is 0, connect_cluster tries both ports. */
    uint16_t spare;
    struct directory *directory; /* shared by a service's clients, or NULL; owned */
    const char *cluster_id; /* if the endpoints are learned members, their cluster; else NULL */
    bool no_discovery;
    int timeout_ms;
    unsigned r; /* 0: the cluster's */
    unsigned w;
    bool strict;
    cw_quorum_t quorum;
    bool json;
} options_t;

/*  Returns 0, or -1 unless the word is `local` or `each`. */
int options_parse_quorum (const char *word, cw_quorum_t *quorum);

/*  Parses the words after the program's name. Returns 0, or prints the error and returns -1. Always
 *  call options_clear afterwards. */
int options_parse (options_t *self, int count, char *const words[]);
/*  The command that these words would run, or NULL. It prints nothing. */
const struct command *options_find_command (int count, char *const words[]);
/*  Reads the common options. Unless the command is local, missing endpoints and certificates come
 *  from cw_find_cluster. Returns 0, or prints the error and returns -1. */
int options_resolve (options_t *self);
/*  Returns false if --no-discovery or $CARTWHEEL_DISCOVERY keeps a service with its given nodes. */
bool options_discovers (const options_t *self);
void options_clear (options_t *self);

/*  These read an option by name. They assert that the command has such a row. */
/*  Returns how often the option was given. */
size_t options_given (const options_t *self, const char *name);
/*  Returns the option's value at the i-th time, or NULL. */
const char *options_nth (const options_t *self, const char *name, size_t i);
/*  Returns the option's last value; else its default, or NULL. */
const char *options_text (const options_t *self, const char *name);
/*  Returns the result of options_text as a number; 0 for NULL. */
unsigned options_number (const options_t *self, const char *name);

#endif
