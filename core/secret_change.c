/*  secret_change.c - see secret_change.h. */
#include "secret_change.h"

constexpr uint64_t HEAL_MS = 30'000;

bool secret_change_binds_new (key_stage_t stage)
{
    return stage >= KEYS_SWITCHED;
}

bool secret_change_tries_former (key_stage_t stage)
{
    return stage < KEYS_FINISHED;
}

void secret_change_resume (keyring_t *keyring, const user_row_list_t *stored)
{
    key_stage_t stage = user_rows_stage (stored, keyring->row_key);
    if (stage > keyring->stage)
        keyring->stage = (uint8_t) stage;
    /* If the lines are in the wrong order, the first one is a new secret, and must not end. */
    if (secret_change_binds_new (keyring->stage) &&
        !secret_change_has_ended (stored, keyring->former_name))
        bytes_clear (&keyring->former_name);
}

user_row_t secret_change_row (const keyring_t *keyring, key_stage_t stage)
{
    user_row_t row = {.kind = USER_STAGE, .serial = stage};
    if (secret_change_binds_new (stage))
        row.key = bytes_lend (keyring->former_name);
    return row;
}

bool secret_change_has_ended (const user_row_list_t *stored, bytes_t name)
{
    for (size_t i = 0; i < stored->count && name.size > 0; i++)
        if (stored->items[i].kind == USER_STAGE && bytes_equal (stored->items[i].key, name))
            return true;
    return false;
}

bool secret_change_step (size_t number, size_t members, bool force, key_step_t *step)
{
    const key_step_t passes[] = {
        {.action = force ? NULL : "check", .spare = true, .awaits = true},
        {.action = "switch", .spare = true, .awaits = true, .wait_ms = HEAL_MS},
        {.action = "close"}, /* It uses the usual port, which stays open for the reply. */
    };
    if (number >= members * (sizeof passes / sizeof *passes))
        return false;
    *step = passes[number / members];
    step->member = number % members;
    return true;
}

const member_status_t *secret_change_find_absent (const status_reply_t *status)
{
    for (size_t i = 0; i < status->members.count; i++)
        if (!status->members.items[i].reachable)
            return &status->members.items[i];
    return NULL;
}

bool secret_change_reaches_all (const status_reply_t *status)
{
    return status->members.count > 0 && secret_change_find_absent (status) == NULL;
}
