/*  node_list.c - see node_list.h. */
#include "node_list.h"

#include <stdio.h>
#include <stdlib.h>

#include "messages/memory.h"

#define SCHEME "tcp://"

bool node_list_parse_one (const char *text, endpoint_t *endpoint)
{
    char whole[ENDPOINT_TEXT_BYTES];
    if (strncmp (text, SCHEME, strlen (SCHEME)) == 0)
        text += strlen (SCHEME);
    snprintf (whole, sizeof whole, SCHEME "%s", text);
    if (!endpoint_parse (whole, endpoint))
        return true;
    if (*text == '[')
        snprintf (whole, sizeof whole, SCHEME "%s:%u", text, NODE_LIST_PORT);
    else
        endpoint_write (whole, bytes_text (text), NODE_LIST_PORT);
    return !endpoint_parse (whole, endpoint);
}

/*  Returns `room`, or the word if it is no node. */
static const char *s_complete (const char *word, char room[ENDPOINT_TEXT_BYTES])
{
    endpoint_t endpoint;
    bytes_t host;
    if (strlen (word) > LIMIT_ENDPOINT_BYTES)
        return word;
    if (node_list_parse_one (word, &endpoint)) {
        endpoint_write (room, bytes_text (endpoint.host), endpoint.port);
        return room;
    }
    /* A client takes more kinds of host than a node does, such as fe80::1%eth0. */
    snprintf (room, ENDPOINT_TEXT_BYTES, "%s%s", strstr (word, "://") ? "" : SCHEME, word);
    return endpoint_split (bytes_text (room), &host, &endpoint.port) ? word : room;
}

char *node_list_complete (const char *list)
{
    char *copy = memory_string (list), *state = NULL, room[ENDPOINT_TEXT_BYTES];
    buffer_t whole = {.maximum = SIZE_MAX / 2};
    for (char *word = strtok_r (copy, NODE_LIST_SEPARATORS, &state); word;
         word = strtok_r (NULL, NODE_LIST_SEPARATORS, &state))
        buffer_print (&whole, "%s%s", whole.size > 0 ? " " : "", s_complete (word, room));
    buffer_append (&whole, "", 1);
    free (copy);
    return (char *) whole.data;
}

bool node_list_has (const char *list, const char *endpoint)
{
    while (*(list += strspn (list, " "))) {
        size_t size = strcspn (list, " ");
        if (size == strlen (endpoint) && memcmp (list, endpoint, size) == 0)
            return true;
        list += size;
    }
    return false;
}
