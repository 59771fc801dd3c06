/*  config_table.h - the names that a configuration may have, a row each. A new setting is a new
 *  row.
 *
 *  A row has the kind of its value, the bounds, the default in the words of the file, and the field
 *  of config_t. config_value.c reads a value by its row. config.c checks what concerns several
 *  rows. `python3 docs/site/man_pages.py` copies the rows into the manual and config/node.cfg.
 */
#ifndef CARTWHEEL_CONFIG_TABLE_H
#define CARTWHEEL_CONFIG_TABLE_H

#include "config.h"

typedef enum {
    VALUE_TEXT,      /* char [LIMIT_NAME_BYTES + 1] */
    VALUE_PATH,      /* char [LIMIT_PATH_BYTES + 1], made relative to the current folder */
    VALUE_LISTEN,    /* char [LIMIT_ENDPOINT_BYTES + 1], a numeric address */
    VALUE_ADVERTISE, /* char [LIMIT_ENDPOINT_BYTES + 1], a name or an address */
    VALUE_SEEDS,     /* char [LIMIT_SEEDS_COUNT][LIMIT_ENDPOINT_BYTES + 1] */
    VALUE_NUMBER,    /* an unsigned integer of 1 to 8 bytes */
    VALUE_SIZE,      /* as VALUE_NUMBER, in bytes; written with KB, MB, GB */
    VALUE_WEIGHT,    /* double; `min` and `max` are hundredths */
    VALUE_CHOICE     /* a bool or an enum: the number of the word in `choices` */
} value_kind_t;

typedef struct {
    const char *section;
    const char *name;
    value_kind_t kind;
    bool required;
    bool power_of_two;
    bool allows_auto;         /* a size may be `auto`, which is stored as 0 */
    const char *default_text; /* the default as in the file; "" also allows no value; NULL: none */
    const char *choices;      /* words with a space between them */
    const char *unit;         /* behind a number, or NULL */
    const char *example;      /* of an endpoint, and of a required value */
    const char *default_note; /* the default in words, if it depends on other settings; or NULL */
    const char *description;  /* for the manual; config/node.cfg has only its first line */
    uint64_t min;
    uint64_t max;
    size_t offset; /* in config_t */
    size_t size;
} config_table_row_t;

#define CONFIG_TABLE_ROWS_MAXIMUM 64u
#define CONFIG_TABLE_SECTIONS_MAXIMUM 16u

/*  Rows and sections are counted from 0, in the order of config/node.cfg. */
size_t config_table_rows (void);
const config_table_row_t *config_table_row (size_t row);
size_t config_table_sections (void);
const char *config_table_section (size_t section);

/*  The number of the row or section. If there is none, config_table_rows () or
 *  config_table_sections (). */
size_t config_table_find (const char *section, const char *name);
size_t config_table_find_section (const char *section);
/*  The row whose name is nearest to a misspelt `name` of `section`. If `section` is NULL, `name` is
 *  "section/name", of any section. If no row is near enough, the result is that of
 *  config_table_find. */
size_t config_table_guess (const char *section, const char *name);
size_t config_table_guess_section (const char *section);
/*  The number of typing errors between the written text and a word. SIZE_MAX if there are more than
 *  two, or more than one in three letters: it is then another word. */
size_t config_table_slip (const char *written, const char *word);

#endif
