/*  ycsb_store.h - one blocking interface to each store of ycsb_load.c.
 *
 *  A record has one field, which is the key's value, or ten. Each client has a thread and a `line`
 *  of its own. A write returns when it is on two disks.
 */
#ifndef CARTWHEEL_BENCH_YCSB_STORE_H
#define CARTWHEEL_BENCH_YCSB_STORE_H

#include "messages/bytes.h"

#define YCSB_FIELDS_MAX 10u

typedef enum {
    YCSB_INSERT, /* writes all fields of a new record */
    YCSB_UPDATE, /* writes one field */
    YCSB_REWRITE /* likewise, after the line's last read, which was of this record */
} ycsb_write_t;

typedef struct {
    const char *key;
    size_t fields; /* that the record has */
    /* A read fills these, and lends them until the line's next call. A write leaves a field alone
     * if its value is empty. */
    bytes_t values[YCSB_FIELDS_MAX];
} ycsb_record_t;

/*  `read` and `write` return NULL, or why they have failed. */
typedef struct {
    const char *name;
    /*  Call it from one thread. It ends the benchmark if it cannot connect. */
    void *(*open) (const char *endpoints);
    const char *(*read) (void *line, ycsb_record_t *record);
    const char *(*write) (void *line, ycsb_write_t kind, const ycsb_record_t *record);
    void (*close) (void *line);
} ycsb_store_t;

extern const ycsb_store_t ycsb_cartwheel, ycsb_cartwheel_apart, ycsb_etcd, ycsb_mongodb,
    ycsb_valkey;

static const char ycsb_names[YCSB_FIELDS_MAX][7] = {"field0", "field1", "field2", "field3",
                                                    "field4", "field5", "field6", "field7",
                                                    "field8", "field9"};

/*  Gives the record a field that a read has found. Ignores an unknown name. */
static inline void ycsb_record_take (ycsb_record_t *self, bytes_t name, bytes_t value)
{
    size_t field = name.size == 6 ? (size_t) name.data[5] - '0' : SIZE_MAX;
    if (field < self->fields && bytes_equal (name, bytes_text (ycsb_names[field])))
        self->values[field] = value;
}

#endif
