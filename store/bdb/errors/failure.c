/*  failure.c - see failure.h. */
#include "failure.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "diagnosis.h"
#include "store/store.h"

void failure_note (failure_t *self, const char *sentence)
{
    pthread_mutex_lock (&self->lock);
    size_t used = sentence ? strlen (self->db_message) : 0;
    snprintf (self->db_message + used, sizeof self->db_message - used, "%s%s", used ? "; " : "",
              sentence ? sentence : "");
    pthread_mutex_unlock (&self->lock);
}

int failure_set (failure_t *self, const char *doing, int error)
{
    pthread_mutex_lock (&self->lock);
    if (self->error[0] == '\0') {
        self->damaged =
            diagnosis_explain (self->error, self->folder, doing, error, self->db_message);
        folder_pin_reveal (self->pin, self->error);
    }
    if (error ==
        DIAGNOSIS_GONE) /* The close would write pages into the files that have the names. */
        io_error_note (ENOENT);
    pthread_mutex_unlock (&self->lock);
    self->failed = true;
    return STORE_FAILED;
}

bool failure_enter (failure_t *self)
{
    io_error_bind (&self->io_error); /* A failed store still aborts its batch, and closes. */
    if (self->failed)
        return false;
    int error = io_error_first ();
    if (error)
        failure_set (self, "writing", error);
    return !error;
}
