/*  entry.js - the key that is open: its own value, its fields and their counts.
 *  The page's address names it, as #keys/KEY, so that a link to it can be shared. */
import {fromText} from './bytes.js';
import {$, button, make, say} from './dom.js';
import {edit, editEnd} from './editor.js';
import {count, date, until} from './format.js';
import {hasMembers, isBare, itemOf, label, placeOf, scoreOf, spell, sumOf, typeOf, typesOf}
    from './redis.js';
import {persist, read, remove} from './store.js';
import {showValues} from './value.js';

/** @import {Entry, Field} from './store.js' */

let turn = 0; // of the last read: an earlier one may be answered later

const invitation = $('entry-note').textContent;

/** @param {string} key */
export const keyLink = key => `#keys/${encodeURIComponent(key).replaceAll('%2F', '/')}`;

/** The key in the page's address; empty if there is none. */
export function linkedKey ()
{
    const text = location.hash.slice('#keys/'.length);
    try {
        return decodeURIComponent(text);
    } catch {
        return text; // typed by hand, with a % that stands for itself
    }
}

/** Opens a key by way of the address, so that the browser's Back works. @param {string} key */
export function goToKey (key)
{
    if (key === linkedKey())
        openKey(key);
    else
        location.hash = keyLink(key);
}

export function closeKey ()
{
    turn++;
    $('entry-title').textContent = 'No key is open';
    $('entry-actions').replaceChildren();
    $('entry-fields').replaceChildren();
    say('entry-note', invitation);
}

/** Shows a key after a write, and tells the list of keys. @param {string} key */
export function changed (key)
{
    $('entry').dispatchEvent(new Event('written'));
    goToKey(key);
}

/** @param {Entry} entry @param {string} field none: the whole key @param {string} title */
function deleteButton (entry, field, title = `field ${itemOf(field).name}`)
{
    const what = field ? `the ${title} of ${spell(entry.key)}`
        : `${spell(entry.key)} with all it holds`;
    return button(field ? 'Delete' : 'Delete key', () => {
        if (confirm(`Delete ${what}? This cannot be undone.`))
            remove(entry, field).then(() => changed(entry.key), error => say('entry-note', error));
    }, {class: 'operator bad'});
}

/** null: the field is no member of a set or sorted set. @param {Entry} entry @param {Field} field */
function memberOf (entry, field)
{
    const {type, name} = itemOf(field.name), scored = type === 'sorted set';
    const inSet = type === 'set' || type === 'hash' && typeOf(entry) === 'set';
    return scored || inSet && isBare(field) ? {name, scored} : null;
}

/**
 * A write replaces the counter too, so the editor starts from the sum.
 * @param {Field} field @param {string} sum @returns {Field}
 */
function fold ({name, values}, sum)
{
    const ends = values.length ? Math.max(...values.map(one => one.ends)) : Infinity;
    return {name, values: [{bytes: fromText(sum), ends}], count: null};
}

/** @param {Entry} entry @param {Field} field @param {{name: string, scored: boolean}} member */
function showMember (entry, field, {name, scored})
{
    const head = make('div', {class: 'bar'},
        make('h3', {}, name ? make('code', {}, name) : 'The empty member'));
    const element = make('article', {}, head);
    if (scored) {
        const score = scoreOf(field);
        element.append(make('p', {class: 'count'}, score, make('small', {class: 'note'}, ' score')));
        head.append(button('Edit', () => edit(entry, fold(field, score), changed),
            {class: 'operator'}));
    }
    head.append(deleteButton(entry, field.name, `member ${name}`));
    return element;
}

/** @param {Entry} entry @param {Field} field */
function showField (entry, field)
{
    const member = memberOf(entry, field);
    if (member)
        return showMember(entry, field, member);
    const {name, values} = field;
    const conflict = values.length > 1;
    const sum = sumOf(field);
    const title = name ? make('code', {}, itemOf(name).name) : values.length ? 'Value' : 'Count';
    const head = make('div', {class: 'bar'}, make('h3', {}, title, ' ',
        conflict ? make('span', {class: 'badge warn'}, `${values.length} siblings`) : ''));
    const element = make('article', {}, head);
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
        () => edit(entry, sum === null || conflict ? field : fold(field, sum), changed),
        {class: `operator ${conflict ? 'primary' : ''}`}),
    name && deleteButton(entry, name));
    return element;
}

/** @param {Entry} entry */
function endButtons (entry)
{
    const {key, ends} = entry;
    const keep = () => persist(entry).then(() => changed(key), error => say('entry-note', error));
    return [button('Expire', () => editEnd(entry, changed), {class: 'operator'}),
        ends < Infinity ? button('Persist', keep, {class: 'operator'}) : ''];
}

/** @param {Entry} entry */
function endNote ({ends})
{
    return ends < Infinity ? `The key expires in ${until(ends)}, on ${date(ends)}. ` : '';
}

/** @param {Entry} entry */
function revisionNote ({revision})
{
    return revision === null ? ''
        : revision ? `It has revision ${revision}, so a change needs it to be as shown here. `
            : 'It has a revision, and cannot be changed until a majority of its owners answers. ';
}

/** @param {Entry} entry */
function show (entry)
{
    const fields = entry.fields.filter(field => field.name);
    const type = typeOf(entry), word = hasMembers(type) ? 'member' : 'field';
    const found = entry.fields.length > 0;
    const conflict = entry.fields.some(field => field.values.length > 1 && !memberOf(entry, field));
    const grows = type !== 'string' || placeOf(entry.key).database === null;
    if (found)
        $('entry-title').append(' ', make('span', {class: 'type'},
            typesOf(entry).join(' and ') || 'no type of Redis'));
    say('entry-note', !found ? `This key has no value. ${revisionNote(entry)}`
        : (fields.length ? `${count(fields.length, word)}. ` : '') +
            endNote(entry) + revisionNote(entry) +
            (conflict ? 'Concurrent writes left siblings. Their differences are marked.' : ''));
    $('entry-actions').append(grows ? button(found ? `New ${word}` : 'Create',
        () => edit(entry, null, changed), {class: 'operator'}) : '',
    ...found ? endButtons(entry) : [], found ? deleteButton(entry, '') : '');
    $('entry-fields').replaceChildren(...entry.fields.map(field => showField(entry, field)));
}

/** @param {string} key */
export async function openKey (key)
{
    const mine = ++turn;
    const [name, ...badge] = label(key);
    $('entry-title').replaceChildren(make('code', {}, name), ...badge);
    $('entry-actions').replaceChildren(button('Reload', () => openKey(key)));
    $('entry-fields').replaceChildren();
    say('entry-note', 'Reading …');
    await read(key).then(entry => mine === turn && show(entry),
        error => mine === turn && say('entry-note', error));
    $('entry').scrollIntoView({block: 'nearest'});
}
