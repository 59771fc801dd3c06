/*  warnings.h - a list of sentences, for the lines of `status` that begin with "warning:". */
#ifndef CARTWHEEL_WARNINGS_H
#define CARTWHEEL_WARNINGS_H

#include <jansson.h>
#include <stdio.h>

/*  Initialise with {0}. */
typedef struct {
    char **items;
    size_t count;
} warnings_t;

/*  Escapes a sentence from the heap, and appends it unless the list has it. Frees the sentence. */
void warnings_add (warnings_t *self, char *sentence);

/*  Each of these two consumes the list. The first puts it into the document under that name, unless
 *  it is empty. The second prints a line for each sentence. */
void warnings_attach (warnings_t self, json_t *document, const char *name);
void warnings_print (warnings_t self, FILE *out);

#endif
