/*  config_value.h - reads one value of a configuration by its row. */
#ifndef CARTWHEEL_CONFIG_VALUE_H
#define CARTWHEEL_CONFIG_VALUE_H

#include "config_table.h"

/*  Writes `value` into the field that the row names. `folder` is put before a relative path. It is
 *  "" or ends in /. If the row does not allow the value, the result is false, and `why`
 *  (LIMIT_SENTENCE_BYTES) has "what is wrong; what would be right". */
bool config_value_read (config_t *config, const config_table_row_t *row, const char *value,
                        const char *folder, char *why);

/*  Checks a path that config_value_read has taken as `value`. Returns false, with `why` as above,
 *  if its writer obviously meant something else, as with `~/data`. Such a path is accepted if there
 *  is something at it already. `quoted`: the value stood in quotes, so it has no comment. */
bool config_value_check_path (const config_t *config, const config_table_row_t *row,
                              const char *value, bool quoted, char *why);

#endif
