/*  data_folder.h - creates, measures and removes the folder for the nodes' data. */
#ifndef CARTWHEEL_DATA_FOLDER_H
#define CARTWHEEL_DATA_FOLDER_H

#include "tour.h"

typedef struct {
    char *path; /* owned */
    bool temporary;
} folder_t;

/*  Creates tour->data, which must be empty if it exists, or a temporary folder. On failure, prints
 *  the error and returns -1. Always call folder_clear afterwards. */
int folder_make (folder_t *self, const tour_t *tour);
/*  Bytes that its files take on the disk. */
uint64_t folder_disk (const folder_t *self);
/*  Removes it if it is temporary. */
void folder_clear (folder_t *self);

#endif
