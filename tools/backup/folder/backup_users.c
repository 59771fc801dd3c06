/*  backup_users.c - see backup_users.h. */
#include "backup_users.h"

#include "client/clock.h"
#include "messages/minmax.h"
#include "tools/cli/user_report.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

/* A cluster without a secret has no users, but may get one later. */
constexpr uint64_t REFUSED_MS = 600'000;
#define REQUEST_ROWS_COUNT 64u

static cw_status_t s_ask (answer_t *answer, cw_client_t *client, const char *action, bytes_t rows)
{
    request_t request = {0};
    GIVE_ADMIN (&request, action, bytes_text (action));
    if (rows.size > 0)
        GIVE (request, &request, object, rows);
    return answer_ask (answer, client, "user", &request);
}

static cw_status_t s_export (answer_t *answer, cw_client_t *client)
{
    return s_ask (answer, client, "export", bytes_view (NULL, 0));
}

static bool s_is_refusal (cw_status_t status)
{
    return status == CW_FORBIDDEN || status == CW_BAD_REQUEST;
}

/*  Only a node with a secret has the time in its `ping`. */
static bool s_has_secret (cw_client_t *client)
{
    AUTO (answer_clear) answer_t answer = {0};
    return answer_ask (&answer, client, "ping", NULL) == CW_OK &&
           HAS (ping_reply, &answer.ping, time);
}

static void s_tell_refusal (const char *subject)
{
    command_say (
        "warning: the %s leaves out the users, because this token may not see them; use one "
        "made with --operator",
        subject);
}

/* ---- the follower ---- */

void backup_users_clear (backup_users_t *self)
{
    users_file_clear (&self->file);
}

void backup_users_save (backup_users_t *self, cw_client_t *client, const folder_pin_t *folder,
                        const char *cluster_id, uint64_t now_ms)
{
    AUTO (answer_clear) answer_t answer = {0};
    char why[LIMIT_SENTENCE_BYTES];
    if (clock_now_ms () < self->ask_ms)
        return;
    cw_status_t status = s_export (&answer, client);
    if (s_is_refusal (status)) {
        if (status == CW_FORBIDDEN && s_has_secret (client))
            s_tell_refusal ("backup");
        self->ask_ms = status == CW_FORBIDDEN ? UINT64_MAX : clock_now_ms () + REFUSED_MS;
        return;
    }
    if (status == CW_OK && !self->loaded &&
        users_file_load (&self->file, folder->path, cluster_id, false, why) != 0)
        command_say ("warning: %s; a new file replaces it", folder_pin_reveal (folder, why));
    self->loaded = self->loaded || status == CW_OK;
    bool saved = status == CW_OK && users_file_save (&self->file, folder->path, cluster_id,
                                                     answer.user.object, now_ms, why) == 0;
    if (!saved && !self->failure_logged)
        command_say ("the users were not saved in this round: %s",
                     status == CW_OK ? folder_pin_reveal (folder, why) : cw_error (client));
    self->failure_logged = !saved;
}

/* ---- the restore ---- */

static bool s_has (const user_table_t *table, const user_row_t *row)
{
    for (size_t i = row->kind == USER_TOKEN ? 0 : table->tokens; i < table->rows.count; i++)
        if (bytes_equal (table->rows.items[i].tag, row->tag))
            return true;
    return false;
}

/*  Returns true if the cluster has removed a user of this name, and the backup does not know that.
 *  After a total loss, the name may have had another id than the token. */
static bool s_is_removed_by_name (const user_table_t *present, const user_table_t *filed,
                                  const user_row_t *token)
{
    for (size_t i = present->tokens; i < present->rows.count; i++) {
        const user_row_t *removal = &present->rows.items[i];
        if (removal->key.size == 0 && bytes_equal (removal->name, token->name) &&
            !s_has (filed, removal))
            return true;
    }
    return false;
}

/*  Returns the rows that the cluster lacks, the removals first. They also go into `present`. */
static user_row_list_t s_choose (user_table_t *present, const user_table_t *filed)
{
    user_row_list_t chosen = {0};
    for (size_t i = filed->rows.count; i-- > 0;) {
        const user_row_t *row = &filed->rows.items[i];
        if ((row->kind != USER_TOKEN || !s_is_removed_by_name (present, filed, row)) &&
            user_table_merge (present, row))
            user_rows_append (&chosen, row);
    }
    return chosen;
}

/*  Counts the users that have a token among the rows, and in the table. */
static size_t s_count_users (const user_row_list_t *rows, const user_table_t *table)
{
    size_t count = 0;
    for (size_t i = 0; i < rows->count; i++) {
        const user_row_t *row = &rows->items[i];
        bool first = row->kind == USER_TOKEN && s_has (table, row);
        for (size_t k = 0; k < i && first; k++)
            first = rows->items[k].kind != USER_TOKEN || rows->items[k].user != row->user ||
                    !s_has (table, &rows->items[k]);
        count += first;
    }
    return count;
}

static command_exit_t s_read_table (answer_t *answer, user_table_t *table)
{
    bool good = user_table_decode (table, answer->user.object);
    answer_clear (answer);
    return good ? COMMAND_DONE : command_fail_reply ("its users cannot be decoded");
}

/*  Sends the rows, and reads what the cluster has afterwards. */
static command_exit_t s_send (cw_client_t *client, const user_row_list_t *rows, user_table_t *after)
{
    answer_t answer;
    cw_status_t status = CW_OK;
    for (size_t at = 0; at < rows->count && status == CW_OK; at += REQUEST_ROWS_COUNT) {
        AUTO (bytes_clear)
        bytes_t some = user_rows_encode ((user_row_list_t){
            .items = rows->items + at, .count = MIN_OF (REQUEST_ROWS_COUNT, rows->count - at)});
        status = s_ask (NULL, client, "import", some);
    }
    if (status == CW_OK)
        status = s_export (&answer, client);
    if (status == CW_OK)
        return s_read_table (&answer, after);
    command_say ("the keys are restored, but the users may not be; run the import again");
    return command_fail (client, status);
}

/*  Asks all members to confirm the rows that the node has. This is done even if no row was new, so
 *  that a repeated import succeeds only when its removals hold everywhere. */
static command_exit_t s_confirm_removals (cw_client_t *client)
{
    AUTO (answer_clear) answer_t answer = {0};
    AUTO (bytes_clear) bytes_t none = user_rows_encode ((user_row_list_t){0});
    cw_status_t status = s_ask (&answer, client, "import", none);
    if (status != CW_OK)
        return command_fail (client, status);
    return user_report_confirms_removal (&answer.user) ? COMMAND_DONE : COMMAND_LATE;
}

static void s_clear_rows (user_row_list_t *rows)
{
    user_rows_shift (rows, rows->count);
}

static command_exit_t s_restore (cw_client_t *client, user_table_t *present,
                                 const user_table_t *filed, bool dry, json_t *report)
{
    AUTO (user_table_clear) user_table_t after = {0};
    bool may_withdraw = present->rows.count > 0 && filed->rows.count > filed->tokens;
    AUTO (s_clear_rows) user_row_list_t chosen = s_choose (present, filed);
    user_row_list_t tokens = user_table_tokens (filed);
    command_exit_t result = dry ? COMMAND_DONE : s_send (client, &chosen, &after);
    if (result != COMMAND_DONE)
        return result;
    size_t sent = s_count_users (&chosen, present);
    size_t restored = dry ? sent : s_count_users (&chosen, &after);
    size_t removed = s_count_users (&tokens, filed) - s_count_users (&tokens, present);
    AUTO_FREE char *users = print_count (restored, "user");
    json_object_set_new (report, "users", json_integer ((json_int_t) restored));
    fprintf (stderr, dry ? "would restore %s" : "restored %s", users);
    fprintf (stderr, removed > 0 ? "; %zu left out as removed\n" : "\n", removed);
    if (restored < sent)
        command_say ("warning: the cluster has another secret, so it has refused %zu of the users; "
                     "start it with the backup's secret, or add them again",
                     sent - restored);
    return may_withdraw && !dry ? s_confirm_removals (client) : COMMAND_DONE;
}

command_exit_t backup_users_restore (const options_t *options, cw_client_t *client,
                                     const char *folder, const char *cluster_id, bool dry,
                                     json_t *report)
{
    AUTO (answer_clear) answer_t answer = {0};
    AUTO (users_file_clear) users_file_t filed = {0};
    AUTO (user_table_clear) user_table_t present = {0};
    char why[LIMIT_SENTENCE_BYTES];
    bool intact = users_file_load (&filed, folder, cluster_id, true, why) == 0;
    cw_status_t status = options->certificate ? s_export (&answer, client) : CW_BAD_REQUEST;
    if (s_is_refusal (status)) {
        if (status == CW_FORBIDDEN && s_has_secret (client))
            s_tell_refusal ("import");
        else if (filed.table.tokens > 0)
            command_say ("warning: the import leaves out the users, because this cluster has no "
                         "secret");
        return COMMAND_DONE;
    }
    if (status != CW_OK)
        return command_fail (client, status);
    if (!intact) {
        command_say ("%s, and may have removals, so no user was restored; put the file back from "
                     "a copy, or add the users again",
                     why);
        return COMMAND_REFUSED;
    }
    if (!filed.path) {
        command_say (
            "the backup has no users; its backup process needs a token made with --operator");
        return COMMAND_DONE;
    }
    command_exit_t result = s_read_table (&answer, &present);
    return result == COMMAND_DONE ? s_restore (client, &present, &filed.table, dry, report)
                                  : result;
}
