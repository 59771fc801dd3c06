/*  store.js - reads and writes keys. Keys and fields go by their names as bytes.js spells them.
 *
 *  A key with a revision may be a lock or a limit, and a plain write would pass its conditions. So
 *  such a key is read by a decided get, and each change has that read as its condition.
 */
import {encode, fromJson, fromName, toName} from './bytes.js';
import {Refusal, refused, send} from './request.js';

/**
 * Times are ms since 1970. `ends` is by the browser's clock, or Infinity.
 * @typedef {{bytes: Bytes, written?: number, ends: number}} Value
 * @typedef {{name: string, values: Value[], count: bigint | null}} Field no name: the key's own
 * `revision` is null if the key has had no conditional write, and empty if it cannot be read.
 * @typedef {{key: string, tag: string, fields: Field[], ends: number,
 *     revision: string | null}} Entry
 */

const CHANGED = 'The key has changed since this page read it, so nothing was written. Reload it.';

/** @param {string} key @param {string} field */
const path = (key, field = '') =>
    `/api/key?key=${encode(key)}${field && '&field='}${encode(field)}`;

/**
 * A count may be too large for a number.
 * @param {string} name @param {unknown} value @param {{source: string}} [context]
 */
const revive = (name, value, context) =>
    name === 'count' ? BigInt(context?.source ?? Number(value)) : value;

/** @param {JsonKey} json @param {number} ahead ms of the browser's clock @returns {Field[]} */
function fieldsOf (json, ahead)
{
    return [json, ...json.fields ?? []].map(({name = '', values, times, count = null}) => ({
        name: toName(fromJson(name)),
        values: values.map((value, index) => ({
            bytes: fromJson(value),
            written: times?.[index].written ?? 0,
            ends: (times?.[index].ends ?? Infinity) + ahead,
        })),
        count,
    })).filter(field => field.values.length || field.count !== null);
}

/** @param {string} key @param {string} query @returns {Promise<Entry>} */
async function get (key, query)
{
    const reply = await send(`${path(key)}&fields=1&times=1${query}`).catch(error =>
        error instanceof Refusal && error.code === 404 ? error : Promise.reject(error));
    const {headers} = reply;
    const revision = headers.get('Cartwheel-Revision') ??
        (headers.has('Cartwheel-Has-Revision') ? '' : null);
    const entry = {key, tag: headers.get('ETag') ?? '', fields: [], ends: Infinity, revision};
    if (reply instanceof Refusal)
        return entry;
    const ahead = Date.now() - Date.parse(headers.get('Date') ?? '') || 0;
    /** @type {JsonKey} */
    const json = JSON.parse(await reply.text(), revive);
    return {...entry, fields: fieldsOf(json, ahead), ends: (json.ends ?? Infinity) + ahead};
}

/** Without a majority, a key with a revision can still be shown. @param {string} key */
export async function read (key)
{
    const plain = await get(key, '');
    return plain.revision === null ? plain : get(key, '&atomic=1').catch(() => plain);
}

/**
 * Makes a change to an entry that was read: by `plain` if the key still has no revision, and else
 * by a conditional request.
 * @param {Entry} entry @param {() => Promise<Response>} plain
 * @param {string} url @param {RequestInit} request
 */
async function change ({key, tag, revision}, plain, url, request)
{
    if (revision === '')
        throw new Error('A conditional write is not possible now. Reload the key.');
    if (revision !== null)
        return send(`${url}&atomic=1`, {...request, headers: {...request.headers, 'If-Match': tag}})
            .catch(error => Promise.reject(refused(error, 412) ? new Error(CHANGED) : error));
    if ((await get(key, '')).revision !== null)
        throw new Error(CHANGED);
    return plain();
}

/** @param {string} changes the items of a JSON array */
const patch = changes =>
    ({method: 'PATCH', body: `[${changes}]`, headers: {'Content-Type': 'application/json'}});

/**
 * Replaces the values of that field which the entry has.
 * @param {Entry} entry @param {string} field @param {Bytes} body
 * @param {{ttl: number, keep: boolean, fresh: boolean}} how `ttl` is seconds, or 0 for ever. With
 *     `keep` the present end stays instead. With `fresh` it writes only where nothing is.
 */
export async function write (entry, field, body, {ttl, keep, fresh})
{
    const url = path(entry.key, field) + (keep ? '&keep_ttl=1' : ttl ? `&ttl=${ttl}` : '');
    if (fresh && entry.revision !== null && entry.fields.some(one => one.name === field))
        throw new Error(`The ${field ? 'field' : 'key'} already has a value.`);
    const request = {method: 'PUT', body};
    /** @type {HeadersInit} */
    const headers = fresh ? {'If-None-Match': '*'} : {'If-Match': entry.tag};
    return change(entry, () => send(url, {...request, headers}), url, request);
}

/** @param {Entry} entry @param {number} ttl seconds */
export const expire = (entry, ttl) => change(entry,
    () => send(`/api/ttl?key=${encode(entry.key)}&ttl=${ttl}`, {method: 'PUT'}),
    `${path(entry.key)}&ttl=${ttl}`, patch(''));

/** @param {Entry} entry */
export const persist = entry => change(entry,
    () => send(`/api/ttl?key=${encode(entry.key)}`, {method: 'DELETE'}),
    `${path(entry.key)}&persist=1`, patch(''));

/** @param {Entry} entry @param {string} field none: the whole key */
export const remove = (entry, field) => change(entry,
    () => send(path(entry.key, field), {method: 'DELETE', headers: {'If-Match': entry.tag}}),
    path(entry.key, field), {method: 'DELETE'});

/** @param {Entry} entry @param {string} field @param {string} amount */
export function add (entry, field, amount)
{
    const name = field && `"field":{"base64":"${btoa(String.fromCharCode(...fromName(field)))}"},`;
    return change(entry,
        () => send(`${path(entry.key, field)}&amount=${encode(amount)}`, {method: 'POST'}),
        path(entry.key), patch(`{"op":"add",${name}"amount":${BigInt(amount)}}`));
}

/** @param {string} prefix @param {string} after @param {number} limit */
export async function list (prefix, after, limit)
{
    const reply = await send(`/api/keys?prefix=${encode(prefix)}&after=${after}&limit=${limit}`);
    /** @type {{keys: JsonBytes[], next: string | null}} */
    const {keys, next} = await reply.json();
    return {keys: keys.map(key => toName(fromJson(key))), next};
}
