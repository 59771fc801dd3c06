/*  lifetime.js - expiry times that count down, and the editor's input for the time to live. */
import {input, make} from './dom.js';
import {now, until} from './format.js';

/** @type {Record<string, number>} */
const UNITS = {'': 1, s: 1, m: 60, h: 3600, d: 86400};
const KEEP_LEAST_MS = 5000; // a value that has expired before the write has no end to keep
const TICK_MS = 250;

const box = input('edit-ttl');
/** The end that the input counts down to. null: the user has typed in it. @type {number | null} */
let offered = Infinity;
let limit = Infinity; // The key expires then, and the edited value with it.

/** @param {number} ends */
const words = ends => ends > now() ? `expires in ${until(ends)}` : 'has expired';

/** Returns a text that stays true. @param {number} ends */
export const countdown = ends => make('span', {'data-ends': ends, 'aria-live': 'off'}, words(ends));

/** The seconds in a typed time; 0 if it is empty. @param {string} text */
export function readTtl (text)
{
    const found = /^([1-9]\d*) ?([smhd]?)$/.exec(text.trim());
    if (text.trim() && !found)
        throw new Error('A time to live looks like 90s, 30m, 12h or 7d.');
    return found ? Number(found[1]) * UNITS[found[2]] : 0;
}

function showOffer ()
{
    box.placeholder = limit < Infinity ? `none of its own: the key ${words(limit)}`
        : 'none: it never expires';
    if (offered !== null)
        box.value =
            offered < Infinity ? `${Math.max(0, Math.ceil((offered - now()) / 1000))}s` : '';
}

/** Forgets what was typed for another value. */
export function resetTtl ()
{
    offered = Infinity;
}

/**
 * Offers to keep a value's end, unless the user has typed a time.
 * @param {number | null} ends null: the last offer stays @param {number} keyEnds
 */
export function offerTtl (ends, keyEnds)
{
    offered &&= ends ?? offered;
    limit = keyEnds;
    showOffer();
}

/** What the input shows, as `write` of store.js takes it. Throws if that cannot be stored. */
export function chosenTtl ()
{
    if (offered !== null && offered <= now())
        throw new Error('The value has expired. Enter a new time to live, or empty that box.');
    showOffer();
    const ttl = readTtl(box.value);
    if (offered === null && ttl && now() + 1000 * ttl > limit)
        throw new Error(`The key ${words(limit)}, and this value with it. Enter a shorter time ` +
            'or none, or first give the key more time with Expire or Persist.');
    return {ttl, keep: offered !== null && ttl > 0 && offered > now() + KEEP_LEAST_MS};
}

box.addEventListener('input', () => offered = null);
setInterval(() => {
    for (const element of document.querySelectorAll('[data-ends]')) {
        const text = words(Number(element.getAttribute('data-ends')));
        if (element.textContent !== text)
            element.textContent = text;
    }
    if (document.activeElement !== box) // A new text would move the cursor.
        showOffer();
}, TICK_MS);
