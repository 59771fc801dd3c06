/*  store.js - reads and writes keys. Keys and fields go by their names as bytes.js spells them.
 *
 *  A change first reads its key again, and fails with Changed unless the key is as it was shown.
 *  That read is decided, and is the condition of the write, so no other write comes in between.
 */
import {encode, fromJson, fromName, toName, toText} from './bytes.js';
import {Refusal, refused, send} from './request.js';

/**
 * Times are ms since 1970 by the cluster's clock. An `ends` may be Infinity.
 * @typedef {{bytes: Bytes, written?: number, ends: number}} Value
 * @typedef {object} Field
 * @property {string} name empty for the key's own value
 * @property {Value[]} values
 * @property {bigint | null} count
 *
 * @typedef {object} Entry
 * @property {string} key
 * @property {string} tag
 * @property {Field[]} fields
 * @property {number} ends when the last of its data expires
 * @property {number} keyEnds the expiry time of the key itself, which no field can outlive
 * @property {string | null} revision null without a conditional write; empty if it cannot be read
 * @property {[number, number]} [ahead] min and max ms of the cluster's clock over the browser's
 * @property {boolean} [warned] The user has been told that the key changes.
 */

// A write is tried this often while other writes come between it and its read.
const TRIES = 5;
const DATE_MS = 1000; // The header Date has whole seconds.

export class Changed extends Error {
    /** @param {Entry} entry the key as it is now */
    constructor (entry)
    {
        super(entry.fields.length
            ? 'The key has changed since this page read it, so nothing was written.'
            : 'The key has been deleted or has expired since this page read it, so nothing was ' +
                'written.');
        this.entry = {...entry, warned: true};
    }
}

/** @param {Entry} entry @param {string} name */
export const fieldOf = (entry, name) => entry.fields.find(field => field.name === name);

/** @param {string} key @param {string} field */
const path = (key, field = '', resource = 'key') =>
    `/api/${resource}?key=${encode(key)}${field && '&field='}${encode(field)}`;

/**
 * A count may be too large for a number.
 * @param {string} name @param {unknown} value @param {{source: string}} [context]
 */
const revive = (name, value, context) =>
    name === 'count' ? BigInt(context?.source ?? Number(value)) : value;

/** @param {JsonKey} json @returns {Field[]} */
function fieldsOf (json)
{
    return [json, ...json.fields ?? []].map(({name = '', values, times, count = null}) => ({
        name: toName(fromJson(name)),
        values: values.map((value, index) => ({
            bytes: fromJson(value),
            written: times?.[index].written ?? 0,
            ends: times?.[index].ends ?? Infinity,
        })),
        count,
    })).filter(field => field.values.length || field.count !== null);
}

/**
 * The entry lacks its `keyEnds`, which takes another request.
 * @param {string} key @param {string} query @param {AbortSignal | null} signal
 * @returns {Promise<Entry>}
 */
async function get (key, query, signal)
{
    const began = Date.now();
    const reply = await send(`${path(key)}&fields=1&times=1${query}`, {signal}).catch(error =>
        error instanceof Refusal && error.code === 404 ? error : Promise.reject(error));
    const {headers} = reply;
    const stated = headers.get('Cartwheel-Revision');
    const revision = stated === '0' ? null
        : stated ?? (headers.has('Cartwheel-Has-Revision') ? '' : null);
    const entry = {key, tag: headers.get('ETag') ?? '', fields: [], ends: Infinity,
        keyEnds: Infinity, revision};
    if (reply instanceof Refusal)
        return entry;
    const date = Date.parse(headers.get('Date') ?? ''), ended = Date.now();
    /** @type {JsonKey} */
    const json = JSON.parse(await reply.text(), revive);
    return {...entry, fields: fieldsOf(json), ends: json.ends ?? Infinity,
        ahead: [date - ended, date + DATE_MS - began]};
}

/**
 * A key may have an expiry time although none of its data ends that late.
 * @param {Entry} entry @param {AbortSignal | null} signal @returns {Promise<Entry>}
 */
async function withLifetime (entry, signal)
{
    if (entry.ends === Infinity)
        return entry;
    /** @type {{ends: number | null}} */
    const {ends} = await (await send(`/api/lifetime?key=${encode(entry.key)}`, {signal})).json();
    return {...entry, keyEnds: ends ?? Infinity};
}

/**
 * Without a majority, a key with a revision can still be shown.
 * @param {string} key @param {AbortSignal | null} signal
 */
export async function read (key, signal = null)
{
    const plain = await get(key, '', signal);
    return withLifetime(plain.revision === null ? plain
        : await get(key, '&atomic=1', signal).catch(() => plain), signal);
}

/* ---- what has changed ---- */

/** An increment may be shown as a part of a number. @param {Value} value */
const isNumber = ({bytes}) => /^-?\d+(\.\d+)?$/.test(toText(bytes) ?? '');

/** @param {Entry} entry @param {string} field none: all */
const within = ({fields}, field) => fields.filter(({name}) => !field || name === field);

/** Whether a delete would now also remove increments that were not shown.
 *  @param {Entry} entry @param {string} field none: the whole key */
export const takesIncrements = (entry, field) => Boolean(entry.warned) &&
    within(entry, field).some(({count, values}) => count !== null || values.some(isNumber));

/** @param {Field[]} ones @param {Field[]} others
 *  @param {boolean} counted whether an increment makes a difference */
function areSame (ones, others, counted)
{
    /** @param {Value} one @param {Value} other */
    const isSameValue = (one, other) => one.written === other.written &&
        (one.bytes.length === other.bytes.length &&
            one.bytes.every((byte, at) => byte === other.bytes[at]) ||
            !counted && isNumber(one) && isNumber(other));
    /** @param {Field} one @param {Field} other */
    const isSameField = ({name, count, values}, other) => name === other.name &&
        (counted ? count === other.count : (count === null) === (other.count === null)) &&
        values.length === other.values.length &&
        values.every(value => other.values.some(one => isSameValue(value, one)));
    return ones.length === others.length && ones.every((one, at) => isSameField(one, others[at]));
}

/**
 * A busy key would never be as it was shown. So after one warning, a change passes over increments,
 * renewals and the other fields.
 * @param {Entry} shown @param {Entry} now @param {string} field none: the change is of all fields
 */
function isAsShown (shown, now, field)
{
    if (!shown.warned)
        return shown.ends === now.ends && areSame(shown.fields, now.fields, true);
    const renewed = shown.ends < now.ends && now.ends < Infinity;
    return (shown.ends === now.ends || renewed) && !shown.fields.length === !now.fields.length &&
        areSame(within(shown, field), within(now, field), false);
}

/* ---- changes ---- */

/** @param {string} command of the program cartwheel, which makes the same change */
const instead = command => `To make the change without that check, use "cartwheel ${command}".`;

/** Explains a decided request that has failed. @param {unknown} error @param {string} command */
const explain = (error, command) => !(error instanceof Refusal) ||
    !['unavailable', 'timeout'].includes(error.status) ? error
    : new Error("Nothing was written: without a majority of the key's owners, this page cannot " +
        `check that the key is unchanged. ${instead(command)}`);

/** Reads a key as a change does, without its `keyEnds`.
 *  @param {string} key @param {string} command @param {AbortSignal | null} signal */
export const readDecided = (key, command, signal) =>
    get(key, '&atomic=1', signal).catch(error => Promise.reject(explain(error, command)));

/**
 * @typedef {[string, RequestInit]} Call
 * @typedef {object} Change
 * @property {string} command
 * @property {(now: Entry) => boolean} isSafe whether it would undo nothing that was not shown
 * @property {Call} conditional
 * @property {(now: Entry) => Call} [plain] for a key that is too busy for a condition. It must
 *     remove no value that `now` lacks.
 * @property {boolean} [merges] The plain call is taken at once, and needs no majority.
 */

/** @param {Entry} entry @param {Change} how @param {AbortSignal | null} signal */
async function change (entry, {command, isSafe, conditional: [url, request], plain, merges}, signal)
{
    for (let tries = 0; ; tries++) {
        const now = await (merges ? get(entry.key, '', signal)
            : readDecided(entry.key, command, signal));
        signal?.throwIfAborted();
        if (!isSafe(now))
            throw new Changed(await withLifetime(now, signal));
        if (tries > TRIES)
            break;
        const [target, options] = plain && (merges || tries === TRIES) ? plain(now)
            : [`${url}&atomic=1`, {...request, headers: {...request.headers, 'If-Match': now.tag}}];
        try {
            await send(target, {...options, signal});
            return;
        } catch (error) {
            if (!refused(error, 412))
                throw merges ? error : explain(error, command);
        }
    }
    throw new Error('Nothing was written: the key changes faster than this page can check it. ' +
        instead(command));
}

/** @param {string} changes the items of a JSON array */
const patch = changes =>
    ({method: 'PATCH', body: `[${changes}]`, headers: {'Content-Type': 'application/json'}});

/** @param {string} field */
export const taken = field => new Error(`The ${field ? 'field' : 'key'} already has a value.`);

/**
 * Replaces the values and the count of that field which the entry has.
 * @param {Entry} entry @param {string} field @param {Bytes} body
 * @param {{ttl: number, keep: boolean, fresh: boolean}} how `ttl` is seconds, or 0 for ever. With
 *     `keep` the present end stays instead. With `fresh` it writes only where nothing is.
 * @param {AbortSignal} signal
 */
export async function write (entry, field, body, {ttl, keep, fresh}, signal)
{
    const url = path(entry.key, field) + (keep ? '&keep_ttl=1' : ttl ? `&ttl=${ttl}` : '');
    if (fresh && fieldOf(entry, field))
        throw taken(field);
    /** @param {Entry} one */
    const replaced = one => one.fields.filter(({name}) => name === field);
    return change(entry, {
        command: 'put',
        // The key's own value would hide a new field from Redis clients, so all fields count then.
        isSafe: now => isAsShown(entry, now, field) &&
            areSame(replaced(entry), replaced(now), true),
        conditional: [url, {method: 'PUT', body}],
    }, signal);
}

/**
 * A key with a revision may be a lock or a limit, so its expiry time is set on a condition too.
 * @param {Entry} entry @param {number} ttl seconds; 0: none @param {AbortSignal | null} signal
 */
export function expire (entry, ttl, signal)
{
    const url = `/api/ttl?key=${encode(entry.key)}`;
    return change(entry, {
        command: ttl ? 'expire' : 'persist',
        isSafe: now => isAsShown(entry, now, ''),
        conditional: [`${path(entry.key)}&${ttl ? `ttl=${ttl}` : 'persist=1'}`, patch('')],
        plain: () => ttl ? [`${url}&ttl=${ttl}`, {method: 'PUT'}] : [url, {method: 'DELETE'}],
        merges: entry.revision === null,
    }, signal);
}

/** ../checked_delete.h has the rule. @param {Field} field */
const lineOf = ({name, values}) =>
    `${[encode(name), ...values.map(value => value.written)].join(' ')}\n`;

/** @param {Entry} entry @param {string} field none: the whole key */
export const remove = (entry, field) => change(entry, {
    command: 'delete',
    isSafe: now => isAsShown(entry, now, field),
    conditional: [path(entry.key, field), {method: 'DELETE'}],
    plain: now => [path(entry.key, field, 'delete'),
        {method: 'POST', body: within(now, field).map(lineOf).join('')}],
}, null);

/**
 * An increment replaces nothing, but it would bring back what has been deleted.
 * @param {Entry} entry @param {string} field @param {string} amount @param {AbortSignal} signal
 */
export function add (entry, field, amount, signal)
{
    const name = field && `"field":{"base64":"${btoa(String.fromCharCode(...fromName(field)))}"},`;
    const {values = [], count = null} = fieldOf(entry, field) ?? {};
    return change(entry, {
        command: 'add',
        isSafe: now => !now.fields.length === !entry.fields.length &&
            !fieldOf(now, field) === !fieldOf(entry, field),
        conditional: [path(entry.key), patch(`{"op":"add",${name}"amount":${BigInt(amount)}}`)],
        plain: () => [`${path(entry.key, field)}&amount=${encode(amount)}`, {method: 'POST'}],
        // After a conditional increment, readers would get a counter as a part of its value.
        merges: entry.revision === null || values.length > 0 && count !== null,
    }, signal);
}

/** @param {string} prefix @param {string} after @param {number} limit */
export async function list (prefix, after, limit)
{
    const reply = await send(`/api/keys?prefix=${encode(prefix)}&after=${after}&limit=${limit}`);
    /** @type {{keys: JsonBytes[], next: string | null}} */
    const {keys, next} = await reply.json();
    return {keys: keys.map(key => toName(fromJson(key))), next};
}
