/*  test_line_reader.c - line ends and encodings of a text file. */
#include "tests/tools/cases.h"
#include "tools/backup/text/line_reader.h"

/*  Notes each line after its number, without its end. */
static void s_read (bytes_t text, const char *encoding)
{
    FILE *file = cases_file (text);
    line_reader_t lines;
    const char *error = line_reader_open (&lines, file, encoding);
    bytes_t piece;
    for (uint64_t number = 0; !error && line_reader_next (&lines, &piece);
         number = lines.line_number) {
        if (lines.line_number != number)
            cases_note ("[%" PRIu64 "]", lines.line_number);
        cases_note ("%.*s", SHOWN (line_reader_trim (piece)));
    }
    cases_note ("%s", error ? "refused" : "");
    line_reader_close (&lines);
    fclose (file);
}

#define WITH_NULS(text) text, sizeof (text) - 1

Test (line_reader, gives_utf_8)
{
    static const struct {
        const char *text;
        size_t size;
        const char *encoding, *wanted;
    } cases[] = {
        {WITH_NULS (""), NULL, ""},
        {WITH_NULS ("a\nb\r\nc\rd"), NULL, "[1]a[2]b[3]c[4]d"},
        {WITH_NULS ("a\n\r\n\rb\n"), NULL, "[1]a[2][3][4]b"},
        {WITH_NULS ("\xef\xbb\xbfké"), NULL, "[1]ké"},
        {WITH_NULS ("\xff\xfek\0\xe9\0\n\0z\0"), NULL, "[1]ké[2]z"},
        {WITH_NULS ("\xfe\xff\0k\0\xe9"), NULL, "[1]ké"},
        {WITH_NULS ("k\0e\0y\0\n\0"), NULL, "[1]key"},
        {WITH_NULS ("\0k\0e\0y\0\n"), NULL, "[1]key"},
        {WITH_NULS ("\x80\xe9"), "windows-1252", "[1]€é"},
        {WITH_NULS ("\xef\xbb\xbfé"), "windows-1252", "[1]é"},
        {WITH_NULS ("\xe9\nz"), NULL, "[1]\xe9[2]z"},
        {WITH_NULS ("a"), "no-such-encoding", "refused"},
    };
    EACH_ROW (row, cases) {
        s_read (bytes_view (row->text, row->size), row->encoding);
        cases_expect (row->text, row->wanted);
    }
}

Test (line_reader, a_crlf_across_two_chunks_ends_one_line)
{
    static char text[LINE_READER_CHUNK_BYTES + 16];
    for (int blanks = LINE_READER_CHUNK_BYTES - 6; blanks < (int) sizeof text - 8; blanks++) {
        snprintf (text, sizeof text, "a%*s\r\nb", blanks, "");
        s_read (bytes_text (text), NULL);
        cases_expect ("a long line", "[1]a[2]b");
    }
}
