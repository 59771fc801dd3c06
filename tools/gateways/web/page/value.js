/*  value.js - one value as JSON, text or bytes. Lines that a sibling lacks are marked. */
import {toHex, toText} from './bytes.js';
import {button, make} from './dom.js';
import {date, size, until} from './format.js';

/** @import {Value} from './store.js' */

const MOST_LINES = 2000;
const MOST_CHARACTERS = 100000;
const MOST_DEPTH = 20; // of indentation
const ROW_BYTES = 8;

/**
 * Indents an object or an array. Its tokens stay as they are, so no number is rounded.
 * @param {Bytes} bytes
 */
export function asJson (bytes)
{
    const text = toText(bytes) ?? '';
    try {
        if (!(JSON.parse(text) instanceof Object))
            return null;
    } catch {
        return null;
    }
    let depth = 0;
    /** @param {number} step */
    const newline = step => `\n${'  '.repeat(Math.min(depth += step, MOST_DEPTH))}`;
    return text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\}|\[\]|[{}[\],:]|\s+/g, token => {
        switch (token) {
        case '{': case '[': return token + newline(1);
        case '}': case ']': return newline(-1) + token;
        case ',': return token + newline(0);
        case ':': return ': ';
        default: return token.trim();
        }
    });
}

/** As hexdump has them. @param {Bytes} bytes */
function asBytes (bytes)
{
    const lines = [];
    for (let at = 0; at < bytes.length && lines.length <= MOST_LINES; at += ROW_BYTES) {
        const row = bytes.subarray(at, at + ROW_BYTES);
        const letters = String.fromCharCode(...row).replace(/[^ -~]/g, '.');
        const offset = at.toString(16).padStart(4, '0');
        lines.push(`${offset} ${toHex(row).padEnd(3 * ROW_BYTES)}${letters}`);
    }
    return lines.join('\n');
}

/** The best first. null: the value has no such form. */
const FORMS = {JSON: asJson, Text: toText, Bytes: asBytes};

/** @param {Bytes} bytes */
function download (bytes)
{
    const href = URL.createObjectURL(new Blob([bytes], {type: 'application/octet-stream'}));
    make('a', {href, download: 'value.bin'}).click();
    URL.revokeObjectURL(href);
}

/** @param {HTMLElement[]} panes @param {string[]} texts one for each sibling */
function fill (panes, texts)
{
    /** @param {string} line */
    const bare = line => line.replace(/,$/, '');
    const all = texts.map(text => text.slice(0, MOST_CHARACTERS).split('\n', MOST_LINES));
    const sets = all.map(lines => new Set(lines.map(bare)));
    all.forEach((lines, index) => {
        panes[index].replaceChildren(...lines.map(line =>
            sets.every(set => set.has(bare(line))) ? `${line}\n` : make('mark', {}, `${line}\n`)));
        if (lines.join('\n').length < texts[index].length)
            panes[index].append(make('em', {}, '… Download has the whole value.'));
    });
}

/** @param {Value} value @param {string} title */
function caption ({bytes, written, ends}, title)
{
    const element = make('figcaption', {}, title + size(bytes.length));
    if (written)
        element.append(make('time', {}, `written ${date(written)}`));
    if (ends < Infinity)
        element.append(make('span', {class: 'badge busy', title: date(ends)},
            `expires in ${until(ends)}`));
    element.append(button('Download', () => download(bytes), {class: 'link'}));
    return element;
}

/** The values side by side, and the buttons for the forms that all have. @param {Value[]} values */
export function showValues (values)
{
    const panes = values.map(() => make('pre'));
    const forms = make('div', {class: 'segments', role: 'group', 'aria-label': 'Show as'});
    for (const [name, form] of Object.entries(FORMS)) {
        const texts = values.map(value => form(value.bytes));
        if (texts.every(text => text !== null))
            forms.append(button(name, () => {
                for (const one of forms.children)
                    one.setAttribute('aria-pressed', String(one.textContent === name));
                fill(panes, texts);
            }));
    }
    forms.querySelector('button')?.click();
    const figures = values.map((value, index) => make('figure', {},
        caption(value, values.length > 1 ? `Sibling ${index + 1} · ` : ''), panes[index]));
    return {forms, siblings: make('div', {class: 'siblings'}, ...figures)};
}
