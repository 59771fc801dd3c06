/*  config_errors.h - the errors of a configuration: added in any order, printed by line. */
#ifndef CARTWHEEL_CONFIG_ERRORS_H
#define CARTWHEEL_CONFIG_ERRORS_H

#include "messages/bytes.h"
#include "messages/limits.h"

/*  Where an error is: a line of the file. If `override` is not NULL, it is that --set, and `line`
 *  is its number among them. */
typedef struct {
    unsigned line;
    const char *override;
    const char *origin; /* of an override that is no --set, such as a variable; or NULL */
} config_place_t;

typedef struct {
    config_place_t place;
    size_t order; /* in which the errors were added */
    char *text;
} config_error_t;

typedef struct {
    config_error_t *items;
    size_t count;
    size_t lost; /* beyond LIMIT_MISTAKES_COUNT */
} config_errors_t;

void config_errors_init (config_errors_t *self);
void config_errors_clear (config_errors_t *self);

/*  `sentence` is "what is wrong; what would be right". `subject` is the name or value that it is
 *  about. If it is very long, it is cut. */
void config_errors_add (config_errors_t *self, config_place_t place, const char *subject,
                        const char *sentence);
void config_errors_print (config_errors_t *self, const char *file, buffer_t *buffer);

/*  Makes a text of the user printable, and returns `out`, which has CONFIG_ERRORS_QUOTE_BYTES.
 *  Control bytes, and bytes that are not UTF-8, become \xNN. The text is cut after some 60
 *  bytes, and a secret or token in it is hidden. */
constexpr uint64_t CONFIG_ERRORS_QUOTE_BYTES = 80;
char *config_errors_quote (const char *text, char *out);

/*  The length in bytes of the UTF-8 character that begins a text; 0 if none does. */
size_t config_errors_character (const char *text);

#endif
