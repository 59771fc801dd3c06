/*  data_folder.h - creates and removes the folder for the nodes' data. */
#ifndef CARTWHEEL_DATA_FOLDER_H
#define CARTWHEEL_DATA_FOLDER_H

#include "tour.h"

typedef struct {
    char *path; /* owned */
    bool temporary;
} data_folder_t;

/*  Creates tour->data, which must be empty if it exists, or a temporary folder. On failure, prints
 *  the error and returns -1. Always call data_folder_clear afterwards. */
int data_folder_make (data_folder_t *self, const tour_t *tour);
/*  Removes the folder if it is temporary. */
void data_folder_clear (data_folder_t *self);

#endif
