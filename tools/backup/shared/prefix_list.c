/*  prefix_list.c - see prefix_list.h. */
#include "prefix_list.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "tools/cli/command.h"
#include "tools/cli/key.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

static int s_by_text (const void *a, const void *b)
{
    return strcmp (*(const char *const *) a, *(const char *const *) b);
}

/*  Returns the printed form of a prefix within a Redis database. The caller frees it. */
static char *s_within (unsigned database, const char *prefix)
{
    uint8_t room[LIMIT_KEY_BYTES];
    AUTO (bytes_clear) bytes_t read = key_read (prefix);
    return key_print (redis_layout_prefix (room, database, read));
}

/*  Reads N:PREFIX. Returns NULL for any other text, and for `0:`, which no prefix selects. */
static char *s_read_with_database (const char *text)
{
    size_t digits = strspn (text, "0123456789");
    unsigned long database = strtoul (text, NULL, 10);
    if (digits == 0 || text[digits] != ':' || database >= REDIS_LAYOUT_DATABASES_COUNT ||
        (database == 0 && !text[digits + 1]))
        return NULL;
    return s_within ((unsigned) database, text + digits + 1);
}

const char *prefix_list_check (const options_t *options)
{
    const char *text;
    for (size_t i = 0; (text = options_nth (options, "--exclude-in", i)); i++) {
        AUTO_FREE char *prefix = s_read_with_database (text);
        if (!prefix)
            return "--exclude-in needs a Redis database from 0 to 15 and a prefix, such as "
                   "2:views/; 2: is all of database 2";
    }
    AUTO (bytes_clear) bytes_t list = prefix_list_read (options);
    return prefix_list_is_valid (list)
               ? NULL
               : "the prefixes of --exclude may have at most 64 KB together";
}

bytes_t prefix_list_read (const options_t *options)
{
    size_t plain = options_given (options, "--exclude");
    size_t count = plain + options_given (options, "--exclude-in");
    AUTO_FREE char **prefixes = memory_new (count, sizeof *prefixes);
    for (size_t i = 0; i < plain; i++) {
        const char *text = options_nth (options, "--exclude", i);
        prefixes[i] = options_given (options, "--database")
                          ? s_within (options_number (options, "--database"), text)
                          : memory_string (text);
    }
    for (size_t i = plain; i < count; i++)
        prefixes[i] = s_read_with_database (options_nth (options, "--exclude-in", i - plain));
    qsort (prefixes, count, sizeof *prefixes, s_by_text);
    buffer_t list;
    buffer_init (&list, SIZE_MAX);
    for (size_t i = 0; i < count; i++)
        if (i == 0 || strcmp (prefixes[i], prefixes[i - 1]) != 0)
            buffer_append (&list, prefixes[i], strlen (prefixes[i]) + 1);
    while (count > 0)
        free (prefixes[--count]);
    return buffer_take (&list);
}

bool prefix_list_is_valid (bytes_t list)
{
    return list.size == 0 || (list.size <= PREFIX_LIST_MAX_BYTES && list.data[list.size - 1] == 0);
}

/*  Returns the prefix at `at` and moves on, or returns NULL at the end. */
static const char *s_next (bytes_t list, size_t *at)
{
    if (*at >= list.size)
        return NULL;
    const char *prefix = (const char *) list.data + *at;
    *at += strlen (prefix) + 1;
    return prefix;
}

static bool s_begins (bytes_t key, const char *prefix)
{
    return strchr (prefix, '\\') ? key_begins (key, prefix)
                                 : bytes_begin (key, bytes_text (prefix));
}

bool prefix_list_has (bytes_t list, bytes_t key)
{
    const char *prefix;
    for (size_t at = 0; (prefix = s_next (list, &at));)
        if (s_begins (key, prefix))
            return true;
    return false;
}

void prefix_list_strike (bytes_t *list, bytes_t key)
{
    const char *prefix;
    buffer_t rest;
    if (!prefix_list_has (*list, key))
        return;
    buffer_init (&rest, SIZE_MAX);
    for (size_t at = 0; (prefix = s_next (*list, &at));)
        if (!s_begins (key, prefix))
            buffer_append (&rest, prefix, strlen (prefix) + 1);
    bytes_clear (list);
    *list = buffer_take (&rest);
}

void prefix_list_warn (bytes_t unmatched)
{
    if (unmatched.size == 0)
        return;
    AUTO_FREE char *prefixes = prefix_list_print (unmatched);
    command_say (
        "warning: no key begins with %s, so nothing is left out for that; for the keys of a "
        "Redis database, use --exclude-in N:PREFIX",
        prefixes);
}

char *prefix_list_print (bytes_t list)
{
    const char *prefix;
    AUTO (buffer_clear) buffer_t words = {0};
    buffer_init (&words, SIZE_MAX);
    for (size_t at = 0; (prefix = s_next (list, &at));) {
        AUTO_FREE char *word = print_word (bytes_text (prefix));
        buffer_print (&words, "%s%s", words.size == 0 ? "" : at < list.size ? ", " : " or ", word);
    }
    return memory_text (words.data, words.size);
}
