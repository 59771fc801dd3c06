/*  login.c - see login.h. */
#include "login.h"

#include "core/user_table.h"

void login_hold (login_t **place, login_t *login)
{
    if (*place)
        (*place)->references--;
    if (login)
        login->references++;
    *place = login;
}

bool login_allows (const ping_reply_t *pong, bytes_t key)
{
    return user_prefixes_cover (&pong->prefixes, key);
}

cw_client_t *login_take_client (login_t *self)
{
    return self->idle_count > 0 ? self->idle[--self->idle_count]
                                : connect_user (self->options, &self->token);
}

void login_return_client (login_t *self, cw_client_t **client_p)
{
    if (self->idle_count == LOGIN_IDLE_COUNT) {
        cw_destroy (client_p);
        return;
    }
    self->idle[self->idle_count++] = *client_p;
    *client_p = NULL;
}
