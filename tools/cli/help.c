/*  help.c - see help.h. */
#include "help.h"

#include <stdlib.h>
#include <string.h>

#include "tools/common/print.h"

#define HELP_COLUMNS 80
#define HELP_OPTION_COLUMNS 25

/*  Prints text and a newline, wrapped at blanks. The cursor is at `indent`. */
static void s_wrap (const char *text, int indent)
{
    for (int column = indent; *text;) {
        int size = (int) strcspn (text, " \n");
        bool wraps = column > indent && column + 1 + size > HELP_COLUMNS;
        if (wraps)
            column = printf ("\n%*s", indent, "") - 1;
        column += printf ("%s%.*s", column > indent ? " " : "", size, text);
        text += size;
        if (*text && *text++ == '\n')
            column = printf ("\n%*s", indent, "") - 1;
    }
    putchar ('\n');
}

static void s_print_options (const char *title, const option_t *row)
{
    printf ("\n%s:\n", title);
    for (; row->name; row++) {
        char *call = print_format ("  %s %s", row->name, row->value ? row->value : "");
        char *help = print_format (row->default_value ? "%s (default: %s)" : "%s", row->help,
                                   row->default_value);
        s_wrap (help, printf ("%-*s ", HELP_OPTION_COLUMNS - 1, call));
        free (help);
        free (call);
    }
}

void help_usage (FILE *file, const command_t *command)
{
    fprintf (file, "Usage: cartwheel [OPTION ...] %s%s%s\n", command->name,
             command->synopsis ? " " : "", command->synopsis ? command->synopsis : "");
}

void help_print (const command_t *command)
{
    if (command) {
        help_usage (stdout, command);
        printf ("\n%s.\n\n", command->summary);
        s_wrap (command->help, 0);
        if (command->options)
            s_print_options ("Options", command->options);
        printf ("\nExample:\n%s", command->example);
    } else {
        puts ("Usage: cartwheel [OPTION ...] COMMAND [ARGUMENT ...]\n\n"
              "Read and write keys in a Cartwheel cluster, and administer it.\n\nCommands:");
        for (const command_group_t *group = command_groups; group->title; group++) {
            printf ("\n%s\n", group->title);
            for (const command_t *const *each = group->commands; *each; each++)
                printf ("  %-10s %s\n", (*each)->name, (*each)->summary);
        }
    }
    s_print_options ("Options of all commands", options_common);
    if (!command)
        puts ("\nOptions may stand before or after the command; `--` ends them.\n"
              "See `cartwheel COMMAND --help` for a command's own options.\n\n"
              "Exit status: 0 success, 1 not found or condition not met, 2 usage error,\n"
              "3 refused or unavailable, 4 timed out, or the outcome of a write is unknown.\n\n"
              "Example:\n  cartwheel put cart 'milk, bread' && cartwheel get cart");
}

static void s_print_names (const option_t *row)
{
    for (; row && row->name; row++)
        puts (row->name);
}

/*  The last word is replaced by a marker. The marker's role in the parse tells what fits. */
void help_complete (int count, char *words[])
{
    char marker[] = "";
    bool dashed = words[count - 1][0] == '-';
    words[count - 1] = marker;
    options_t options;
    if (options_parse (&options, count, words) == 0) {
        const command_t *command = options.command;
        size_t given = options.given_count;
        if (given && options.given[given - 1].value == marker)
            puts (strcmp (options.given[given - 1].option->value, "FILE") ? "" : COMMAND_FILES);
        else if (dashed) {
            s_print_names (options_common);
            s_print_names (command ? command->options : NULL);
        } else if (options.word == marker)
            for (size_t i = 0; command_at (i); i++)
                puts (command_at (i)->name);
        else if (command && command->completions && (options.count == 1 || command->completes_all))
            puts (command->completions);
    }
    options_clear (&options);
}
