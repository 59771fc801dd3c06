/*  key.h - keys as people and scripts see them: text as it is, in UTF-8, and each other byte as \xNN.
 *
 *  What is printed can be given back. A backslash stands for itself, unless it would be read as the beginning of such a byte: then it
 *  is \x5c.
 */
#ifndef CARTWHEEL_KEY_H
#define CARTWHEEL_KEY_H

#include "client/cartwheel.h"
#include "messages/codec.h"
#include "options.h"

/*  The key as a text that the caller frees, and the bytes of such a text, owned. */
char *key_print (bytes_t key);
bytes_t key_read (const char *text);

/*  The key that a user means, owned: the one that is printed like this, if it has a value; else the text as it was typed, since
 *  a program may have written such a key too. Only a text with a \xNN in it costs a request. */
bytes_t key_find (cw_client_t *client, const char *text);

/*  The reply to `keys`, a record that lends from it, and where the next page goes on, lent too; empty: nowhere. -1: it is none, and
 *  there is nothing to clear. */
int key_read_page (bytes_t reply, listed_t *page, bytes_t *next);

/*  How many partitions the cluster has, whose keys are to be asked for in turn; 0 in *partitions for a reply without the number. */
cw_status_t key_count_partitions (cw_client_t *client, uint32_t *partitions);

/*  What the keys have in common that key_begins finds for a text: the nodes can look for it. Owned. */
bytes_t key_read_prefix (const char *text);

/*  Whether the key is that of the text, or begins with it, in either reading. */
bool key_is (bytes_t key, const char *text);
bool key_begins (bytes_t key, const char *prefix);
/*  Whether an import takes the key: by --prefix, and by the keys after the file's name. */
bool key_is_selected (bytes_t key, const options_t *options);

#endif
