/*  config_folder.h - reads a folder of NODE.cfg files, as tools/cluster uses them, and cross-checks
 *  them.
 *
 *  `cartwheeld --check` finds the errors of a single file. A conflict between two files would
 *  otherwise show only when the nodes meet.
 */
#ifndef CARTWHEEL_CONFIG_FOLDER_H
#define CARTWHEEL_CONFIG_FOLDER_H

#include "actors/runtime/config/config.h"

typedef struct {
    char **files; /* names without the folder, in natural order: node2 before node10 */
    config_t **configs;
    size_t count;
} config_folder_t;

/*  Reads up to `max` files. Returns 0, or prints the errors and returns -1. Always call
 *  config_folder_clear afterwards. */
int config_folder_load (config_folder_t *self, const char *path, size_t max);
void config_folder_clear (config_folder_t *self);

/*  The index of the node with that name, or `count`. */
size_t config_folder_find (const config_folder_t *self, const char *name, size_t size);

#endif
