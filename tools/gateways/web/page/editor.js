/*  editor.js - the dialogs that write a value, merge siblings, add to a count, or expire a key.
 *
 *  A write replaces only the values that the page has shown. A newer one stays as a sibling,
 *  or fails the write if the key has a revision.
 */
import {fromHex, fromText, toHex, toText} from './bytes.js';
import {$, button, enable, find, input, onSubmit, say} from './dom.js';
import {hasMembers, inDatabase, itemOf, memberField, placeOf, readScore, spell, typeOf, typesOf}
    from './redis.js';
import {add, expire, read, write} from './store.js';
import {asJson, showValues} from './value.js';

/** @import {Entry, Field, Value} from './store.js' */

/** @type {Record<string, number>} */
const UNITS = {'': 1, s: 1, m: 60, h: 3600, d: 86400};
const KEEP_LEAST_MS = 5000; // a value that has expired before the write has no end to keep

const dialog = find('editor', HTMLDialogElement);
const expiry = find('expiry', HTMLDialogElement);
const area = find('edit-value', HTMLTextAreaElement);
const forms = find('edit-form', HTMLSelectElement);
let form = 'text'; // of the text in the area
/** The key as it was shown; null: a new one. @type {Entry | null} */
let shown = null;
/** The stored name of the field; null: a new one. @type {string | null} */
let edited = null;
/** Of a new key; null: its name is stored as it is typed. @type {number | null} */
let database = null;
/** The type of the key, if a member is edited. @type {'set' | 'sorted set' | null} */
let members = null;
let present = {ends: Infinity, text: ''}; // of the replaced values, and the time to live shown
/** @type {(key: string) => void} */
let saved = () => {};

/** A text area changes line ends, so a carriage return needs hex. @param {Bytes} bytes */
const editable = bytes => bytes.includes(13) ? null : toText(bytes);
const typed = () => form === 'hex' ? fromHex(area.value) : fromText(area.value);

/** @param {string} name */
function setForm (name)
{
    form = forms.value = name;
    enable('edit-as-value', name !== 'count');
    enable('edit-as-count', name === 'count');
}

/** @param {Bytes} bytes */
function load (bytes)
{
    const text = editable(bytes);
    area.value = text ?? toHex(bytes);
    setForm(text === null ? 'hex' : asJson(bytes) ? 'json' : 'text');
}

/** The seconds in an input; 0 if it is empty. @param {string} id */
function ttl (id)
{
    const text = input(id).value.trim();
    const found = /^([1-9]\d*) ?([smhd]?)$/.exec(text);
    if (text && !found)
        throw new Error('A time to live looks like 90s, 30m, 12h or 7d.');
    return found ? Number(found[1]) * UNITS[found[2]] : 0;
}

/** @param {Value[]} values */
function offer (values)
{
    const {siblings} = showValues(values);
    siblings.querySelectorAll('button').forEach((one, index) => one.replaceWith(
        button('Start from this', () => load(values[index].bytes), {class: 'link'})));
    return siblings;
}

/** Names the dialog's inputs, and hides those that a member lacks.
 *  @param {Entry | null} entry @param {Field | null} field */
function arrange (entry, field)
{
    const place = entry ? placeOf(entry.key) : {database, name: ''};
    const siblings = field?.values.length ?? 0;
    $('edit-title').textContent = siblings > 1 ? `Merge ${siblings} siblings` : field ? 'Edit'
        : members ? 'New member' : entry?.fields.length ? 'New field' : 'New key';
    $('edit-key-title').textContent =
        place.database === null ? 'Key' : `Key in database ${place.database}`;
    $('edit-field-title').textContent = members ? 'Member' : 'Field';
    $('edit-value-title').textContent = members ? 'Score' : 'Value';
    Object.assign(input('edit-key'), {value: place.name, disabled: entry !== null});
    Object.assign(input('edit-field'), {value: itemOf(field?.name ?? '').name,
        disabled: field !== null, placeholder: members ? '' : "none: the key's own value"});
    $('edit-of-form').hidden = $('edit-of-ttl').hidden = members !== null;
    area.rows = members ? 1 : 6;
    if (members === 'set')
        enable('edit-as-value', false);
}

/**
 * @param {Entry | null} entry null: a new key
 * @param {Field | null} field null: a new one
 * @param {(key: string) => unknown} then is called after the write
 * @param {number | null} within the database of a new key
 */
export function edit (entry, field, then, within = null)
{
    const values = field?.values ?? [];
    const counts = field !== null && field.count !== null;
    shown = entry;
    edited = field?.name ?? null;
    database = within;
    const type = field ? itemOf(field.name).type : typeOf(entry);
    members = hasMembers(type) && !(field && type === 'set') ? type : null;
    saved = then;
    $('edit-siblings').replaceChildren(values.length > 1 ? offer(values) : '');
    $('edit-count-warning').hidden = !counts;
    load(values[0]?.bytes ?? new Uint8Array());
    if (counts && !values.length)
        setForm('count');
    arrange(entry, field);
    // The new value lives as long as the longest of those that it replaces.
    const ends = Math.max(...values.map(value => value.ends));
    const left = Math.ceil((ends - Date.now()) / 1000);
    present = {ends, text: Number.isFinite(left) ? `${Math.max(left, 1)}s` : ''};
    input('edit-ttl').value = present.text;
    input('edit-amount').value = '1';
    say('edit-note', '');
    dialog.showModal();
    if (field)
        (form === 'count' ? input('edit-amount') : area).focus();
}

forms.addEventListener('change', () => {
    try {
        const text = forms.value === 'hex' ? toHex(typed()) : editable(typed());
        if (text === null && forms.value !== 'count')
            throw new Error('These bytes cannot be edited as text.');
        area.value = text ?? '';
        setForm(forms.value);
        say('edit-note', '');
    } catch (error) {
        forms.value = form;
        say('edit-note', error);
    }
});
$('edit-cancel').addEventListener('click', () => dialog.close());

/**
 * Redis clients see only the type that was written last. A native client may want both a value and
 * fields, so the user decides about a key that may be such a client's.
 * @param {Entry} entry @param {string} field
 */
function guardType (entry, field)
{
    const types = typesOf(entry), {type} = itemOf(field);
    if (!type || !types.length || types.includes(type))
        return;
    const harm = `Redis clients would see a ${type} in place of this ${types[0]}.`;
    if (types.some(hasMembers) || hasMembers(type) || placeOf(entry.key).database !== null ||
        !confirm(`${harm} Write it all the same?`))
        throw new Error(`${harm} Nothing was written.`);
}

onSubmit('edit', 'edit-note', async () => {
    const name = input('edit-key').value, item = input('edit-field').value;
    const key = shown?.key ?? (database === null ? name : inDatabase(database, name));
    const field = edited ?? (members ? memberField(members, item) : item), fresh = edited === null;
    const keep = present.text !== '' && input('edit-ttl').value === present.text &&
        present.ends > Date.now() + KEEP_LEAST_MS;
    if (form === 'json')
        JSON.parse(area.value); // its error says where the mistake is
    const entry = shown ?? await read(key);
    guardType(entry, field);
    if (itemOf(field).type === 'sorted set' && form !== 'count' && readScore(area.value) === null)
        throw new Error('A score is a number, such as 12.5 or -inf.');
    if (form === 'count')
        await add(entry, field, input('edit-amount').value);
    else
        await write(entry, field, typed(), {ttl: ttl('edit-ttl'), keep, fresh});
    dialog.close();
    saved(key);
});

/** @param {Entry} entry @param {(key: string) => unknown} then is called after the change */
export function editEnd (entry, then)
{
    input('expire-key').value = spell(entry.key);
    shown = entry;
    saved = then;
    say('expire-note', '');
    expiry.showModal();
}

$('expire-cancel').addEventListener('click', () => expiry.close());

onSubmit('expire', 'expire-note', async () => {
    const entry = shown;
    if (!entry)
        return;
    await expire(entry, ttl('expire-ttl'));
    expiry.close();
    saved(entry.key);
});
