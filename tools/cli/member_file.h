/*  member_file.h - keeps the members that a service has learned, for its next start.
 *
 *  The file fills the service's directory. It counts only while one of the given addresses is the
 *  same, since a token proves the secret and not the cluster. Further instances in one folder have
 *  NAME@2.members and so on. Each locks its byte of .NAME.lock while it runs.
 *
 *      given ENDPOINT        for each given node
 *      instance HOST PLACE   PLACE is --listen or --follow; files of 0.9.0 lack it, and `name`
 *      cluster ID
 *      name NAME             of the cluster
 *      avoid ID              for each avoided cluster (affinity.h); void if an address has changed
 *      former ID             the same in files of 0.10.0; it is only read
 *      region NAME           only with regions
 *      node ENDPOINT [KEY]   for each other member; with certificates, its public key in Z85
 */
#ifndef CARTWHEEL_MEMBER_FILE_H
#define CARTWHEEL_MEMBER_FILE_H

#include "messages/codec.h"
#include "options.h"
#include "store/folder_pin.h"

#define MEMBER_FILE_OPTION                                                         \
    {"--state", "DIRECTORY",                                                       \
     "remember the members there, for the next start (default: $STATE_DIRECTORY)", \
     .non_empty = true}

/*  One thread at a time may use it. */
typedef struct {
    const options_t *options;
    char *path;          /* NULL: nothing is remembered */
    folder_pin_t folder; /* of `path`; closed if it was missing at the start */
    char *instance;
    int lock;            /* valid with `instance`; -1: none */
    char *saved;         /* what the file has, or NULL */
    bool failure_logged; /* The log has said that the file cannot be written. */
} member_file_t;

/*  Reads this instance's file into `options->directory`. Damage draws a warning.
 *  The command must have MEMBER_FILE_OPTION. */
void member_file_open (member_file_t *self, const options_t *options, const char *name);
void member_file_close (member_file_t *self);

/*  Writes the file if the directory has changed. That waits for the disk. A failure draws a
 *  warning, and the next call tries again. */
void member_file_save (member_file_t *self);

/*  Gives a service's report its `name`, `address`, `version` and `given`. The caller clears it. */
void member_file_introduce (const options_t *options, const char *address,
                            gateway_status_t *report);
/*  Sets `adrift` and `remembers` in a service's report. */
void member_file_report (const member_file_t *self, gateway_status_t *report);

/*  Escapes what is not printable. A text that is too long ends with dots. The caller clears it. */
bytes_t member_file_fit (const char *text, size_t max_bytes);

#endif
