/*  request.js - requests to the page's server. The token stays in this tab's memory: it is in no
 *  address, cookie or storage. */

const FIGURES_MS = 5000;
const STORE_MS = 60000;

let token = '';
let locked = () => {};

/** @param {string} text */
export function setToken (text)
{
    token = text;
}

/** @param {() => void} action is called when the server asks for a password */
export function onLocked (action)
{
    locked = action;
}

export class Refusal extends Error {
    /** @param {Response} reply @param {{message: string, status?: string}} body */
    constructor (reply, {message, status = ''})
    {
        super(message);
        this.code = reply.status;
        this.status = status;
        this.headers = reply.headers;
    }
}

/** @param {unknown} error @param {number} code */
export const refused = (error, code) => error instanceof Refusal && error.code === code;

/** @param {Response} reply */
async function check (reply)
{
    if (reply.status < 400)
        return reply;
    if (reply.status === 401)
        throw new Refusal(reply, {message: "Enter the server's password, then try again."});
    const json = reply.headers.get('Content-Type') === 'application/json';
    throw new Refusal(reply, json ? await reply.json() : {message: await reply.text()});
}

/**
 * Figures of the cluster, which need no token.
 * @template T
 * @param {string} path
 * @returns {Promise<T>}
 */
export async function ask (path)
{
    return (await check(await fetch(path, {signal: AbortSignal.timeout(FIGURES_MS)}))).json();
}

/** A request with the token. @param {string} path @param {RequestInit} options */
export async function send (path, options = {})
{
    options.signal?.throwIfAborted();
    const headers = new Headers(options.headers), sent = token;
    if (token)
        headers.set('Authorization', `Bearer ${token}`);
    const signal =
        AbortSignal.any([AbortSignal.timeout(STORE_MS), ...options.signal ? [options.signal] : []]);
    const reply = await fetch(path, {...options, headers, signal, cache: 'no-store'}).catch(() => {
        if (options.signal?.aborted && options.method)
            throw new Error('The change had already been sent when you cancelled it, so it may ' +
                'have been made: check that first.');
        options.signal?.throwIfAborted();
        throw new Error('cartwheel web does not answer.' +
            (options.method ? ' The request may have been carried out: check that first.' : ''));
    });
    if (reply.status === 401 && sent === token)
        locked();
    return check(reply);
}
