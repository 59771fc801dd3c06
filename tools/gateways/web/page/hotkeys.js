/*  hotkeys.js - the lists of the busiest and the largest keys. They need the right to read keys. */
import {mayRead} from './access.js';
import {$, make} from './dom.js';
import {keyLink} from './entry.js';
import {size, whole} from './format.js';
import {label} from './redis.js';
import {send} from './request.js';

const EVERY_MS = 3000;

let timer = 0;

/** @param {string} id @param {TopKey[]} keys @param {(key: TopKey) => string} figure */
function fill (id, keys, figure)
{
    const focused = $(id).querySelector(':focus')?.getAttribute('href');
    $(id).replaceChildren(...keys.map(one => make('li', {},
        make('a', {href: keyLink(one.key)}, ...label(one.key)), make('span', {}, figure(one)))));
    if (!keys.length)
        $(id).append(make('li', {class: 'note'}, 'None'));
    [...$(id).querySelectorAll('a')].find(link => link.getAttribute('href') === focused)
        ?.focus({preventScroll: true});
}

async function refresh ()
{
    try {
        /** @type {{busiest: TopKey[], largest: TopKey[], nodes: number}} */
        const ranking = await (await send('/api/hotkeys')).json();
        if (!ranking.nodes)
            throw new Error('no node answers.');
        fill('busiest', ranking.busiest, one => `${whole(one.rate)} requests/s`);
        fill('largest', ranking.largest, one => size(one.bytes));
    } catch (error) {
        const why = `Not known: ${error instanceof Error ? error.message : error}`;
        for (const id of ['busiest', 'largest'])
            $(id).replaceChildren(make('li', {class: 'note'}, why));
    }
}

/** It may be called again. */
export async function followHotKeys ()
{
    await refresh();
    clearTimeout(timer);
    if (mayRead())
        timer = setTimeout(followHotKeys, EVERY_MS);
}
