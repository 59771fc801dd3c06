/*  editor.js - the dialogs that write a value, merge siblings, add to a count, or expire a key.
 *
 *  If the key has changed meanwhile, the dialog keeps the draft, shows what is stored, and asks.
 */
import {fromHex, fromText, respell, toHex, toText} from './bytes.js';
import {$, button, enable, find, input, onSubmit, say} from './dom.js';
import {until} from './format.js';
import {chosenTtl, offerTtl, readTtl, resetTtl} from './lifetime.js';
import {hasMembers, inDatabase, itemOf, memberField, placeOf, readScore, spell, typeOf, typesOf}
    from './redis.js';
import {add, Changed, expire, fieldOf, readDecided, taken, write} from './store.js';
import {asJson, showValues} from './value.js';

/** @import {Entry, Field, Value} from './store.js' */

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
let opening = new AbortController(); // of the open dialog, whose Cancel aborts it
let tried = false; // whether the open dialog has sent anything
/** @type {(key: string, saved: boolean) => void} */
let done = () => {};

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

/** @param {Value[]} values */
function offer (values)
{
    const {siblings} = showValues(values);
    siblings.querySelectorAll('figcaption button').forEach((one, index) => one.replaceWith(
        button('Start from this', () => load(values[index].bytes), {class: 'link'})));
    return siblings;
}

/**
 * Shows the lifetime and the count that a save replaces. The new value lives as long as the longest
 * of the old ones, and a counter lives as long as its key.
 * @param {Entry | null} entry @param {Field | null | undefined} field
 */
function showReplaced (entry, field)
{
    const keyEnds = entry?.keyEnds ?? Infinity, ends = field?.values.map(value => value.ends);
    // A put of the own value ends the lifetime of a key without fields.
    const outlasts = edited !== '' || entry?.fields.some(one => one.name);
    offerTtl(!ends ? null : ends.length ? Math.max(...ends) : keyEnds,
        outlasts ? keyEnds : Infinity);
    $('edit-count-warning').hidden = (field?.count ?? null) === null;
}

/** @param {HTMLDialogElement} which @param {Entry | null} entry @param {typeof done} then */
function open (which, entry, then)
{
    shown = entry;
    done = then;
    tried = false;
    opening = new AbortController();
    which.showModal();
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
 * @param {typeof done} then is called after a write, and after a Cancel that follows an attempt
 * @param {number | null} within the database of a new key
 */
export function edit (entry, field, then, within = null)
{
    const values = field?.values ?? [];
    edited = field?.name ?? null;
    database = within;
    const type = field ? itemOf(field.name).type : typeOf(entry);
    members = hasMembers(type) && !(field && type === 'set') ? type : null;
    $('edit-siblings').replaceChildren(values.length > 1 ? offer(values) : '');
    load(values[0]?.bytes ?? new Uint8Array());
    if (field && !values.length)
        setForm('count');
    arrange(entry, field);
    resetTtl();
    showReplaced(entry, field);
    input('edit-amount').value = '1';
    $('edit-save').textContent = 'Save';
    say('edit-note', '');
    open(dialog, entry, then);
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

/** Returns the write that the dialog shows. It does not change if the user goes on typing.
 *  @param {string} field @param {AbortSignal} signal @returns {(entry: Entry) => Promise<void>} */
function draft (field, signal)
{
    const fresh = edited === null, amount = input('edit-amount').value;
    if (form === 'count' && !BigInt(amount))
        throw new Error('Adding 0 stores nothing. A count begins at 0 without being created.');
    if (form === 'count')
        return entry => fresh && fieldOf(entry, field) ? Promise.reject(taken(field))
            : add(entry, field, amount, signal);
    if (form === 'json')
        JSON.parse(area.value); // its error says where the mistake is
    if (itemOf(field).type === 'sorted set' && readScore(area.value) === null)
        throw new Error('A score is a number, such as 12.5 or -inf.');
    const body = typed(), {ttl, keep} = chosenTtl();
    return entry =>
        write(entry, field, body, {ttl, keep: keep && !!fieldOf(entry, field), fresh}, signal);
}

/** Shows what a second save would replace, and returns the question.
 *  @param {Changed} changed @param {string} name of the field */
function ask ({entry, message}, name)
{
    const field = fieldOf(entry, name);
    if (field && edited === null)
        return taken(name);
    shown = entry;
    $('edit-siblings').replaceChildren(field?.values.length ? offer(field.values) : '');
    showReplaced(entry, field);
    $('edit-save').textContent = 'Save anyway';
    const now = [field?.values.length ? 'What is stored now is shown above.' : '',
        (field?.count ?? null) === null ? '' : `The count is now ${field?.count}.`,
        !field && edited !== null && entry.fields.length ? 'What you edit is gone.' : ''];
    return new Error([message, ...now, 'Save your draft anyway?'].filter(Boolean).join(' '));
}

/**
 * Runs a dialog's change, which returns its key. Cancel and Escape stop it, if that is possible.
 * @param {HTMLDialogElement} which @param {string} id of its form
 * @param {(signal: AbortSignal) => Promise<string>} action
 */
function onSave (which, id, action)
{
    function cancel ()
    {
        opening.abort();
        which.close();
        if (tried && shown)
            done(shown.key, false);
    }
    which.addEventListener('cancel', cancel);
    $(`${id}-cancel`).addEventListener('click', cancel);
    // The second half of a double click must not answer a question that the first has raised.
    $(`${id}-save`).addEventListener('click', event => event.detail > 1 && event.preventDefault());
    onSubmit(id, `${id}-note`, async () => {
        const {signal} = opening;
        tried = true;
        try {
            const key = await action(signal);
            which.close();
            done(key, true);
        } catch (error) {
            if (!signal.aborted)
                throw error;
            if (error !== signal.reason)
                say('entry-alert', error);
        }
    });
}

onSave(dialog, 'edit', async signal => {
    const name = input('edit-key').value, item = input('edit-field').value;
    const key = shown?.key ?? respell(database === null ? name : inDatabase(database, name));
    const field = edited ?? respell(members ? memberField(members, item) : item);
    const store = draft(field, signal);
    const entry = shown ?? await readDecided(key, form === 'count' ? 'add' : 'put', signal);
    guardType(entry, field);
    if (!shown && entry.fields.length && !fieldOf(entry, field))
        throw new Error('The key already exists. Open it to add to it.');
    await store(entry).catch(error => {
        throw error instanceof Changed && shown ? ask(error, field) : error;
    });
    return key;
});

/** @param {Entry} entry @param {typeof done} then as in `edit` */
export function editEnd (entry, then)
{
    input('expire-key').value = spell(entry.key);
    input('expire-ttl').value = '';
    $('expire-save').textContent = 'Expire';
    say('expire-note', '');
    open(expiry, entry, then);
}

onSave(expiry, 'expire', async signal => {
    const entry = /** @type {Entry} */ (shown);
    await expire(entry, readTtl(input('expire-ttl').value), signal).catch(error => {
        if (!(error instanceof Changed) || !error.entry.fields.length)
            throw error;
        shown = error.entry;
        $('expire-save').textContent = 'Expire anyway';
        throw new Error(`${error.message} It ${shown.ends < Infinity
            ? `now expires in ${until(shown.ends)}` : 'has no expiry time'}. Set yours anyway?`);
    });
    return entry.key;
});
