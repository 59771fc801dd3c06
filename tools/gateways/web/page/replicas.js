/*  replicas.js - which nodes hold a key, and whether they agree. It shows no value. */
import {mayRead} from './access.js';
import {encode, respell} from './bytes.js';
import {$, input, make, onSubmit, say, tag} from './dom.js';
import {keyLink, linkedKey} from './entry.js';
import {clock, count, date, now, size} from './format.js';
import {label, namesakes} from './redis.js';
import {refused, send} from './request.js';
import {point} from './ring.js';

const EVERY_MS = 5000;

let turn = 0; // of the last lookup: a new one ends the one before
let typed = ''; // on a locked page; unlike a link, it may mean a key of any database

/** @param {string} key @returns {Promise<Inspection>} */
async function inspect (key)
{
    try {
        const signal = AbortSignal.timeout(EVERY_MS);
        return await (await send(`/api/inspect?key=${encode(key)}`, {signal})).json();
    } catch (error) {
        if (refused(error, 403)) // This path tells whether a password would help.
            await send('/api/access');
        throw error;
    }
}

/** @param {Inspection} found */
const isHeld = ({replicas}) => replicas.some(replica => replica.values);

/** @param {Inspection} found */
function verdict ({partition, replicas})
{
    const owners = replicas.filter(replica => replica.role === 'owner');
    const told = owners.filter(replica => replica.digest !== null);
    const hints = replicas.length - owners.length;
    const all = count(owners.length, 'owner');
    const some = told.length < owners.length ? `${told.length} of ${all} answer` : all;
    const what = told.every(one => !one.values && !one.tombstone)
        ? told.length < replicas.length ? 'none of them holds the key' : 'the key does not exist'
        : new Set(told.map(one => one.digest)).size > 1 ? 'they differ; a read repairs that'
            : told.length > 1 ? 'they agree' : 'it holds the key';
    return `Partition ${partition}: ${told.length ? `${some}, ${what}` : 'no owner answers'}.` +
        (hints ? ` ${count(hints, 'hint')} for an owner, not yet delivered.` : '');
}

/** A value may expire before its key does. @param {Replica} replica */
function lifetime ({values, ends = Infinity, key_ends: keyEnds = Infinity})
{
    if (values === 1 || ends >= keyEnds)
        return Math.min(ends, keyEnds) < Infinity ? `, until ${date(Math.min(ends, keyEnds))}` : '';
    return `, the first until ${date(ends)}` +
        (keyEnds < Infinity ? `, and none after ${date(keyEnds)}` : '');
}

/** @param {Replica} replica */
function holds (replica)
{
    const {digest, tombstone, values, fields, bytes} = replica;
    if (digest === null)
        return 'no answer';
    if (tombstone)
        return 'a tombstone: the key was deleted';
    const parts = fields ? `${count(fields, 'field')}, ` : '';
    return !values ? 'nothing'
        : `${parts}${count(values, 'value')}, ${size(bytes)}${lifetime(replica)}`;
}

/** @param {string} key @param {Inspection} found */
function show (key, found)
{
    say('key-note', verdict(found));
    $('key-caption').replaceChildren(make('a', {href: keyLink(key)}, ...label(key)),
        ` at ${clock(now())}`);
    $('key-rows').replaceChildren(...found.replicas.map(replica => make('tr', {},
        make('th', {scope: 'row'}, tag(replica.node)),
        make('td', {}, replica.role === 'owner' ? 'owner' : 'holds a hint'),
        make('td', {}, holds(replica)),
        make('td', {}, make('code', {}, replica.digest?.slice(0, 8) ?? '–')))));
    $('key-table').hidden = false;
}

/** Repeats a lookup while it can be seen. @param {string} key @param {number} mine */
async function follow (key, mine)
{
    await new Promise(resolve => setTimeout(resolve, EVERY_MS));
    if (mine !== turn)
        return;
    if (!document.hidden && mayRead() && !$('cluster-view').hidden)
        await inspect(key).then(found => mine === turn && show(key, found), error => {
            if (mine === turn) {
                $('key-table').hidden = true;
                say('key-note', error);
            }
        });
    follow(key, mine);
}

/** @param {string} name @param {string[]} others the keys to try if that one is not held */
async function lookUp (name, others)
{
    const mine = ++turn;
    $('key-table').hidden = true;
    $('key-others').replaceChildren();
    const own = {key: name, found: await inspect(name)};
    const tries = isHeld(own.found) ? []
        : await Promise.allSettled(others.map(async key => ({key, found: await inspect(key)})));
    const [{key, found} = own, ...more] = tries
        .flatMap(one => one.status === 'fulfilled' ? one.value : [])
        .filter(one => isHeld(one.found));
    if (mine !== turn)
        return;
    show(key, found);
    point(found.partition);
    $('key-others').append(...more.map(one => make('p', {}, 'There is also ',
        make('a', {href: keyLink(one.key, 'replicas')}, ...label(one.key)))));
    if (tries.some(one => one.status === 'rejected'))
        $('key-others').append('Not all Redis databases could be searched.');
    follow(key, mine);
}

/** Looks up the key in the page's address. */
export async function showReplicas ()
{
    const key = input('key').value = linkedKey();
    if (!mayRead()) {
        history.scrollRestoration = 'manual'; // The box for the password is at the top.
        scrollTo(0, 0);
        return;
    }
    await lookUp(key, typed === key ? namesakes(key) : []).catch(error => say('key-note', error));
    $('replicas').scrollIntoView();
}

onSubmit('key-form', 'key-note', async () => {
    const name = input('key').value;
    if (mayRead())
        return lookUp(name, namesakes(name));
    typed = respell(name);
    location.hash = keyLink(name, 'replicas');
    showReplicas();
});
