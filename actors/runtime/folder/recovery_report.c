/*  recovery_report.c - see recovery_report.h. */
#include "recovery_report.h"

#include "messages/request.h"
#include "actors/runtime/system/host.h"

/* Clients wait so long for the node, as they do at any start. */
constexpr uint64_t SILENT_US = 2'000'000;
constexpr uint64_t LINE_US = 5'000'000;
constexpr uint64_t LOOK_US = 20'000;
#define ANSWERS_COUNT 256u /* at one look */

static void s_refuse (recovery_report_t *self, const event_t *event, const char *text)
{
    char why[LIMIT_SENTENCE_BYTES];
    request_t request = {0};
    error_reply_t failure = {0};
    if (event->kind == EVENT_REQUEST)
        request_decode (event->frame, &request, why, sizeof why);
    GIVE (error_reply, &failure, status, bytes_text (status_name (STATUS_UNAVAILABLE)));
    if (request.id.size > 0)
        GIVE (error_reply, &failure, id, bytes_lend (request.id));
    GIVE (error_reply, &failure, message, bytes_text (text));
    bytes_t frame = codec_encode_or_empty (&error_reply_schema, &failure, SIZE_MAX);
    bytes_t instead = bytes_copy (frame.data, frame.size);
    client_socket_reply (self->socket, event->client, &frame, &instead);
    request_clear (&request);
}

static void s_answer (recovery_report_t *self, const char *text)
{
    char why[LIMIT_SENTENCE_BYTES]; /* the coordinator meets the same error, and reports it */
    if (!self->listened)
        self->socket = client_socket_new (self->listen, self->value_bytes, &self->drops, why);
    self->listened = true;
    for (unsigned i = 0; self->socket && i < ANSWERS_COUNT; i++) {
        event_t event = {0};
        client_socket_outcome_t outcome = client_socket_next (self->socket, &event);
        if (outcome == CLIENT_SOCKET_EMPTY)
            return;
        if (outcome == CLIENT_SOCKET_EVENT && event.client.size > 0)
            s_refuse (self, &event, text);
        bytes_clear (&event.frame);
    }
}

void recovery_report_step (const store_options_t *options, unsigned percent)
{
    recovery_report_t *self = options->argument;
    uint64_t now_us = host_now_us ();
    bool first = self->began_us == 0;
    if (!first && now_us - self->looked_us < LOOK_US)
        return;
    self->looked_us = now_us;
    self->began_us = first ? now_us : self->began_us;
    char text[LIMIT_SENTENCE_BYTES];
    snprintf (text, sizeof text,
              "this node is replaying its log after a crash, and serves afterwards: %u %% of %.1f "
              "MB are done",
              percent, (double) options->recovery_bytes / (1u << 20));
    if (first || now_us - self->logged_us >= LINE_US) {
        log_write (self->log, "main", LEVEL_NOTICE, text);
        self->logged_us = now_us;
    }
    if (now_us - self->began_us >= SILENT_US)
        s_answer (self, text);
}

void recovery_report_end (recovery_report_t *self)
{
    if (self->socket)
        s_answer (self, "this node has replayed its log, and serves in a moment");
    client_socket_destroy (&self->socket);
}
