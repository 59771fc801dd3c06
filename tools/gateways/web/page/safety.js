/*  safety.js - what protects the cluster's data: its admission of clients, backups and scrubs. */
import {readable} from './bytes.js';
import {$, make} from './dom.js';
import {ago, count, known, several, span} from './format.js';

/** @typedef {[tone: string, badge: string, words: string]} Line */

/**
 * An unchanged list stays, so that a selection does too.
 * @param {string} id @param {Line[]} lines
 */
function fill (id, lines)
{
    const items = lines.map(([tone, badge, words]) =>
        make('li', {}, make('span', {class: `badge ${tone}`}, badge), ' ', words));
    if (items.map(item => item.textContent).join('') !== $(id).textContent)
        $(id).replaceChildren(...items);
}

/** @param {NodeStatus[]} nodes @returns {Line} */
function unknown (nodes)
{
    return ['', 'unknown', nodes.length ? 'The nodes do not report this yet.' : 'No node answers.'];
}

/** @param {NodeStatus[]} nodes that answer @returns {Line} */
function security (nodes)
{
    const telling = nodes.filter(node => node.security);
    const open = telling.filter(node => node.security === 'open').map(node => node.name);
    const stage = nodes.find(node => node.secret)?.secret;
    if (!telling.length)
        return unknown(nodes);
    if (open.length)
        return ['warn', 'not secure', open.length === telling.length
            ? 'Any client that reaches a node may read and write.'
            : `Any client that reaches ${several(open)} may read and write.`];
    if (stage && stage !== 'finished')
        return ['busy', 'changing', `A new secret is ${stage}. Former clients are still served.`];
    const tokens = telling.map(node => node.tokens).filter(known);
    return ['good', 'secure', tokens.length
        ? `Clients need the secret or a token. Users have ${count(Math.max(...tokens), 'token')}.`
        : 'Clients need a certificate.'];
}

/** @param {Follower} follower @returns {Line} */
function backup ({name, folder, lag, silent, stopped})
{
    const state = known(lag) ? `${span(Math.ceil(lag / 1000))} behind` : 'not complete yet';
    const silence = stopped ? `, silent for ${span(Math.floor(silent / 1000))}` : '';
    return [stopped ? 'bad' : known(lag) ? 'good' : 'busy', state,
        `${readable(name)}: ${readable(folder)}${silence}`];
}

/** @param {Follower[] | undefined} followers @param {NodeStatus[]} nodes @returns {Line[]} */
function backups (followers, nodes)
{
    return !followers ? [unknown(nodes)] : followers.length ? followers.map(backup)
        : [['warn', 'no continuous backup',
            'Start one with cartwheel export --follow DIRECTORY.']];
}

/** @param {NodeStatus[]} nodes that answer @returns {Line} */
function scrubs (nodes)
{
    const never = nodes.filter(node => !node.scrubbed).map(node => node.name);
    if (!nodes.length)
        return unknown(nodes);
    if (never.length)
        return ['busy', 'not yet', never.length === nodes.length
            ? 'No node has finished a scrub of its disk.'
            : `No scrub has ended on ${several(never)}.`];
    const oldest = Math.min(...nodes.map(node => node.scrubbed ?? 0));
    return ['good', ago(oldest * 1000), 'Each node that answers has ended a scrub since then.'];
}

/** @param {Status} status */
export function showSafety ({nodes, followers})
{
    const answering = nodes.filter(node => node.answers);
    fill('security', [security(answering)]);
    fill('backups', backups(followers, answering));
    fill('scrubs', [scrubs(answering)]);
}
