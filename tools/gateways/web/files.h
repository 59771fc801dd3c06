/*  files.h - the files of the page, which the build puts into the program (Makefile.inc). */
#ifndef CARTWHEEL_FILES_H
#define CARTWHEEL_FILES_H

#include <stddef.h>

typedef struct {
    const char *name; /* page.html */
    const unsigned char *data;
    size_t size;
} file_t;

extern const file_t files[];
extern const size_t files_count;

#endif
