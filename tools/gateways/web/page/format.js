/*  format.js - numbers, sizes and times as text. */

/** @typedef {number | null | undefined} Figure */

const MOST_NAMES = 5;

let ahead = 0; // ms of the cluster's clock over the browser's

/**
 * @template T
 * @param {T} value
 * @returns {value is NonNullable<T>}
 */
export const known = value => value !== null && value !== undefined;

/** @param {Figure} number */
export const whole = number => known(number) ? Math.round(number).toLocaleString('en') : '–';

/** @param {number} number @param {string} word */
export const count = (number, word) => `${whole(number)} ${word}${number === 1 ? '' : 's'}`;

/** Further names are only counted. @param {string[]} names */
export const several = names => names.slice(0, MOST_NAMES).join(', ') +
    (names.length > MOST_NAMES ? ` and ${names.length - MOST_NAMES} more` : '');

/** Milliseconds with three figures; 0 is of an interval without requests. @param {Figure} us */
export function latency (us)
{
    return us ? (us / 1000).toFixed(us < 1e4 ? 2 : us < 1e5 ? 1 : 0) : '–';
}

/** @param {Figure} bytes */
export function size (bytes)
{
    if (!known(bytes))
        return '–';
    const units = ['B', 'KB', 'MB', 'GB', 'TB', 'PB'];
    let unit = 0;
    for (; bytes >= 1000 && unit < 5; unit++)
        bytes /= 1024;
    return `${bytes.toFixed(bytes < 10 && unit ? 1 : 0)} ${units[unit]}`;
}

/** @param {number} seconds */
export function span (seconds)
{
    if (seconds < 7200)
        return seconds < 120 ? `${seconds} s` : `${Math.floor(seconds / 60)} min`;
    const hours = Math.floor(seconds / 3600);
    return hours < 48 ? `${hours} h` : count(Math.floor(hours / 24), 'day');
}

/** The cluster's time, which all dates of the page follow. */
export const now = () => Date.now() + ahead;

/**
 * Corrects the page's clock no further than it has to, so that countdowns do not jump.
 * @param {number} min ms that the cluster's clock is ahead of the browser's @param {number} max
 */
export function learnClock (min, max)
{
    if (min <= max) // Neither is NaN.
        ahead = Math.min(Math.max(ahead, min), max);
}

/** @param {number} ms */
export const clock = ms => new Date(ms).toLocaleTimeString('en-GB');

/** @param {number} ms */
export const date = ms =>
    new Date(ms).toLocaleString('en-GB', {dateStyle: 'medium', timeStyle: 'medium'});

/** The time until then. @param {number} ms */
export const until = ms => span(Math.max(0, Math.round((ms - now()) / 1000)));

/** The time since then. @param {number} ms */
export const ago = ms => `${span(Math.max(0, Math.round((now() - ms) / 1000)))} ago`;
