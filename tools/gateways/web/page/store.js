/*  store.js - reads and writes keys. Keys and fields go by their names as bytes.js spells them. */
import {encode, fromJson, toName} from './bytes.js';
import {refused, send} from './request.js';

/**
 * Times are ms since 1970. `ends` is by the browser's clock, or Infinity.
 * @typedef {{bytes: Bytes, written?: number, ends: number}} Value
 * @typedef {{name: string, values: Value[], count: bigint | null}} Field no name: the key's own
 * @typedef {{key: string, tag: string, fields: Field[], ends: number}} Entry
 */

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
    const reply = await send(path(key) + query);
    const tag = reply.headers.get('ETag') ?? '';
    if (!query && reply.status !== 300) {
        const values = [{bytes: new Uint8Array(await reply.arrayBuffer()), ends: Infinity}];
        return {key, tag, fields: [{name: '', values, count: null}], ends: Infinity};
    }
    const ahead = Date.now() - Date.parse(reply.headers.get('Date') ?? '') || 0;
    /** @type {JsonKey} */
    const json = JSON.parse(await reply.text(), revive);
    const ends = (json.ends ?? Infinity) + ahead;
    return {key, tag, fields: fieldsOf(json, ahead), ends};
}

/** @param {string} key */
export const read = key => get(key, '&fields=1&times=1')
    .catch(error => refused(error, 404) ? {key, tag: '', fields: [], ends: Infinity}
        : Promise.reject(error));

/**
 * Replaces the values that the tag stands for. Without a tag it writes only where nothing is.
 * @param {string} key @param {string} field @param {string} tag @param {Bytes} body
 * @param {{ttl: number, keep: boolean}} life seconds, or 0 for ever. With `keep` the present end
 *     stays instead.
 */
export function write (key, field, tag, body, {ttl, keep})
{
    /** @param {string} query */
    const put = query => send(path(key, field) + query,
        {method: 'PUT', body, headers: tag ? {'If-Match': tag} : {'If-None-Match': '*'}});
    return put(keep ? '&keep_ttl=1' : ttl ? `&ttl=${ttl}` : '');
}

/** @param {string} key @param {number} ttl seconds */
export const expire = (key, ttl) => send(`/api/ttl?key=${encode(key)}&ttl=${ttl}`, {method: 'PUT'});

/** @param {string} key */
export const persist = key => send(`/api/ttl?key=${encode(key)}`, {method: 'DELETE'});

/** @param {Entry} entry @param {string} field none: the whole key */
export const remove = ({key, tag}, field) =>
    send(path(key, field), {method: 'DELETE', headers: {'If-Match': tag}});

/** @param {string} key @param {string} field @param {string} amount */
export const add = (key, field, amount) =>
    send(`${path(key, field)}&amount=${encode(amount)}`, {method: 'POST'});

/** @param {string} prefix @param {string} after @param {number} limit */
export async function list (prefix, after, limit)
{
    const reply = await send(`/api/keys?prefix=${encode(prefix)}&after=${after}&limit=${limit}`);
    /** @type {{keys: JsonBytes[], next: string | null}} */
    const {keys, next} = await reply.json();
    return {keys: keys.map(key => toName(fromJson(key))), next};
}
