/*  prefixes.js - the table of the prefixes that fill the disk. It needs the right to read keys.
 *  A sample reads thousands of keys, so it is taken only on request. */
import {encode} from './bytes.js';
import {$, button, make, say} from './dom.js';
import {clock, count, now, size, whole} from './format.js';
import {inDatabase, label} from './redis.js';
import {send} from './request.js';

let turn = 0; // of the last sample: an earlier one may be answered later

/** @param {Node | string} title @param {Usage} usage @param {Usage} total */
function row (title, {keys, bytes, lasting_bytes: lasting}, total)
{
    const percent = whole(100 * bytes / (total.bytes || 1));
    return make('tr', {}, make('th', {scope: 'row'}, title),
        make('td', {class: 'number', 'data-label': 'Keys'}, whole(keys)),
        make('td', {class: 'number', 'data-label': 'Size'}, size(bytes)),
        make('td', {class: 'share wide'},
            make('progress', {value: bytes, max: total.bytes || 1}), ` ${percent} %`),
        make('td', {class: 'number whole', 'data-label': 'Never expires'}, size(lasting)));
}

/** @param {PrefixUsage} usage */
function deeper ({prefix, database})
{
    const stored = inDatabase(database, prefix);
    return button(make('span', {}, ...label(stored)), () => sample(stored),
        {class: 'link', title: 'Group these keys by what follows'});
}

/** @param {string} prefix @param {Prefixes} result */
function show (prefix, {sampled, share, prefixes, others, total})
{
    say('prefixes-note', `This is an estimate from ${count(sampled, 'key')}, which is ` +
        `${Number((100 * share).toPrecision(3))} % of all. Sizes are of one replica, ` +
        `uncompressed, at ${clock(now())}.`);
    $('prefix-rows').replaceChildren(...prefixes.map(one => row(deeper(one), one, total)),
        others.keys ? row('Others', others, total) : '',
        row(make('span', {}, 'All', ...prefix ? [' with ', ...label(prefix)] : []), total, total));
    $('prefix-table').hidden = false;
}

/** @param {string} prefix of the stored keys */
async function sample (prefix)
{
    const mine = ++turn;
    $('prefix-table').hidden = true;
    say('prefixes-note', 'Reading a sample of the keys …');
    await send(`/api/prefixes?prefix=${encode(prefix)}`).then(reply => reply.json()).then(
        result => mine === turn && show(prefix, result),
        error => mine === turn && say('prefixes-note', error));
}

$('prefixes-start').addEventListener('click', () => sample(''));
