/*  bytes.js - keys and values, which may hold any bytes, to and from text. */

const BACKSLASH = 0x5c;
const ENCODER = new TextEncoder();
const DECODER = new TextDecoder('utf-8', {ignoreBOM: true});

/** In a string with one letter for each byte: what may be a character of UTF-8, another byte
 *  that is not printable, or a backslash that would be taken for an escape. */
const SEQUENCE = new RegExp([
    /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}/,
    /[^ -~]|\\(?=x[0-9a-fA-F]{2})/,
].map(part => part.source).join('|'), 'g');
/** What a reader would overlook in a name, or would take for something else. */
const HIDDEN = new RegExp([
    /^ +| +$|(?! )\p{Z}/u,
    /(?<=[ -~])[\u0300-\u036f]/u, // A letter with a separate accent looks like the composed one.
    // A joiner is visible in emoji, and in the scripts of Persian and of India.
    /(?<![\p{ExtPict}\p{EMod}\p{M}\p{sc=Arabic}])\p{Join_C}|\p{Join_C}(?!\P{ASCII})/u,
    /(?<!\p{Emoji})\ufe0f|(?!\p{Join_C}|\ufe0f)[\p{C}\p{Default_Ignorable_Code_Point}]/u,
].map(part => part.source).join('|'), 'gu');

/** @param {number} byte */
export const hex = byte => byte.toString(16).padStart(2, '0');

/** @param {string} text */
export const fromText = text => ENCODER.encode(text);

/** null: the bytes are no UTF-8, or have control characters. @param {Bytes} bytes */
export function toText (bytes)
{
    try {
        const text = new TextDecoder('utf-8', {fatal: true, ignoreBOM: true}).decode(bytes);
        return /(?![\t\n\r])\p{Cc}/u.test(text) ? null : text;
    } catch {
        return null;
    }
}

/** @param {string} letters one for each byte */
const fromLetters = letters => Uint8Array.from(letters, letter => letter.charCodeAt(0));

/** @param {JsonBytes} json */
export const fromJson = json => typeof json === 'string' ? fromText(json)
    : fromLetters(atob(json.base64));

/** @param {Bytes} bytes */
export const toHex = bytes => Array.from(bytes, hex).join(' ');

/** @param {string} text */
export function fromHex (text)
{
    const digits = text.replace(/\s/g, '');
    if (digits.length % 2 || /[^0-9a-f]/i.test(digits))
        throw new Error('A byte is two hexadecimal digits, as in 00 ff 7a.');
    return Uint8Array.from(digits.match(/../g) ?? [], pair => parseInt(pair, 16));
}

/** A typed name: \xNN stands for a byte, as `cartwheel keys` prints it. @param {string} name */
export function fromName (name)
{
    const bytes = fromText(name);
    let size = 0;
    for (let at = 0; at < bytes.length; at++) {
        const code = bytes[at] === BACKSLASH &&
            /^x([0-9a-fA-F]{2})/.exec(String.fromCharCode(...bytes.subarray(at + 1, at + 4)));
        bytes[size++] = code ? parseInt(code[1], 16) : bytes[at];
        at += code ? 3 : 0;
    }
    return bytes.subarray(0, size);
}

/** @param {Bytes} bytes */
const toCodes = bytes => Array.from(bytes, byte => `\\x${hex(byte)}`).join('');

/**
 * The name of a key or a field on all screens. Only what is no text or cannot be seen becomes \xNN,
 * and fromName gives the bytes back.
 * @param {Bytes} bytes
 */
export const toName = bytes => String.fromCharCode(...bytes).replace(SEQUENCE, letters => {
    const character = DECODER.decode(fromLetters(letters));
    return /[\\\ufffd]/.test(character) ? toCodes(fromLetters(letters)) : character;
}).replace(HIDDEN, text => toCodes(fromText(text)));

/** Spells a name that was typed, or that the server has escaped, as toName does.
 *  @param {string} name */
export const respell = name => toName(fromName(name));

/** Spells a text that the server has escaped, and that nobody types back. So its backslashes stay.
 *  @param {string} text */
export const readable = text => respell(text).replaceAll('\\x5c', '\\');

/** A name for a URL. @param {string} name */
export const encode = name => Array.from(fromName(name), byte => `%${hex(byte)}`).join('');
