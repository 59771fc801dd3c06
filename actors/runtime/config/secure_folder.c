/*  secure_folder.c - see secure_folder.h. */
#include "secure_folder.h"

#include "core/secret_change.h"
#include "messages/memory.h"
#include "actors/runtime/net/socket.h"
#include "store/folder.h"

/*  This row says that the folder is secure, under a secret that is not known. */
static const user_row_t s_unknown = {.kind = USER_STAGE, .serial = KEYS_FINISHED};

static bool s_is_secure (const user_row_list_t *stored)
{
    return secret_change_binds_new (user_rows_stage (stored, bytes_view (NULL, 0)));
}

/* ---- the file ---- */

bool secure_folder_read (const char *folder, user_row_list_t *stored)
{
    user_rows_t file;
    char *data = memory_resize (NULL, FOLDER_SECURED_BYTES, 1);
    ssize_t size = folder_load (folder, FOLDER_SECURED, data, FOLDER_SECURED_BYTES);
    bool exists = size >= 0 || (errno != ENOENT && errno != ENOTDIR);
    if (size > 0 &&
        codec_decode (&user_rows_schema, bytes_view (data, (size_t) size), &file, NULL) == 0) {
        for (size_t i = 0; i < file.rows.count; i++)
            user_rows_append (stored, &file.rows.items[i]);
        if (file.rows.count > 0 && !s_is_secure (&file.rows))
            user_rows_append (stored, &s_unknown);
        codec_clear (&user_rows_schema, &file);
    } else if (exists)
        user_rows_append (stored, &s_unknown);
    free (data);
    return exists;
}

static bool s_has (const user_row_list_t *rows, const user_row_t *row)
{
    for (size_t i = 0; i < rows->count; i++)
        if (bytes_equal (rows->items[i].tag, row->tag))
            return true;
    return false;
}

/*  Adds the rows of switched ports that the file lacks. With `creates`, the file exists afterwards
 *  even if there are none. */
static void s_add (const char *folder, const user_row_list_t *rows, bool creates, const log_t *log)
{
    user_rows_t file = {0};
    bool changed = !secure_folder_read (folder, &file.rows) && creates;
    for (size_t i = 0; i < rows->count; i++) {
        const user_row_t *row = &rows->items[i];
        if (row->kind != USER_STAGE || row->serial < KEYS_SWITCHED || s_has (&file.rows, row))
            continue;
        user_rows_append (&file.rows, row);
        changed = true;
    }
    buffer_t buffer;
    buffer_init (&buffer, FOLDER_SECURED_BYTES - 1);
    errno = EFBIG;
    if (changed && (codec_encode (&user_rows_schema, &file, &buffer) != 0 ||
                    folder_replace (folder, FOLDER_SECURED, buffer.data, buffer.size) != 0)) {
        char text[LIMIT_SENTENCE_BYTES];
        snprintf (text, sizeof text,
                  "cannot write %.512s/" FOLDER_SECURED ": %s; correct that, and restart the node, "
                  "or a salvage may forget that the data directory is secure",
                  folder, folder_strerror (folder, errno));
        log_write (log, "main", LEVEL_ERROR, text);
    }
    buffer_clear (&buffer);
    codec_clear (&user_rows_schema, &file);
}

void secure_folder_keep (const config_t *config, const user_row_list_t *stored, bool incomplete,
                         const log_t *log)
{
    user_row_t unknown = s_unknown;
    s_add (config->data, stored, config->curve, log);
    if (incomplete && config->secured && !config->curve && !s_is_secure (stored))
        s_add (config->data, &(user_row_list_t){.items = &unknown, .count = 1}, false, log);
}

void secure_folder_forget (const char *folder, const log_t *log)
{
    char path[PATH_MAX];
    if (folder_path (folder, FOLDER_SECURED, path) == 0 && unlink (path) == 0)
        log_write (log, "main", LEVEL_WARNING,
                   "security/curve = no: the data directory was served with certificates, and now "
                   "anyone who reaches this node can read and write it");
}

void secure_folder_follow (const keyring_t *keyring, const log_t *log)
{
    user_row_t row = secret_change_row (keyring, keyring->stage);
    user_row_sign (&row, keyring->row_key);
    s_add (socket_new_keys (keyring)->folder, &(user_row_list_t){.items = &row, .count = 1}, false,
           log);
    bytes_clear (&row.tag);
}

/* ---- starts ---- */

bytes_t secure_folder_name (const secret_line_t *line)
{
    char key[CERTIFICATE_KEY_CHARS + 1];
    certificate_encode (line->node.public_key, key);
    const char *name = line->kind == SECRET_KEYS ? key : line->text;
    return bytes_copy (name, strlen (name));
}

static bool s_has_ended (const user_row_list_t *stored, const secret_line_t *line)
{
    bytes_t name = secure_folder_name (line);
    bool ended = secret_change_has_ended (stored, name);
    bytes_clear (&name);
    return ended;
}

int secure_folder_find_secrets (const config_t *config, secrets_t *secrets, char *why)
{
    secrets_t given;
    char ignored[LIMIT_SENTENCE_BYTES];
    if (credentials_find_secrets (config->secret, secrets, why) == 0)
        return 0;
    if (credentials_load_secrets (config->secret, secrets, ignored) != 0 ||
        credentials_load_secrets (NULL, &given, ignored) != 0)
        return -1;
    user_row_list_t stored = {0};
    secure_folder_read (config->data, &stored);
    bool ended = s_has_ended (&stored, &given.current);
    user_rows_shift (&stored, stored.count);
    return ended ? 0 : -1;
}

/*  Returns the credentials that the usual ports would accept. */
static const secret_line_t *s_served (const config_t *config, const secrets_t *secrets,
                                      const user_row_list_t *stored)
{
    static const secret_line_t open = {.kind = SECRET_OPEN, .text = "open"};
    static const secret_line_t folders = {.kind = SECRET_FOLDERS, .text = "folders"};
    const secret_line_t *current = &secrets->current;
    if (current->kind == SECRET_NONE)
        return config->curve ? &folders : &open;
    key_stage_t stage =
        user_rows_stage (stored, bytes_view (current->row_key, sizeof current->row_key));
    return secrets->former.kind == SECRET_NONE || secret_change_binds_new (stage)
               ? current
               : &secrets->former;
}

int secure_folder_check (const config_t *config, const secrets_t *secrets, user_row_list_t *stored,
                         char *why)
{
    bool marked = secure_folder_read (config->data, stored);
    const secret_line_t *served = s_served (config, secrets, stored);
    bool open = served->kind == SECRET_OPEN;
    if (open && s_is_secure (stored))
        snprintf (why, LIMIT_SENTENCE_BYTES,
                  "the data directory belongs to a secure cluster, and is never served openly; put "
                  "the secret into %.512s or " SECRET_VARIABLE "%s",
                  config->secret, served == &secrets->former ? ", without the line `open`" : "");
    else if (open && marked && !config->curve_given)
        snprintf (why, LIMIT_SENTENCE_BYTES,
                  "the data directory was served with certificates; start with --set "
                  "security/curve=yes and the same certificates, or with --set security/curve=no "
                  "to let anyone read and write it");
    else if (config->secret_named && secrets->current.kind == SECRET_NONE && stored->count > 0)
        snprintf (why, LIMIT_SENTENCE_BYTES,
                  "security/secret: %.512s does not exist, but the data directory has had a "
                  "secret; put the cluster's secret there",
                  config->secret);
    else if (s_has_ended (stored, served) || s_has_ended (stored, &secrets->current))
        snprintf (why, LIMIT_SENTENCE_BYTES,
                  "`cartwheel secret finish` has ended %s for good; put the cluster's present "
                  "secret into %.512s or " SECRET_VARIABLE,
                  served->kind == SECRET_FOLDERS ? "the certificates" : "this secret",
                  config->secret);
    else
        return 0;
    return -1;
}
