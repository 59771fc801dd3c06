/*  prefix_list.c - see prefix_list.h. */
#include "prefix_list.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "tools/cli/key.h"
#include "tools/common/print.h"

static int s_by_text (const void *a, const void *b)
{
    return strcmp (*(const char *const *) a, *(const char *const *) b);
}

bytes_t prefix_list_read (const options_t *options)
{
    size_t count = options_given (options, "--exclude");
    const char **prefixes = memory_new (count, sizeof *prefixes);
    for (size_t i = 0; i < count; i++)
        prefixes[i] = options_nth (options, "--exclude", i);
    qsort (prefixes, count, sizeof *prefixes, s_by_text);
    buffer_t list;
    buffer_init (&list, SIZE_MAX);
    for (size_t i = 0; i < count; i++)
        if (i == 0 || strcmp (prefixes[i], prefixes[i - 1]) != 0)
            buffer_append (&list, prefixes[i], strlen (prefixes[i]) + 1);
    free (prefixes);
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

bool prefix_list_has (bytes_t list, bytes_t key)
{
    const char *prefix;
    for (size_t at = 0; (prefix = s_next (list, &at));)
        if (strchr (prefix, '\\') ? key_begins (key, prefix)
                                  : bytes_begin (key, bytes_text (prefix)))
            return true;
    return false;
}

char *prefix_list_print (bytes_t list)
{
    const char *prefix;
    buffer_t words;
    buffer_init (&words, SIZE_MAX);
    for (size_t at = 0; (prefix = s_next (list, &at));) {
        char *word = print_word (bytes_text (prefix));
        buffer_print (&words, "%s%s", words.size == 0 ? "" : at < list.size ? ", " : " or ", word);
        free (word);
    }
    char *text = memory_text (words.data, words.size);
    buffer_clear (&words);
    return text;
}
