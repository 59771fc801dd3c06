/*  text_file.h - reads and normalises text files. Notepad writes a byte-order mark or UTF-16,
 *  and some editors end lines with a carriage return alone.
 */
#ifndef CARTWHEEL_TEXT_FILE_H
#define CARTWHEEL_TEXT_FILE_H

#include "bytes.h"

/*  These read a descriptor or a file to its end. They return 0 or an errno, which is EFBIG beyond
 *  the maximum. The caller clears `content`. */
int text_file_drain (int descriptor, buffer_t *content);
int text_file_read (const char *path, size_t max_bytes, bytes_t *content);

/*  The file's text in UTF-8 without a mark, which the caller owns. Lines end with a newline,
 *  perhaps after carriage returns. Text in no Unicode encoding is not converted. */
bytes_t text_file_normalize (bytes_t file);

#endif
