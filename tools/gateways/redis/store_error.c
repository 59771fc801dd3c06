/*  store_error.c - see store_error.h. */
#include "store_error.h"

#include <stdio.h>
#include <string.h>

/*  Returns the length of the text before the first of these marks outside of parentheses. */
static size_t s_cause_size (const char *message, const char *marks)
{
    size_t size = 0;
    for (int depth = 0; message[size] && (depth > 0 || !strchr (marks, message[size])); size++)
        depth += (message[size] == '(') - (message[size] == ')');
    return size;
}

void store_error_reword (cw_status_t status, char *message, size_t size)
{
    bool large = status == CW_TOO_LARGE || status == CW_TOO_MANY_SIBLINGS;
    bool passes = status == CW_UNAVAILABLE || status == CW_TIMEOUT || status == CW_UNKNOWN ||
                  status == CW_OVERLOADED || status == CW_CHANGED || status == CW_BAD_CONTEXT;
    if (!large && !passes) /* Such advice is for the operator, or holds for any client. */
        return;
    size_t cause = s_cause_size (message, large ? ":;" : ";");
    const char *advice = large ? "; store less in this key, or use several keys" : "";
    snprintf (message + cause, size - cause, "%s", advice);
}
