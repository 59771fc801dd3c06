/*  slow.c - an LD_PRELOAD library that adds CARTWHEEL_SLOW microseconds to each read of a node's
 *  data.db. The node can then be overloaded while the processors have spare time, even on a busy
 *  machine. If CARTWHEEL_SLOW_WHILE names a file, reads are slow only while that exists.
 *
 *  Reads of hints.db stay fast. A node with any hint makes six of them for each request, which
 *  would take most of its capacity here, and hardly any in a real store.
 *
 *  It sleeps in whole milliseconds, and subtracts any excess from the next sleep.
 */
#include <db.h>
#include <dlfcn.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

constexpr int64_t SLEEP_NS = 1'000'000;

typedef int (get_fn) (DBC *, DBT *, DBT *, u_int32_t);
typedef int (cursor_fn) (DB *, DB_TXN *, DBC **, u_int32_t);

/*  Those of Berkeley DB, which are the same for all databases. */
static get_fn *_Atomic s_real_get;
static cursor_fn *_Atomic s_real_cursor;
static thread_local long s_owed_ns;

static int s_get (DBC *self, DBT *key, DBT *value, u_int32_t flags)
{
    const char *more = getenv ("CARTWHEEL_SLOW"), *file = getenv ("CARTWHEEL_SLOW_WHILE");
    bool data = self->dbp->fname && strcmp (self->dbp->fname, "data.db") == 0;
    if (more && data && (!file || access (file, F_OK) == 0))
        s_owed_ns += strtol (more, NULL, 10) * 1000;
    if (s_owed_ns >= SLEEP_NS) {
        struct timespec from, to, pause = {.tv_nsec = SLEEP_NS};
        clock_gettime (CLOCK_MONOTONIC, &from);
        nanosleep (&pause, NULL);
        clock_gettime (CLOCK_MONOTONIC, &to);
        s_owed_ns -= (to.tv_sec - from.tv_sec) * 1000000000 + to.tv_nsec - from.tv_nsec;
    }
    return s_real_get (self, key, value, flags);
}

/*  The store reads with cursors. Berkeley DB reuses them, so one may have s_get already. */
static int s_cursor (DB *self, DB_TXN *txn, DBC **cursor, u_int32_t flags)
{
    int error = s_real_cursor (self, txn, cursor, flags);
    if (!error && (*cursor)->get != s_get) {
        s_real_get = (*cursor)->get;
        (*cursor)->get = s_get;
    }
    return error;
}

int db_create (DB **db, DB_ENV *env, u_int32_t flags)
{
    int (*real) (DB **, DB_ENV *, u_int32_t);
    *(void **) &real = dlsym (RTLD_NEXT, "db_create");
    int error = real (db, env, flags);
    if (!error) {
        s_real_cursor = (*db)->cursor;
        (*db)->cursor = s_cursor;
    }
    return error;
}
