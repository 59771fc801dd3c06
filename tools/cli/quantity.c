/*  quantity.c - see quantity.h. */
#include "quantity.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

uint32_t quantity_ttl (const char *text)
{
    static const char units[] = "smhd";
    static const uint32_t seconds[] = {1, 60, 3600, 86400};
    if (!text || *text < '0' || *text > '9')
        return 0;
    char *end;
    unsigned long long number = strtoull (text, &end, 10);
    const char *unit = *end ? strchr (units, *end) : units;
    if (!unit || (*end && end[1]) || number > LIMIT_TTL_S / seconds[unit - units])
        return 0;
    return (uint32_t) number * seconds[unit - units];
}

const char *quantity_check_ttl (const options_t *options)
{
    const char *text = options_text (options, "--ttl");
    return text && !quantity_ttl (text) ? "--ttl must be " QUANTITY_TTL : NULL;
}

int quantity_amount (const char *text, int64_t *amount)
{
    char *end;
    errno = 0;
    long long number = strtoll (text, &end, 10);
    if (end == text || *end || errno || number > LIMIT_COUNT_MAX || number < -LIMIT_COUNT_MAX) {
        command_say ("AMOUNT must be a whole number from -2^53 to 2^53, not %s", text);
        return -1;
    }
    *amount = number;
    return 0;
}
