/*  text_file.h - normalises text files from editors. Notepad writes a byte-order mark or UTF-16,
 *  and some editors end lines with a carriage return alone.
 */
#ifndef CARTWHEEL_TEXT_FILE_H
#define CARTWHEEL_TEXT_FILE_H

#include "bytes.h"

/*  The file's text in UTF-8 without a mark, which the caller owns. Lines end with a newline,
 *  perhaps after carriage returns. Text in no Unicode encoding is not converted. */
bytes_t text_file_normalize (bytes_t file);

#endif
