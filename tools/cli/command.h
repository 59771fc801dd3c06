/*  command.h - a command of `cartwheel`: its help texts and its function.
 *
 *  Each command is defined in a file cmd_NAME.c; main.c has the table of commands.
 */
#ifndef CARTWHEEL_COMMAND_H
#define CARTWHEEL_COMMAND_H

#include "client/cartwheel.h"
#include "messages/codec.h"
#include "options.h"

/*  Exit statuses, as documented in docs/man/cartwheel.1. */
typedef enum {
    COMMAND_DONE = 0,
    COMMAND_ABSENT = 1,  /* not found */
    COMMAND_USAGE = 2,   /* wrong usage */
    COMMAND_REFUSED = 3, /* refused or unavailable; no node was reached */
    COMMAND_LATE = 4     /* timed out, or the outcome of a write is unknown */
} command_exit_t;

typedef struct {
    const char *name;
    const char *synopsis; /* what follows the name: "KEY VALUE" */
    const char *summary;  /* one line */
    const char *help;     /* description with an example; ends with a newline */
    size_t least;         /* minimum and maximum number of arguments */
    size_t most;
    bool json;    /* has a form for --json */
    bool single;  /* acts on one node, so only one --node is allowed */
    bool offline; /* does not use the client, and gets NULL for it */
    bool local;   /* contacts no node at all */
    command_exit_t (*run) (const options_t *options, cw_client_t *client);
} command_t;

extern const command_t command_get;
extern const command_t command_put;
extern const command_t command_add;
extern const command_t command_delete;
extern const command_t command_keys;
extern const command_t command_inspect;
extern const command_t command_join;
extern const command_t command_keygen;
extern const command_t command_leave;
extern const command_t command_ping;
extern const command_t command_plan;
extern const command_t command_remove;
extern const command_t command_pause;
extern const command_t command_resume;
extern const command_t command_rate;
extern const command_t command_status;
extern const command_t command_ring;
extern const command_t command_monitor;
extern const command_t command_web;
extern const command_t command_http;
extern const command_t command_backup;
extern const command_t command_compact;
extern const command_t command_timeline;
extern const command_t command_top;
extern const command_t command_tour;
extern const command_t command_bench;
extern const command_t command_export;
extern const command_t command_import;
extern const command_t command_shell;
extern const command_t command_simulate;

/*  Prints the client's last error on standard error, and returns the matching exit status. */
command_exit_t command_fail (const cw_client_t *client, cw_status_t status);
/*  Pings a node. Returns COMMAND_DONE, or the result of command_fail. */
command_exit_t command_reach (cw_client_t *client);
/*  Prints `cartwheel: ...` on standard error, and escapes all bytes outside printable ASCII. */
void command_say (const char *format, ...) __attribute__ ((format (printf, 1, 2)));
/*  The name of the i-th command; NULL: there are no more. */
const char *command_name (size_t i);
/*  The command of that name, or NULL. */
const command_t *command_find (const char *name);
/*  Asks a yes-or-no question. Returns false if there is no terminal. */
bool command_agrees (const char *question);
/*  Reports a malformed reply, and returns the exit status. */
command_exit_t command_fail_reply (const char *why);
/*  Decodes the client's last reply into `record`, which points into the reply. Returns
 *  COMMAND_DONE, or prints the error and leaves no record. */
command_exit_t command_decode (const cw_client_t *client, cw_status_t status,
                               const cw_reply_t *reply, const schema_t *schema, void *record);

#endif
