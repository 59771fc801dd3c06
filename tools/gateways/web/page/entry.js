/*  entry.js - the key that is open: its own value, its fields and their counts.
 *  The page's address names it, as #keys/KEY, so that a link to it can be shared. */
import {fromText, respell} from './bytes.js';
import {$, button, input, make, say} from './dom.js';
import {edit, editEnd} from './editor.js';
import {focusOn} from './focus.js';
import {clock, count, date, learnClock, now, whole} from './format.js';
import {countdown} from './lifetime.js';
import {hasMembers, isBare, itemOf, label, namesakes, placeOf, scoreOf, spell, sumOf, typeOf,
    typesOf} from './redis.js';
import {Changed, expire, fieldOf, read, remove, takesIncrements} from './store.js';
import {showValues} from './value.js';

/** @import {Entry, Field} from './store.js' */
/** @import {Type} from './redis.js' */

/** Returns a warning about a key that has just been changed, or nothing.
 *  @typedef {(after: Entry) => string} Check */

const PAGE_FIELDS = 100;

let turn = 0; // of the last read: an earlier one may be answered later
let most = PAGE_FIELDS; // of the open key's fields that are shown
/** The field that the user has last worked on. @type {string | null} */
let worked = null;

const invitation = $('entry-note').textContent;

/** @param {string} key @param {'keys' | 'replicas'} view */
export const keyLink = (key, view = 'keys') =>
    `#${view}/${encodeURIComponent(respell(key)).replaceAll('%2F', '/')}`;

/** The key in the page's address; empty if there is none. */
export function linkedKey ()
{
    const text = location.hash.split('/').slice(1).join('/');
    try {
        return respell(decodeURIComponent(text));
    } catch {
        return respell(text); // typed by hand, with a % that stands for itself
    }
}

/** Opens a key by way of the address, so that the browser's Back works.
 *  @param {string} key @param {Check} [check] */
export function goToKey (key, check)
{
    if (respell(key) === linkedKey())
        openKey(key, check);
    else
        location.hash = keyLink(key);
}

function dropFields ()
{
    $('entry-fields').replaceChildren();
    $('entry-paging').hidden = $('entry-more').hidden = true;
}

/**
 * Empties the section, and returns the new turn. The fields of the same key stay until they are
 * read again, so that the page does not scroll.
 * @param {string} key none: no key is open
 */
function clear (key)
{
    if ($('entry').dataset.key !== key) {
        input('entry-filter').value = '';
        most = PAGE_FIELDS;
        worked = null;
        dropFields();
    }
    $('entry').dataset.key = key;
    $('entry-title').replaceChildren(...key ? label(key) : ['No key is open']);
    $('entry-actions').replaceChildren(...key ? [
        make('a', {href: keyLink(key, 'replicas')}, 'Replicas'),
        button('Reload', () => openKey(key))] : []);
    $('entry-actions').inert = false;
    $('entry-fields').inert = true;
    say('entry-note', key ? 'Reading …' : invitation);
    say('entry-alert', '');
    return ++turn;
}

export const closeKey = () => clear('');

/** Shows a key after its dialog, and tells the list of keys about a write.
 *  @param {string} key @param {boolean} saved @param {Check} [check] */
export function changed (key, saved, check)
{
    if (saved)
        $('entry').dispatchEvent(new Event('written'));
    goToKey(key, saved ? check : undefined);
}

/** @param {boolean} on whether the key takes no further change */
function block (on)
{
    $('entry-actions').inert = $('entry-fields').inert = on;
}

/**
 * Waits for a change that has no dialog, and shows the key again if it is still open.
 * @param {Entry} entry @param {Promise<void>} change @param {Check} check
 */
async function conclude (entry, change, check)
{
    const mine = turn;
    /** @param {Entry | null} stored null: it is not known @param {string} warning */
    const report = (stored, warning) => {
        const open = mine === turn;
        if (open && stored)
            clear(entry.key);
        if (warning)
            say('entry-alert', $('entry').dataset.key === entry.key ? warning
                : `${spell(entry.key)}: ${warning}`);
        if (open && stored)
            show(stored);
        else if (open)
            block(false);
    };
    block(true);
    say('entry-alert', '');
    try {
        await change;
        $('entry').dispatchEvent(new Event('written'));
        const after = await read(entry.key);
        report(after, check(after));
    } catch (error) {
        if (error instanceof Changed)
            report(error.entry,
                error.message + (error.entry.fields.length ? ' Check it, then try again.' : ''));
        else
            report(null, error instanceof Error ? error.message : String(error));
    }
}

/** @param {Entry} entry @param {string} field none: the whole key @param {string} title */
function deleteButton (entry, field, title = `field "${itemOf(field).name}"`)
{
    const what = field ? `the ${title} of ${spell(entry.key)}`
        : `${spell(entry.key)} with all it holds`;
    const more = takesIncrements(entry, field) ? ' Later increments go too.' : '';
    /** @type {Check} */
    const check = after => (field ? fieldOf(after, field) : after.fields.length)
        ? 'The delete is done, but an application has written again since.' : '';
    return button(field ? 'Delete' : 'Delete key', () => {
        if (confirm(`Delete ${what}?${more} This cannot be undone.`))
            conclude(entry, remove(entry, field), check);
    }, {class: 'operator bad'});
}

/** null: the field is no member of a set or sorted set.
 *  @param {Type | null} keyType @param {Field} field */
function memberOf (keyType, field)
{
    const {type, name} = itemOf(field.name), scored = type === 'sorted set';
    const inSet = type === 'set' || type === 'hash' && keyType === 'set';
    return scored || inSet && isBare(field) ? {name, scored} : null;
}

/**
 * A write replaces the counter too, so the editor starts from the sum.
 * @param {Entry} entry @param {Field} field @param {string} sum @returns {Field}
 */
function fold ({keyEnds}, field, sum)
{
    const ends = field.values.length ? Math.max(...field.values.map(one => one.ends)) : keyEnds;
    return {...field, values: [{bytes: fromText(sum), ends}], count: null};
}

/** @param {Entry} entry @param {Field} field @param {{name: string, scored: boolean}} member */
function showMember (entry, field, {name, scored})
{
    const head = make('div', {class: 'bar'},
        make('h3', {}, name ? make('code', {}, name) : 'The empty member'));
    const element = make('article', {'data-field': field.name}, head);
    if (scored) {
        const score = scoreOf(field);
        element.append(make('p', {class: 'count'}, score, make('small', {class: 'note'}, ' score')));
        head.append(button('Edit', () => edit(entry, fold(entry, field, score), changed),
            {class: 'operator'}));
    }
    head.append(deleteButton(entry, field.name, `member "${name}"`));
    return element;
}

/** @param {Entry} entry @param {Type | null} type of the key @param {Field} field */
function showField (entry, type, field)
{
    const member = memberOf(type, field);
    if (member)
        return showMember(entry, field, member);
    const {name, values} = field;
    const conflict = values.length > 1;
    const sum = sumOf(field);
    const title = name ? make('code', {}, itemOf(name).name) : values.length ? 'Value' : 'Count';
    const head = make('div', {class: 'bar'}, make('h3', {}, title, ' ',
        conflict ? make('span', {class: 'badge warn'}, `${values.length} siblings`) : ''));
    const element = make('article', {'data-field': name}, head);
    if (sum !== null)
        element.append(make('p', {class: 'count'}, sum, make('small', {class: 'note'},
            ` the ${conflict ? 'newest ' : ''}value below, with ${field.count} counted`)));
    else if (field.count !== null)
        element.append(make('p', {class: 'count'}, field.count.toLocaleString('en'),
            name || values.length ? make('small', {class: 'note'}, ' counted') : ''));
    if (values.length) {
        const {forms, siblings} = showValues(values);
        head.append(forms);
        element.append(siblings);
    }
    head.append(button(conflict ? 'Merge' : values.length ? 'Edit' : 'Add',
        () => edit(entry, sum === null || conflict ? field : fold(entry, field, sum), changed),
        {class: `operator ${conflict ? 'primary' : ''}`}),
    name && deleteButton(entry, name));
    return element;
}

/**
 * A large key shows some pages of the fields that match the filter, and those with siblings first.
 * The field that the user has worked on stays, wherever it is now.
 * @param {Entry} entry @param {Type | null} type
 */
function showFields (entry, type)
{
    const large = entry.fields.length > PAGE_FIELDS, filter = input('entry-filter');
    const matches = !large ? entry.fields
        : entry.fields.filter(({name}) => !filter.value || itemOf(name).name.includes(filter.value))
            .sort((a, b) => Number(b.values.length > 1) - Number(a.values.length > 1));
    const shown = matches.filter(({name}, index) => index < most || name === worked);
    $('entry-fields').replaceChildren(...shown.map(field => showField(entry, type, field)));
    $('entry-fields').inert = false;
    $('entry-paging').hidden = !large;
    $('entry-more').hidden = matches.length === shown.length;
    say('entry-shown', `${shown.length} of ${whole(matches.length)} shown`);
    /** @param {number} number */
    const limit = number => {
        most = number;
        showFields(entry, type);
    };
    filter.oninput = () => limit(PAGE_FIELDS);
    $('entry-more').onclick = () => limit(most + PAGE_FIELDS);
}

const articles = () => [...$('entry-fields').querySelectorAll('article')];
const indexOfWorked = () => articles().findIndex(one => one.dataset.field === worked);

/** Shows the fields anew. If the focus was in the field that the user has worked on, it returns
 *  there, or else to the field in its place. @param {Entry} entry @param {Type | null} type */
function replaceFields (entry, type)
{
    const before = indexOfWorked();
    showFields(entry, type);
    const all = articles();
    const next = all[indexOfWorked()] ?? all[Math.min(before, all.length - 1)];
    if (next && document.activeElement?.contains($('entry'))) {
        focusOn(next);
        next.scrollIntoView({block: 'nearest'});
    }
}

/** @type {Check} */
const checkEnd = ({ends, keyEnds}) => ends >= keyEnds ? ''
    : 'The fields keep their own time to live, which ends sooner. Edit a field to change that.';

/** @param {Entry} entry */
const endButtons = entry => [
    button('Expire', () => editEnd(entry, (key, saved) => changed(key, saved, checkEnd)),
        {class: 'operator'}),
    entry.ends === Infinity ? '' : button('Persist',
        () => conclude(entry, expire(entry, 0, null), checkEnd), {class: 'operator'})];

/** @param {Entry} entry */
const endNote = ({ends}) =>
    ends < Infinity ? ['The key ', countdown(ends), `, on ${date(ends)}. `] : [];

/** @param {Entry} entry */
function revisionNote ({revision})
{
    return revision === null ? ''
        : revision ? `It has revision ${revision}. `
            : 'It has a revision, and cannot be changed until a majority of its owners answers. ';
}

/** @param {Entry} entry */
function show (entry)
{
    if (entry.ahead)
        learnClock(...entry.ahead);
    const fields = entry.fields.filter(field => field.name);
    const type = typeOf(entry), word = hasMembers(type) ? 'member' : 'field';
    const found = entry.fields.length > 0;
    const conflict = entry.fields.some(field => field.values.length > 1 && !memberOf(type, field));
    const grows = type !== 'string' || placeOf(entry.key).database === null;
    if (found)
        $('entry-title').append(' ', make('span', {class: 'type'},
            type ?? (typesOf(entry).join(' and ') || 'no type of Redis')));
    say('entry-note', !found ? 'This key has no value. '
        : fields.length ? `${count(fields.length, word)}. ` : '');
    $('entry-note').append(...endNote(entry), revisionNote(entry),
        conflict ? 'Concurrent writes left siblings. ' : '', `Read at ${clock(now())}.`);
    $('entry-actions').append(grows ? button(found ? `New ${word}` : 'Create',
        () => edit(entry, null, changed), {class: 'operator'}) : '',
    ...found ? endButtons(entry) : [], found ? deleteButton(entry, '') : '');
    replaceFields(entry, type);
}

/** Links to the keys of this name in other databases. @param {string} key @param {number} mine */
async function showNamesakes (key, mine)
{
    const reads = await Promise.allSettled(namesakes(key).map(one => read(one)));
    for (const one of reads)
        if (mine === turn && one.status === 'fulfilled' && one.value.fields.length)
            $('entry-fields').append(make('p', {}, 'Another database has ',
                make('a', {href: keyLink(one.value.key)}, ...label(one.value.key))));
}

/** @param {string} key @param {Check} [check] */
export async function openKey (key, check)
{
    const again = $('entry').dataset.key === key, mine = clear(key);
    await read(key).then(entry => {
        if (mine !== turn)
            return;
        show(entry);
        if (check)
            say('entry-alert', check(entry));
        if (!entry.fields.length)
            showNamesakes(key, mine);
    }, error => {
        if (mine !== turn)
            return;
        dropFields();
        say('entry-note', error);
    });
    if (!again)
        $('entry').scrollIntoView({block: 'nearest'});
}

$('entry').addEventListener('click', event => {
    const pressed = event.target instanceof Element ? event.target.closest('button') : null;
    if (!pressed)
        return;
    worked = pressed.closest('article')?.dataset.field ?? null;
    // The second half of a double click would meet the button that has taken the first one's place.
    if (event.detail > 1 && pressed.matches('.operator'))
        event.stopPropagation();
}, {capture: true});
