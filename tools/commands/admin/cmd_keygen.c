/*  cmd_keygen.c - `cartwheel keygen NAME`: writes a CURVE key pair as two files, like CZMQ's
 *  zcert. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>
#include <zmq.h>

#include "tools/cli/command.h"
#include "messages/certificate.h"
#include "messages/limits.h"
#include "tools/common/atomic_file.h"
#include "tools/common/print.h"

/*  Creates a file that must not exist. On failure, prints the error and returns -1. */
static int s_write (const char *path, atomic_file_mode_t mode, const char *about,
                    const char *public_key, const char *secret_key)
{
    char now[32], why[LIMIT_SENTENCE_BYTES];
    time_t seconds = time (NULL);
    struct tm date;
    atomic_file_t output;
    strftime (now, sizeof now, "%Y-%m-%d %H:%M:%S UTC", gmtime_r (&seconds, &date));
    if (atomic_file_open (&output, path, mode, why) != 0) {
        command_say ("%s", why);
        return -1;
    }
    fprintf (output.file, "#   Generated on %s by Cartwheel\n#   %s\n\nmetadata\ncurve\n", now,
             about);
    fprintf (output.file, "    public-key = \"%s\"\n", public_key);
    if (secret_key)
        fprintf (output.file, "    secret-key = \"%s\"\n", secret_key);
    if (atomic_file_commit (&output, "", true, why) == 0)
        return 0;
    if (errno == EEXIST)
        command_say ("%s already exists; choose another name, or move the file away", path);
    else
        command_say ("%s", why);
    return -1;
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    (void) client;
    const char *name = options->arguments[0];
    char open_path[LIMIT_PATH_BYTES + 1], secret_path[LIMIT_PATH_BYTES + 1];
    char public_key[CERTIFICATE_KEY_CHARS + 1], secret_key[CERTIFICATE_KEY_CHARS + 1];
    if (!*name || strchr (name, '/') || name[0] == '.' || strlen (name) > LIMIT_NAME_BYTES - 16) {
        command_say ("invalid name \"%s\"; use a file name without a directory, such as node1",
                     name);
        return COMMAND_USAGE;
    }
    if (zmq_curve_keypair (public_key, secret_key) != 0) {
        command_say ("cannot generate keys: %s; ZeroMQ must be built with CURVE (libsodium)",
                     zmq_strerror (zmq_errno ()));
        return COMMAND_REFUSED;
    }
    snprintf (open_path, sizeof open_path, "%s.cert", name);
    snprintf (secret_path, sizeof secret_path, "%s.cert_secret", name);
    if (s_write (open_path, ATOMIC_FILE_PUBLIC, "ZeroMQ CURVE public certificate: may be shared",
                 public_key, NULL) != 0)
        return COMMAND_REFUSED;
    if (s_write (secret_path, ATOMIC_FILE_SECRET,
                 "ZeroMQ CURVE **secret** certificate: do not share it", public_key,
                 secret_key) != 0) {
        unlink (open_path); /* this command just created it, and half a pair is useless */
        return COMMAND_REFUSED;
    }
    if (options->json)
        print_json_line (json_pack ("{s:b,s:o,s:o}", "done", true, "public",
                                    print_json_bytes (bytes_text (open_path)), "secret",
                                    print_json_bytes (bytes_text (secret_path))),
                         stdout, 2);
    else
        printf ("%s is public: copy it to the nodes and clients that talk to %s\n%s is secret: "
                "keep it private to %s\n",
                open_path, name, secret_path, name);
    return COMMAND_DONE;
}

const command_t command_keygen = {
    .name = "keygen",
    .synopsis = "NAME",
    .summary = "Create a certificate for a node or a client",
    .help = "The command writes NAME.cert (public) and NAME.cert_secret (mode 0600) to the current "
            "directory. It never overwrites a file. See security.md for where they belong.",
    .example = "  cartwheel keygen node1\n",
    .min_arguments = 1,
    .max_arguments = 1,
    .json = true,
    .offline = true,
    .local = true,
    .run = s_run,
};
