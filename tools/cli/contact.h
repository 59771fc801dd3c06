/*  contact.h - one request at a time to one node, for a loop that asks many nodes. */
#ifndef CARTWHEEL_CONTACT_H
#define CARTWHEEL_CONTACT_H

#include "client/answer.h"
#include "client/dispatch/dispatcher.h"
#include "connect.h"

/*  A contact points into itself, so it must not be moved. */
typedef struct {
    char *endpoint;                        /* after contact_ask_through, the member's name */
    cw_certificate_t key;                  /* the node's, with CURVE */
    cw_client_t *client;                   /* NULL if the endpoint is invalid */
    char cluster_id[LIMIT_NAME_BYTES + 1]; /* of contact_expect */
    dispatcher_t *dispatcher;
    struct pollfd *items; /* one for each link of the client */
    dispatch_t job;
    call_t call;
    bool busy;
    uint64_t asked_us, answered_us;
    cw_status_t status; /* of the last request; cw_error describes a failure */
    answer_t answer;
} contact_t;

/*  Calls connect_member. Returns false if the endpoint is invalid. Always call contact_close. */
bool contact_open (contact_t *self, const options_t *options, const char *endpoint,
                   const uint8_t *key);
void contact_close (contact_t *self);
/*  Makes further requests fail at a node that is not in this cluster (cluster_check.h). */
void contact_expect (contact_t *self, bytes_t cluster_id);

/*  Starts a request without waiting. The request's bytes must stay valid while `busy` is set. */
void contact_ask (contact_t *self, const char *op, const request_t *request, uint32_t timeout_ms);
/*  Asks the nodes of the command line for a member's `status`, `stats` or `slow`. The contact needs
 *  no contact_open: zero it before the first request. */
void contact_ask_through (contact_t *self, const options_t *options, const char *member,
                          const char *op, uint32_t timeout_ms);
struct pollfd contact_poll (const contact_t *self);
/*  Call this after each poll, and several times a second. Returns true when the request ends. */
bool contact_work (contact_t *self);

#endif
