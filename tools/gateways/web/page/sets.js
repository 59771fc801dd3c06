/*  sets.js - the fields that are members of Redis's sets (tools/common/redis_layout.h). */
import {fromName, toName, toText} from './bytes.js';

/** @import {Field, Value} from './store.js' */

/** null: the field is no member of a set or sorted set. @param {Field} field */
export function memberOf ({name, values, count})
{
    const scored = name.startsWith('\\xffz');
    const bare = count === null && values.every(value => value.bytes.length === 0);
    return scored || name.startsWith('\\xffs') && bare
        ? {name: toName(fromName(name).slice(2)), scored} : null;
}

/** A value that is no number counts as 0. @param {Value} value */
function numberOf ({bytes})
{
    const text = toText(bytes) ?? '';
    if (/^[+-]?inf(inity)?$/i.test(text))
        return text.startsWith('-') ? -Infinity : Infinity;
    return !/\s/.test(text) && Number.isFinite(Number(text)) ? Number(text) : 0;
}

/** The newest value plus the counter, in digits that the Redis gateway reads.
 *  @param {Field} field */
export function scoreOf ({values, count})
{
    const [newest] = [...values].sort((a, b) => (b.written ?? 0) - (a.written ?? 0));
    return String((newest ? numberOf(newest) : 0) + Number(count ?? 0)).replace('Infinity', 'inf');
}
