/*  shard_link.c - see shard_link.h. */
#include "shard_link.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

int shard_link_own (void)
{
    const char *text = getenv (SHARD_LINK_VARIABLE);
    return text ? (int) strtol (text, NULL, 10) : -1;
}

bool shard_link_send (int link, shard_note_t note, const char *text)
{
    snprintf (note.text, sizeof note.text, "%s", text);
    size_t size = offsetof (shard_note_t, text) + strlen (note.text);
    return send (link, &note, size, MSG_DONTWAIT | MSG_NOSIGNAL) == (ssize_t) size;
}

int shard_link_receive (int link, shard_note_t *note)
{
    ssize_t size;
    do { /* If a process ends with unread notes, this error precedes its own last ones. */
        memset (note, 0, sizeof *note);
        size = recvfrom (link, note, offsetof (shard_note_t, text) + LIMIT_PATH_BYTES, MSG_DONTWAIT,
                         NULL, NULL);
    } while (size < 0 && errno == ECONNRESET);
    if (size < 0 && (errno == EAGAIN || errno == EINTR))
        return 0;
    return size > 0 ? 1 : -1;
}
