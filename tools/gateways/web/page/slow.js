/*  slow.js - the list of the slowest requests. It needs the right to read keys. */
import {$, make, say, tag} from './dom.js';
import {keyLink} from './entry.js';
import {date, latency, several} from './format.js';
import {label} from './redis.js';
import {send} from './request.js';

/**
 * @typedef {object} SlowRequest As in protocol.md. A pause of the node has no `op`.
 * @property {string} node
 * @property {number} time in ms since 1970
 * @property {number} took in µs
 * @property {string} message
 * @property {string} [op]
 * @property {string} [key]
 * @property {string} [status]
 *
 * @typedef {{requests: SlowRequest[], more: number, missing: string[], too_old: string[]}} SlowList
 */

const LOOK_MS = 500;
const EVERY_MS = 5000;

let shown = '';

/** @param {SlowRequest} request */
function row ({node, time, took, message, op, key, status})
{
    const name = key ? [' ', make('a', {href: keyLink(key)}, ...label(key))] : [];
    return make('tr', {},
        make('th', {scope: 'row', class: 'whole'}, op ?? 'pause', ...name,
            status && status !== 'ok' ? ` (${status})` : ''),
        make('td', {class: 'number', 'data-label': 'ms'}, latency(took)),
        make('td', {'data-label': 'Node'}, tag(node)),
        make('td', {class: 'whole'}, date(time)),
        make('td', {class: 'whole'}, message));
}

/** @param {SlowList} list */
function show ({requests, more, missing, too_old: tooOld})
{
    say('slow-note', [
        requests.length ? '' : 'No slow request is known.',
        more ? `The command cartwheel slow can list ${more} more.` : '',
        missing.length ? `There is no answer from ${several(missing)}.` : '',
        tooOld.length ? `The release on ${several(tooOld)} keeps no slow requests.` : '',
    ].filter(Boolean).join(' '));
    $('slow-table').hidden = !requests.length;
    const text = JSON.stringify(requests);
    if (text !== shown) // New rows would take the focus and the selection away.
        $('slow-rows').replaceChildren(...requests.map(row));
    shown = text;
}

/** Each request asks all members, so none is sent while the list is out of sight. */
async function follow ()
{
    const visible = !document.hidden && $('slow').checkVisibility();
    if (visible) {
        await send('/api/slow').then(reply => reply.json()).then(show, error => {
            $('slow-table').hidden = true;
            say('slow-note', error);
        });
    }
    setTimeout(follow, visible ? EVERY_MS : LOOK_MS);
}

follow();
