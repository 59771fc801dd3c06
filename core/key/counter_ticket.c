/*  counter_ticket.c - see counter_ticket.h. */
#include "counter_ticket.h"

#include "core/hash.h"

constexpr uint64_t CHECKSUM_BYTES = 8;

bytes_t counter_ticket_seal (const ticket_t *self)
{
    uint8_t checksum[CHECKSUM_BYTES];
    buffer_t buffer;
    buffer_init (&buffer, LIMIT_TICKET_BYTES);
    /* A failure leaves only the checksum, which counter_ticket_open refuses. */
    (void) codec_encode (&ticket_schema, self, &buffer);
    bytes_write_number (checksum, hash_bytes (buffer_view (&buffer)), sizeof checksum);
    buffer_append (&buffer, checksum, sizeof checksum);
    return buffer_take (&buffer);
}

int counter_ticket_open (bytes_t bytes, uint64_t key_hash, ticket_t *self)
{
    if (bytes.size <= CHECKSUM_BYTES || bytes.size > LIMIT_TICKET_BYTES)
        return -1;
    bytes_t record = bytes_view (bytes.data, bytes.size - CHECKSUM_BYTES);
    if (bytes_read_number (bytes.data + record.size, CHECKSUM_BYTES) != hash_bytes (record) ||
        codec_decode (&ticket_schema, record, self, NULL) != 0)
        return -1;
    return self->key_hash == key_hash ? 0 : -1;
}
