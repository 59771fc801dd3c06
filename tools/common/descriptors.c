/*  descriptors.c - see descriptors.h. */
#include "descriptors.h"

#include <fcntl.h>
#include <unistd.h>

void descriptors_fill (void)
{
    for (int standard = STDIN_FILENO; standard <= STDERR_FILENO; standard++)
        if (fcntl (standard, F_GETFD) == -1 && /* open returns the lowest free number: this one */
            open ("/dev/null", standard == STDIN_FILENO ? O_WRONLY : O_RDONLY) == -1)
            open ("/", O_RDONLY); /* in a root without devices */
}
