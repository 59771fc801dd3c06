/*  settings_check.h - reads back the settings of Berkeley DB on which safety depends.
 *
 *  The library derives some settings from others, and a file DB_CONFIG in the folder overrides the
 *  program's. Neither gives an error. README.md lists what cannot be read back.
 *
 *  The functions return 0, or DIAGNOSIS_SETTING. They name the setting to the environment's
 *  function for errors.
 */
#ifndef CARTWHEEL_SETTINGS_CHECK_H
#define CARTWHEEL_SETTINGS_CHECK_H

#include <db.h>

/*  Checks what an environment with a log alone can show. A recovery with other folders or without
 *  its log would already do harm, so this comes before it. */
[[nodiscard]] int settings_check_log (DB_ENV *env);
/*  Checks an open environment, which must have exactly these flags of DB_ENV->open. */
[[nodiscard]] int settings_check_environment (DB_ENV *env, uint32_t open_flags);
[[nodiscard]] int settings_check_database (DB *db);

#endif
