/*  descriptors.h - protects a program that starts with standard input, output or error closed.
 *
 *  Otherwise a data file could get one of their numbers, and messages would be written into it
 *  (SQLite's "How to corrupt a database file").
 */
#ifndef CARTWHEEL_DESCRIPTORS_H
#define CARTWHEEL_DESCRIPTORS_H

/*  Opens /dev/null on each closed standard descriptor; call it first in `main`. Reads and writes on
 *  such a descriptor still fail, so no output is lost silently. */
void descriptors_fill (void);

#endif
