/*  users.js - the table of users. It needs the right to read keys, and an operator's rights. */
import {mayRead} from './access.js';
import {fromJson, toName} from './bytes.js';
import {$, make, say} from './dom.js';
import {ago, known} from './format.js';
import {send} from './request.js';

const EVERY_MS = 10000; // Each request makes a node ask all members.

/** @param {User} user */
function keysOf ({role, prefixes, database})
{
    const names = prefixes.map(prefix => `${toName(fromJson(prefix))}…`).join(', ');
    if (role === 'monitor')
        return 'none';
    const scoped = database || (known(database) && !names);
    return (names || 'all') + (scoped ? ` in database ${database}` : '');
}

/** @param {User} user */
function lastUse ({uses})
{
    return uses?.map(({used, former}) => (used ? ago(used) : 'not seen') +
        (former ? ' (old secret)' : '')).join(', ') ?? 'unknown';
}

/** @param {User} user */
const row = user => make('tr', {}, make('th', {scope: 'row'}, toName(fromJson(user.name))),
    make('td', {'data-label': 'Role'}, user.role),
    make('td', {'data-label': 'Tokens'}, String(user.tokens)),
    make('td', {class: 'whole', 'data-label': 'Keys'}, keysOf(user)),
    make('td', {class: 'whole', 'data-label': 'Last used'}, lastUse(user)));

let due = 0;

async function refresh ()
{
    /** @type {User[]} */
    let users = [];
    due = Infinity;
    try {
        ({users} = await (await send('/api/users')).json());
        say('users-note', users.length ? '' : 'There is none yet. cartwheel user add makes one.');
    } catch (error) {
        const why = error instanceof Error ? error.message : error;
        if (mayRead()) // Otherwise the note asks for the password.
            say('users-note', `The users cannot be listed: ${why}`);
    }
    $('user-rows').replaceChildren(...users.map(row));
    $('user-table').hidden = !users.length;
    due = mayRead() ? Date.now() + EVERY_MS : 0;
}

/** Only a cluster with a secret has users. @param {NodeStatus[]} nodes */
export function showUsers (nodes)
{
    $('users').hidden = !nodes.some(node => node.security === 'secret');
    if (!$('users').hidden && mayRead() && Date.now() >= due)
        refresh();
}
