/*  keys.js - the list of keys with a prefix, page by page. */
import {fromName} from './bytes.js';
import {$, find, input, make, say} from './dom.js';
import {edit} from './editor.js';
import {changed, closeKey, goToKey, keyLink, linkedKey, openKey} from './entry.js';
import {count} from './format.js';
import {DATABASES, inDatabase, label, namesakes, placeOf} from './redis.js';
import {list} from './store.js';

/**
 * One pass over the cluster's keys.
 * @typedef {object} Scan
 * @property {string} prefix as it is stored
 * @property {string} after where it goes on
 * @property {(key: string) => boolean} [takes] whether a key with that prefix is wanted
 */

const PAGE_KEYS = 50;
const SCAN_KEYS = 1000; // in one request of a scan that does not take all keys

const back = find('keys-back', HTMLButtonElement);
const forth = find('keys-next', HTMLButtonElement);
const databases = find('database', HTMLSelectElement);
let query = {prefix: '', database: ''};
/** The keys so far, in the order of their pages. @type {string[]} */
let found = [];
/** What is left to do; the first one is under way. @type {Scan[]} */
let scans = [];
let page = 0;
let turn = 0; // of the last search: a new one ends the one before

/** The stored name of what is typed. @param {string} name */
const stored = name => databases.value ? inDatabase(Number(databases.value), name) : name;

/** @returns {Scan[]} */
function planScans ()
{
    const {prefix, database} = query;
    if (database === '0') // Its keys are stored as they are named, among those of all databases.
        return [{prefix: inDatabase(0, prefix), after: '', takes: key => !placeOf(key).database}];
    if (database)
        return [{prefix: inDatabase(Number(database), prefix), after: ''}];
    const bytes = fromName(prefix);
    /** @param {string} key */
    const takes = key => Boolean(placeOf(key).database) &&
        fromName(key).subarray(2, 2 + bytes.length).join() === bytes.join();
    // Each scan reads all keys, so the other databases share one.
    return [{prefix, after: ''},
        ...namesakes(prefix).length ? [{prefix: '\\xff', after: '', takes}] : []];
}

function mark ()
{
    for (const one of $('key-list').querySelectorAll('a'))
        one.setAttribute('aria-current', String(one.dataset.key === linkedKey()));
}

function fill ()
{
    const keys = found.slice(page * PAGE_KEYS, (page + 1) * PAGE_KEYS)
        .sort(new Intl.Collator('en', {numeric: true}).compare);
    $('key-list').replaceChildren(...keys.map(key =>
        make('li', {}, make('a', {href: keyLink(key), 'data-key': key}, ...label(key)))));
    mark();
}

/** The server ends a reply after a second, so a rare prefix takes several. @param {number} mine */
async function search (mine)
{
    const wanted = (page + 1) * PAGE_KEYS + 1; // One more shows that there is a next page.
    while (scans.length && found.length < wanted) {
        const [scan] = scans;
        const {keys, next} = await list(scan.prefix, scan.after,
            scan.takes ? SCAN_KEYS : Math.min(SCAN_KEYS, wanted - found.length));
        if (mine !== turn)
            return;
        found.push(...keys.filter(scan.takes ?? Boolean));
        scans = [...next === null ? [] : [{...scan, after: next}], ...scans.slice(1)];
        if (keys.length)
            fill();
    }
    if (page && found.length <= page * PAGE_KEYS) { // The keys of this page have been deleted.
        show(page - 1);
        return;
    }
    forth.disabled = found.length < wanted;
    const number = page || !forth.disabled ? `Page ${page + 1}: ` : '';
    say('keys-note', number + count($('key-list').children.length, 'key'));
}

/** @param {number} index of the page */
function show (index)
{
    const mine = ++turn;
    page = index;
    back.disabled = !page;
    forth.disabled = true;
    fill();
    say('keys-note', 'Searching …');
    search(mine).catch(error => mine === turn && say('keys-note',
        found.length ? new Error(`The list is not complete: ${error.message}`) : error));
}

/** Searches from the beginning. @param {number} index of the page to show */
function refresh (index)
{
    found = [];
    scans = planScans();
    show(index);
}

/** Shows the key that the address names, and the first page unless one is shown. */
export function showKeys ()
{
    if (!turn)
        refresh(0);
    const key = linkedKey();
    if (key)
        openKey(key);
    else
        closeKey();
    mark();
}

/** @param {Event} event */
function restart (event)
{
    event.preventDefault();
    query = {prefix: input('prefix').value, database: databases.value};
    refresh(0);
}

for (let database = 0; database < DATABASES; database++)
    databases.append(make('option', {value: database}, `database ${database}`));
databases.addEventListener('change', restart);
$('prefix-form').addEventListener('submit', restart);
$('keys-open').addEventListener('click', () =>
    input('prefix').value ? goToKey(stored(input('prefix').value)) : input('prefix').focus());
$('keys-new').addEventListener('click', () =>
    edit(null, null, changed, databases.value ? Number(databases.value) : null));
$('entry').addEventListener('written', () => refresh(page));
back.addEventListener('click', () => show(page - 1));
forth.addEventListener('click', () => show(page + 1));
