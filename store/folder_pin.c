/*  folder_pin.c - see folder_pin.h. */
#include "folder_pin.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "messages/limits.h"

bool folder_pin_lacks_proc (void)
{
    return access ("/proc/self/fd", F_OK) != 0 && errno == ENOENT;
}

int folder_pin_open (folder_pin_t *self, const char *folder)
{
    if (folder_pin_lacks_proc ()) {
        errno = ENOSYS;
        return -1;
    }
    folder_pin_t pin = {.file = open (folder, O_PATH | O_DIRECTORY | O_CLOEXEC)};
    if (pin.file < 0)
        return -1;
    size_t above = strncmp (folder, self->path, strlen (self->path)) ? 0 : strlen (self->path);
    snprintf (pin.name, sizeof pin.name, "%s%s", above ? self->name : "", folder + above);
    snprintf (pin.path, sizeof pin.path, "/proc/self/fd/%d", pin.file);
    *self = pin;
    return 0;
}

void folder_pin_close (folder_pin_t *self)
{
    if (*self->path)
        close (self->file);
    *self->path = '\0';
}

static bool s_leads_to (const char *name, const struct stat *held)
{
    struct stat named;
    if (stat (name, &named))
        return errno != ENOENT && errno != ENOTDIR;
    return named.st_dev == held->st_dev && named.st_ino == held->st_ino;
}

folder_place_t folder_pin_check (const folder_pin_t *self, char *fate)
{
    struct stat held;
    if (!self || !*self->path || fstat (self->file, &held) || s_leads_to (self->name, &held))
        return FOLDER_IN_PLACE;
    char now[PATH_MAX] = "";
    bool moved = readlink (self->path, now, sizeof now - 1) > 0 && s_leads_to (now, &held);
    if (fate && moved)
        snprintf (fate, LIMIT_SENTENCE_BYTES, "was moved to `%.300s`", now);
    else if (fate)
        snprintf (fate, LIMIT_SENTENCE_BYTES, "%s",
                  held.st_nlink > 0 ? "is hidden by a mount, or was unmounted" : "was deleted");
    return held.st_nlink > 0 ? FOLDER_ELSEWHERE : FOLDER_DELETED;
}

void folder_pin_replace (const char *path, const char *name, char *sentence)
{
    char rest[LIMIT_SENTENCE_BYTES];
    for (char *at = sentence; (at = strstr (at, path));) {
        snprintf (rest, sizeof rest, "%s", at + strlen (path));
        const char *word = isdigit ((unsigned char) *rest) ? path : name; /* another descriptor */
        char *end = sentence + LIMIT_SENTENCE_BYTES;
        snprintf (at, (size_t) (end - at), "%.512s", word);
        at += strlen (at);
        if (snprintf (at, (size_t) (end - at), "%s", rest) >= end - at)
            break;
    }
}

char *folder_pin_reveal (const folder_pin_t *self, char *sentence)
{
    if (self && *self->path)
        folder_pin_replace (self->path, self->name, sentence);
    return sentence;
}
