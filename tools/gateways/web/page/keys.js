/*  keys.js - the list of keys with a prefix, page by page. */
import {$, find, input, make, say} from './dom.js';
import {edit} from './editor.js';
import {changed, closeKey, goToKey, keyLink, linkedKey, openKey} from './entry.js';
import {count} from './format.js';
import {list} from './store.js';

const PAGE_KEYS = 50;

const back = find('keys-back', HTMLButtonElement);
const forth = find('keys-next', HTMLButtonElement);
let prefix = '';
let cursors = ['']; // where each page begins, up to the one that is shown
/** @type {string | null} */
let next = null;
let turn = 0; // of the last search: a new one ends the one before

function mark ()
{
    for (const one of $('key-list').querySelectorAll('a'))
        one.setAttribute('aria-current', String(one.textContent === linkedKey()));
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
        keys.push(...page.keys);
        keys.sort(new Intl.Collator('en', {numeric: true}).compare);
        $('key-list').replaceChildren(...keys.map(key =>
            make('li', {}, make('a', {href: keyLink(key)}, key))));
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

$('prefix-form').addEventListener('submit', event => {
    event.preventDefault();
    prefix = input('prefix').value;
    show(['']);
});
$('keys-open').addEventListener('click', () =>
    input('prefix').value ? goToKey(input('prefix').value) : input('prefix').focus());
$('keys-new').addEventListener('click', () => edit(null, null, changed));
$('entry').addEventListener('written', () => show(cursors));
back.addEventListener('click', () => show(cursors.slice(0, -1)));
forth.addEventListener('click', () => show([...cursors, next ?? '']));
