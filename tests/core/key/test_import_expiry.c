/*  test_import_expiry.c - which expiry time a key has after an import. */
#include "import_case.h"

Test (import_expiry, if_only_one_side_shows_anything_its_time_holds)
{
    static const import_case_t rows[] = {
        {"", "=milk @2000", "", 0, "=milk@2000", 1, NULL},
        {"=milk @2000", "", "-", 0, "=milk@2000", 1, NULL},
        {"=milk", "", "@900", 0, "=milk", 1, NULL},
        {"", "=milk", "=eggs @900", MERGE, "=milk", 1, NULL},
        {"", "=milk @900", "=eggs", 0, "=eggs", 0, NULL},
        {"", "=milk @900", "=eggs @3000", 0, "=eggs@3000", 0, NULL},
        {"#5", "", "@900", 0, "#5", 1, NULL},
    };
    IMPORT_CASES (rows);
}

Test (import_expiry, an_expired_version_counts_as_deleted_unless_the_other_side_has_renewed_it)
{
    static const import_case_t rows[] = {
        {"=milk", "", "@900", MERGE | NEWER, "", 0, NULL},
        {"=milk", "@900", "", MERGE | DELETES, "", 0, NULL},
        {"=milk @900", "@2000", "", MERGE, "=milk@2000", 1, NULL},
        {"=milk @900", "", "@2000", MERGE, "=milk@2000", 0, NULL},
        {"=milk", "@900", "+eggs", MERGE, "=eggs", 0, NULL},
        {"=milk @500", "", "t600 +eggs", 0, "=eggs", 0, NULL},
    };
    IMPORT_CASES (rows);
}

Test (import_expiry, the_newer_time_holds_but_shortens_nothing_that_the_file_has_not_seen)
{
    static const import_case_t rows[] = {
        {"=milk @2000", "", "@3000", 0, "=milk@3000", 0, NULL},
        {"=milk @3000", "", "@2000", MERGE, "=milk@2000", 0, NULL},
        {"=milk @2000", "@3000", "", MERGE, "=milk@3000", 1, NULL},
        {"=milk @3000", "@2000", "", MERGE, "=milk@2000", 0, NULL},
        {"=milk @3000", "t400 @2000", "+eggs", MERGE, "=eggs@3000 =milk@3000", 0, NULL},
        {"=milk", "t400 @2000", "#1", MERGE, "=milk #1", 0, NULL},
    };
    IMPORT_CASES (rows);
}
