/*  line_editor.h - reads the lines of `cartwheel shell` at a terminal: history, completion, hints.
 *
 *  libedit does the editing. A build without it only shows the prompt.
 */
#ifndef CARTWHEEL_LINE_EDITOR_H
#define CARTWHEEL_LINE_EDITOR_H

typedef struct line_editor line_editor_t;

/*  The words that begin with `prefix`, then NULL; or NULL for none. The editor frees them all.
 *  `first`: the word is the first of its line. */
typedef char **(line_editor_complete_t) (const char *prefix, bool first);
/*  The arguments that may follow the line: constant ASCII, perhaps empty. */
typedef const char *(line_editor_hint_t) (const char *line);

line_editor_t *line_editor_new (line_editor_complete_t *complete, line_editor_hint_t *hint);
void line_editor_destroy (line_editor_t **self_p);

/*  The next line, which the caller frees: empty after Ctrl-C, NULL after Ctrl-D. */
char *line_editor_read (line_editor_t *self);

#endif
