/*  bytes.js - keys and values, which may hold any bytes, to and from text. */

/** @param {number} byte */
export const hex = byte => byte.toString(16).padStart(2, '0');

/** @param {string} text */
export const fromText = text => new TextEncoder().encode(text);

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

/** @param {JsonBytes} json */
export const fromJson = json => typeof json === 'string' ? fromText(json)
    : Uint8Array.from(atob(json.base64), letter => letter.charCodeAt(0));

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
export const fromName = name => Uint8Array.from(name.split(/\\x([0-9a-fA-F]{2})/)
    .flatMap((part, index) => index % 2 ? [parseInt(part, 16)] : [...fromText(part)]));

/** The name of a key or a field, so that fromName gives the bytes back. @param {Bytes} bytes */
export function toName (bytes)
{
    const text = toText(bytes);
    if (text !== null && !/\p{C}|\\x/u.test(text))
        return text;
    return Array.from(bytes, byte => byte < 32 || byte > 126 || byte === 92
        ? `\\x${hex(byte)}` : String.fromCharCode(byte)).join('');
}

/** A name for a URL. @param {string} name */
export const encode = name => Array.from(fromName(name), byte => `%${hex(byte)}`).join('');
