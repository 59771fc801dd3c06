/*  redis_import.c - see redis_import.h. */
#include "redis_import.h"

#include "live_import.h"
#include "loss_watch.h"
#include "redis_look.h"
#include "redis_verify.h"
#include "redis_move.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "tools/common/secret_line.h"

static bool s_keeps_table (const options_t *options)
{
    return options_given (options, "--live") || options_given (options, "--replace");
}

const char *redis_import_check (const options_t *options)
{
    const char *url = options_text (options, "--redis"), *wrong = redis_move_check (options);
    if (wrong && url && strstr (url, ".rdb"))
        return "--redis needs a running Redis; load an RDB file with `redis-server --port 6390 "
               "--dir DIRECTORY --dbfilename FILE --save ''`, and give 127.0.0.1:6390";
    if (wrong || !url)
        return wrong;
    if (options_given (options, "--verify") && options_given (options, "--dry-run"))
        return "--verify and --dry-run cannot be used together";
    if (options_given (options, "--json-lines") || options_given (options, "--csv") ||
        options_given (options, "--merge") || options_given (options, "--revive"))
        return "--redis cannot be used with --json-lines, --csv, --merge or --revive";
    return options_given (options, "--verify") && s_keeps_table (options)
               ? "--verify changes nothing, so it cannot be used with --live or --replace"
               : NULL;
}

/*  Returns the number of keys that are skipped. */
static uint64_t s_copy_page (redis_move_t *move, redis_page_t *page)
{
    uint64_t skipped = 0;
    for (size_t i = 0; i < page->count; i++)
        page->keys[i].due = page->keys[i].entries.count > 0;
    redis_loader_write (&move->loader, page);
    bool complete = redis_move_check_loader (move);
    for (size_t i = 0; i < page->count; i++) {
        const redis_key_t *key = &page->keys[i];
        move->written += key->due;
        if (key->refusal && complete) {
            redis_move_name (move, key, key->refusal);
            skipped++;
        }
    }
    redis_move_show_progress (move, page->count);
    return skipped;
}

static command_exit_t s_copy_once (redis_move_t *move)
{
    AUTO (redis_page_clear) redis_page_t page = {0};
    uint64_t skipped = 0;
    loss_watch_t watch;
    loss_watch_open (&watch, move, false);
    redis_move_begin_progress (move, "importing");
    while (!move->why && redis_source_next (move->source, &page) && loss_watch_ask (&watch))
        skipped += s_copy_page (move, &page);
    loss_watch_close (&watch);
    redis_move_end_progress (move);
    AUTO_FREE char *imported = print_count (move->written, "key"),
                   *rest = print_count (skipped, "key");
    fprintf (stderr, "imported %s, skipped %s\n", imported, rest);
    if (!redis_move_check_link (move, redis_source_link (move->source))) {
        command_exit_t result = redis_move_report (move);
        if (!move->source_lost)
            command_say ("the import stopped early; it is safe to run it again");
        return result;
    }
    if (move->redis.choice.included.count > 0 && move->written + skipped == 0) {
        command_say ("not_found: no key in Redis begins with the --prefix");
        return COMMAND_ABSENT;
    }
    return skipped > 0 ? COMMAND_REFUSED : COMMAND_DONE;
}

command_exit_t redis_import_run (const options_t *options, cw_client_t *client)
{
    AUTO (redis_move_close) redis_move_t move = {0};
    command_exit_t result = redis_move_open (&move, options, client);
    if (result != COMMAND_DONE)
        return result;
    if (options_given (options, "--verify"))
        return redis_verify_run (&move);
    if (move.redis.link.password && strlen (move.password) < SECRET_LINE_MIN_CHARS)
        command_say ("warning: this password has fewer than %u characters; a gateway accepts it "
                     "only with --short-password",
                     SECRET_LINE_MIN_CHARS);
    if (options_given (options, "--dry-run"))
        return redis_look_run (&move);
    return s_keeps_table (options) ? live_import_run (&move) : s_copy_once (&move);
}
