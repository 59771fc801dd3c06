/*  store.js - reads and writes keys. Keys and fields go by their names as bytes.js spells them. */
import {encode, fromJson, toName} from './bytes.js';
import {refused, send} from './request.js';

/**
 * @typedef {{bytes: Bytes, ends: number}} Value `ends` in ms since 1970, or Infinity
 * @typedef {{name: string, values: Value[], count: bigint | null}} Field no name: the key's own
 * @typedef {{key: string, tag: string, fields: Field[]}} Entry a key as it was read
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

/** @param {JsonKey} json @param {Expiry[]} expiries @returns {Field[]} */
function fieldsOf (json, expiries)
{
    /** Equal siblings are shown once, and live as long as the last. @type {Map<string, number>} */
    const ends = new Map();
    for (const {field, value, ttl} of expiries) {
        const id = JSON.stringify([field, value]);
        ends.set(id, Math.max(ends.get(id) ?? 0, Date.now() + 1000 * (ttl ?? Infinity)));
    }
    return [json, ...json.fields ?? []].map(({name = '', values, count = null}) => ({
        name: toName(fromJson(name)),
        values: values.map(value =>
            ({bytes: fromJson(value), ends: ends.get(JSON.stringify([name, value])) ?? Infinity})),
        count,
    })).filter(field => field.values.length || field.count !== null);
}

/** @param {string} key @param {boolean} typed with fields and expiry @returns {Promise<Entry>} */
async function get (key, typed)
{
    // The expiry comes first: a value that ends between the requests must not seem to stay.
    const expiries = typed ? await (await send(`/api/expiry?key=${encode(key)}`)).json() : [];
    const reply = await send(path(key) + (typed ? '&fields=1' : ''));
    const tag = reply.headers.get('ETag') ?? '';
    if (typed || reply.status === 300)
        return {key, tag, fields: fieldsOf(JSON.parse(await reply.text(), revive), expiries)};
    const values = [{bytes: new Uint8Array(await reply.arrayBuffer()), ends: Infinity}];
    return {key, tag, fields: [{name: '', values, count: null}]};
}

/** Nodes of 0.3.0 refuse the first form. @param {string} key @returns {Promise<Entry>} */
export const read = key => get(key, true)
    .catch(error => refused(error, 400) ? get(key, false) : Promise.reject(error))
    .catch(error => refused(error, 404) ? {key, tag: '', fields: []} : Promise.reject(error));

/**
 * Replaces the values that the tag stands for. Without a tag it writes only where nothing is.
 * @param {string} key @param {string} field @param {string} tag @param {Bytes} body
 * @param {number} ttl seconds; 0: the value stays
 */
export const write = (key, field, tag, body, ttl) =>
    send(path(key, field) + (ttl ? `&ttl=${ttl}` : ''),
        {method: 'PUT', body, headers: tag ? {'If-Match': tag} : {'If-None-Match': '*'}});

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
