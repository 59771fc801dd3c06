/*  redis.js - a key as the Redis gateway shows it: its database, its type, and its sums.
 *  tools/common/redis_layout.h and key_copy.h have the rules. Names are spelled as in bytes.js. */
import {fromName, hex, toName, toText} from './bytes.js';
import {make} from './dom.js';

/** @import {Entry, Field, Value} from './store.js' */
/** @typedef {'string' | 'hash' | 'set' | 'sorted set'} Type */

export const DATABASES = 16;

const ESCAPE = 0xff;
const FRACTION_DIGITS = 17;
/** @type {Record<string, Type | undefined>} */
const TAGS = {h: 'hash', s: 'set', z: 'sorted set'};

/* ---- names ---- */

/** @param {Bytes} name */
const isPlain = name => name.length > 0 && name[0] !== ESCAPE;

/** The stored name of a key or a prefix. @param {number} database @param {string} name */
export const inDatabase = (database, name) =>
    database || fromName(name)[0] === ESCAPE ? `\\xff\\x${hex(database)}${name}` : name;

/** The way back. `database` is null if the key is stored as it is named. @param {string} key */
export function placeOf (key)
{
    const bytes = fromName(key), rest = bytes.slice(2);
    const escaped = bytes[0] === ESCAPE && bytes[1] < DATABASES && rest.length > 0 &&
        (bytes[1] > 0 || !isPlain(rest));
    return escaped ? {database: bytes[1], name: toName(rest)} : {database: null, name: toName(bytes)};
}

/** The stored names that a key of database 0 would have in the other databases.
 *  @param {string} key */
export const namesakes = key => !isPlain(fromName(key)) ? []
    : Array.from({length: DATABASES - 1}, (_, index) => inDatabase(index + 1, key));

/** A key's name in a sentence. @param {string} key */
export function spell (key)
{
    const {database, name} = placeOf(key);
    return database === null ? name : `${name} in database ${database}`;
}

/** A key's name, and a badge with its database. @param {string} key */
export function label (key)
{
    const {database, name} = placeOf(key);
    const code = make('code', {}, name);
    return database === null ? [code]
        : [code, ' ', make('span', {class: 'badge'}, `database ${database}`)];
}

/** Without a type, no Redis command shows the field. @param {Bytes} field */
function fieldType (field)
{
    if (field[0] !== ESCAPE)
        return field.length ? 'hash' : 'string';
    const type = TAGS[String.fromCharCode(field[1])];
    return type === 'hash' && isPlain(field.subarray(2)) ? undefined : type;
}

/** A field's type, and its name in Redis. @param {string} field */
export function itemOf (field)
{
    const bytes = fromName(field), type = fieldType(bytes);
    return {type, name: type && bytes[0] === ESCAPE ? toName(bytes.subarray(2)) : field};
}

/** The field of a set's or sorted set's member. @param {Type} type @param {string} name */
export const memberField = (type, name) => `\\xff${type === 'set' ? 's' : 'z'}${name}`;

/* ---- types ---- */

/** @param {Field} field */
export const isBare = ({values, count}) =>
    count === null && values.every(value => value.bytes.length === 0);

/** @param {Value[]} values @returns {Value | undefined} */
export const newestOf = values => values.toSorted((a, b) => (b.written ?? 0) - (a.written ?? 0))[0];

/** All types that the key's fields have. Several are left by a native client, or by a race.
 *  @param {Entry} entry */
export function typesOf ({fields})
{
    const names = fields.map(field => fromName(field.name));
    const types = new Set(names.flatMap(name => fieldType(name) ?? []));
    // A native client spells a set's members as plain fields without values.
    if (types.has('set') && names.every((name, index) =>
        fieldType(name) !== 'hash' || isBare(fields[index]) && isPlain(name)))
        types.delete('hash');
    return [...types];
}

/** null: the key has none, or several. @param {Entry | null} entry */
export function typeOf (entry)
{
    const types = entry ? typesOf(entry) : [];
    return types.length === 1 ? types[0] : null;
}

/** @param {Type | null | undefined} type @returns {type is 'set' | 'sorted set'} */
export const hasMembers = type => type === 'set' || type === 'sorted set';

/* ---- sums ---- */

/** null: the text is no score. @param {string} text */
export function readScore (text)
{
    if (/^[+-]?inf(inity)?$/i.test(text))
        return text.startsWith('-') ? -Infinity : Infinity;
    const decimal = /^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i.test(text);
    return decimal && Number.isFinite(Number(text)) ? Number(text) : null;
}

/** The newest value plus the counter, in digits that the Redis gateway reads. A value that is no
 *  number counts as 0. @param {Field} field */
export function scoreOf ({values, count})
{
    const text = toText(newestOf(values)?.bytes ?? new Uint8Array()) ?? '';
    return String((readScore(text) ?? 0) + Number(count ?? 0)).replace('Infinity', 'inf');
}

/** The newest value plus the counter, exactly. null: one is missing, or the value is no number.
 *  @param {Field} field */
export function sumOf ({values, count})
{
    const text = toText(newestOf(values)?.bytes ?? new Uint8Array()) ?? '';
    const found = /^(-?(?:0|[1-9]\d{0,18}))(?:\.(\d{1,17}))?$/.exec(text);
    if (!found || count === null || text === '-0' ||
        BigInt.asIntN(64, BigInt(found[1])) !== BigInt(found[1]))
        return null;
    const sum = BigInt(found[1] + (found[2] ?? '').padEnd(FRACTION_DIGITS, '0')) +
        count * 10n ** BigInt(FRACTION_DIGITS);
    const digits = String(sum < 0n ? -sum : sum).padStart(FRACTION_DIGITS + 1, '0');
    const fraction = `.${digits.slice(-FRACTION_DIGITS)}`.replace(/\.?0*$/, '');
    return (sum < 0n ? '-' : '') + digits.slice(0, -FRACTION_DIGITS) + fraction;
}
