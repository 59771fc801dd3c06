/*  access.js - asks for the password, and shows the parts of the page that the server allows. */
import {$, input, make, onSubmit, say} from './dom.js';
import {onLocked, refused, send, setToken} from './request.js';

const RETRY_MS = 2000;

export const mayRead = () => document.body.classList.contains('reads');

async function enter ()
{
    /** @type {Access} */
    const access = await (await send('/api/access')).json();
    document.body.classList.add('reads');
    document.body.classList.toggle('operates', access.operate);
    document.body.classList.toggle('curve', access.curve);
    $('access').hidden = true;
}

/** An open dialog keeps its draft, and blocks the rest of the page. So it gets the box. */
function placeBox ()
{
    const dialog = document.querySelector('dialog[open]');
    if (dialog)
        dialog.append($('access'));
    else
        $('summary').after($('access'));
}

/** Hides the parts that need the right to read keys. @param {string} why @param {boolean} asks
 *  whether a password helps */
function shutOut (why, asks)
{
    document.body.classList.remove('reads', 'operates');
    $('access').hidden = false;
    $('token-form').hidden = !asks;
    say('access-note', why);
    for (const note of document.querySelectorAll('.lock-note'))
        note.replaceChildren(...!asks ? [`This cannot be shown: ${why}`]
            : [make('a', {href: '#keys'}, 'Unlock this page'), ' with its password first.']);
}

function askAgain ()
{
    if (!mayRead())
        return;
    placeBox();
    shutOut("The server's password has changed. Enter the new one.", true);
    if (document.querySelector('form[aria-busy]')) // Otherwise the user may be typing elsewhere.
        input('token').focus();
}

/** @param {() => void} entered is called whenever keys may be read again */
export function beginAccess (entered)
{
    onSubmit('token-form', 'access-note', async () => {
        setToken(input('token').value.trim());
        await enter().catch(error => {
            throw !refused(error, 401) ? error
                : new Error('That is not the password of this server.');
        });
        input('token').value = '';
        $('lock').hidden = false;
        entered();
    });
    $('lock').addEventListener('click', () => location.reload());
    onLocked(askAgain);
    for (const dialog of document.querySelectorAll('dialog'))
        dialog.addEventListener('close', placeBox);
    const attempt = () => enter().then(entered, error => {
        const locked = refused(error, 401);
        shutOut(locked ? 'Enter the password from the --token file.' : error.message, locked);
        if (!locked && !refused(error, 403))
            setTimeout(attempt, RETRY_MS);
    });
    attempt();
}
