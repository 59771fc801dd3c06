/*  openapi.h - openapi.json, which the build puts into the program (Makefile.inc). */
#ifndef CARTWHEEL_OPENAPI_H
#define CARTWHEEL_OPENAPI_H

#include <stddef.h>

extern const unsigned char openapi[];
extern const size_t openapi_size;

#endif
