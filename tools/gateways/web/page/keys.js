/*  keys.js - the list of keys with a prefix, page by page. */
import {$, find, input, make, say} from './dom.js';
import {edit} from './editor.js';
import {changed, closeKey, goToKey, keyLink, linkedKey, openKey} from './entry.js';
import {count} from './format.js';
import {DATABASES, inDatabase, label, placeOf} from './redis.js';
import {list} from './store.js';

const PAGE_KEYS = 50;

const back = find('keys-back', HTMLButtonElement);
const forth = find('keys-next', HTMLButtonElement);
const databases = find('database', HTMLSelectElement);
let prefix = '';
let cursors = ['']; // where each page begins, up to the one that is shown
/** @type {string | null} */
let next = null;
let turn = 0; // of the last search: a new one ends the one before

/** The stored name of what is typed. @param {string} name */
const stored = name => databases.value ? inDatabase(Number(databases.value), name) : name;

/** The prefix of database 0 is that of all. @param {string} key */
const isChosen = key => databases.value !== '0' || !placeOf(key).database;

function mark ()
{
    for (const one of $('key-list').querySelectorAll('a'))
        one.setAttribute('aria-current', String(one.dataset.key === linkedKey()));
}

/** The server ends a page after a second, so a rare prefix takes several. @param {number} mine */
async function search (mine)
{
    /** @type {string[]} */
    const keys = [];
    for (next = cursors[cursors.length - 1]; next !== null && keys.length < PAGE_KEYS;) {
        const page = await list(prefix, next, PAGE_KEYS - keys.length);
        if (mine !== turn)
            return;
        next = page.next;
        keys.push(...page.keys.filter(isChosen));
        keys.sort(new Intl.Collator('en', {numeric: true}).compare);
        $('key-list').replaceChildren(...keys.map(key =>
            make('li', {}, make('a', {href: keyLink(key), 'data-key': key}, ...label(key)))));
        mark();
    }
    forth.disabled = next === null;
    const page = next !== null || cursors.length > 1 ? `Page ${cursors.length}: ` : '';
    say('keys-note', page + count(keys.length, 'key'));
}

/** @param {string[]} starts */
function show (starts)
{
    const mine = ++turn;
    cursors = starts;
    back.disabled = cursors.length === 1;
    forth.disabled = true;
    $('key-list').replaceChildren();
    say('keys-note', 'Searching …');
    search(mine).catch(error => mine === turn && say('keys-note', error));
}

/** Shows the key that the address names, and the first page unless one is shown. */
export function showKeys ()
{
    if (!turn)
        show(['']);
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
    prefix = stored(input('prefix').value);
    show(['']);
}

for (let database = 0; database < DATABASES; database++)
    databases.append(make('option', {value: database}, `database ${database}`));
databases.addEventListener('change', restart);
$('prefix-form').addEventListener('submit', restart);
$('keys-open').addEventListener('click', () =>
    input('prefix').value ? goToKey(stored(input('prefix').value)) : input('prefix').focus());
$('keys-new').addEventListener('click', () =>
    edit(null, null, changed, databases.value ? Number(databases.value) : null));
$('entry').addEventListener('written', () => show(cursors));
back.addEventListener('click', () => show(cursors.slice(0, -1)));
forth.addEventListener('click', () => show([...cursors, next ?? '']));
