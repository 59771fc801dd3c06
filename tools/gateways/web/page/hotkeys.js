/*  hotkeys.js - the lists of the busiest and the largest keys. They need the right to read keys. */
import {$, make} from './dom.js';
import {keyLink} from './entry.js';
import {size, whole} from './format.js';
import {label} from './redis.js';
import {send} from './request.js';

const EVERY_MS = 3000;

/** @param {string} id @param {TopKey[]} keys @param {(key: TopKey) => string} figure */
function fill (id, keys, figure)
{
    if ($(id).contains(document.activeElement)) // new rows would take the focus away
        return;
    $(id).replaceChildren(...keys.map(one => make('li', {},
        make('a', {href: keyLink(one.key)}, ...label(one.key)), make('span', {}, figure(one)))));
    if (!keys.length)
        $(id).append(make('li', {class: 'note'}, 'None'));
}

export async function followHotKeys ()
{
    /** @type {{busiest: TopKey[], largest: TopKey[]} | null} */
    const ranking = await send('/api/hotkeys').then(reply => reply.json()).catch(() => null);
    if (ranking) {
        fill('busiest', ranking.busiest, one => `${whole(one.rate)} requests/s`);
        fill('largest', ranking.largest, one => size(one.bytes));
    }
    setTimeout(followHotKeys, EVERY_MS);
}
