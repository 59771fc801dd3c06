/*  session_guard.h - keeps a connection from replacing a session that it has failed to read.
 *
 *  Some applications store a session at the end of each page, even if its read has failed. That
 *  write is empty, and would log the visitor out. So a failed read of a key of PATTERNS_GUARDED
 *  *guards* that key on its connection, until a read succeeds there or a minute has passed.
 *
 *  A read counts by the reply that its client gets. So if a command or an EXEC fails, the reads of
 *  all its keys have failed. A script that fails counts as a read, and one that succeeds if it has
 *  read. Such a read, or a GETSET, may also replace the key. A guard that it alone has started lets
 *  its retry pass. WATCH is no read, because its reply says nothing about the key.
 */
#ifndef CARTWHEEL_SESSION_GUARD_H
#define CARTWHEEL_SESSION_GUARD_H

#include "tools/gateways/redis/commands/verb.h"

constexpr uint64_t SESSION_GUARD_MS = 60'000;
#define SESSION_GUARD_KEYS_COUNT 1024u /* of a connection; a further key replaces the oldest */

typedef struct {
    struct guarded_key *keys; /* owned */
    size_t count;
} session_guard_t;

void session_guard_clear (session_guard_t *self);
/*  Notes the reads of a root job that ends, and still has its children. */
void session_guard_note (const struct job *root);
/*  Returns true if the job must not replace the key. */
bool session_guard_holds (const struct job *job, const bytes_t *key);
/*  Returns true if a root job would replace a guarded key. */
bool session_guard_forbids (const struct job *root);

#endif
