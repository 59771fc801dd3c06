/*  health.js - the page's header: the cluster's health, and whether the server responds.
 *  It has room for the usual faults, so that they do not move the page under the reader's pointer.
 *  Longer texts make it grow, and are never cut off. */
import {$, make, say} from './dom.js';
import {clock, count, several, whole} from './format.js';

// The server gives up on a silent node after 3 s. Nodes that have failed together reach that time
// within a second of each other, and are named together.
const FAILING_S = [2, 3];

/** Other states are bad. @type {Record<string, string>} */
const TONES = {healthy: 'good', catching_up: 'busy', moving: 'busy', degraded: 'warn'};

let lastAnswer = 0;

/** @param {number} number */
const copies = number => `${whole(number)} ${number === 1 ? 'copy' : 'copies'}`;

/** @param {string[]} parts */
const join = (...parts) => parts.filter(Boolean).join('; ');

/** @param {Status} status @param {Ring} ring */
function facts ({nodes, regions = []}, {owners = [], n, r, w})
{
    if (regions.length > 1)
        return `Each key has ${regions.map(one =>
            `${copies(Math.min(one.n, one.nodes))} in ${one.name}`).join(', ')}.`;
    const most = nodes.some(node => node.steps) ? 'up to ' : '';
    const kept = Math.min(n, owners.reduce((max, row) => Math.max(max, row.length), 0));
    return `Each key has ${most}${copies(kept)} (r = ${r}, w = ${w}).`;
}

/**
 * An unchanged text is not set again: a screen reader would repeat it, and a selection would end.
 * @param {string} tone @param {string} word @param {string} summary @param {string} detail
 */
function show (tone, word, summary, detail)
{
    const title = word.charAt(0).toUpperCase() + word.slice(1);
    $('summary').className = tone;
    if ($('health').textContent !== `${title} ${summary}`)
        $('health').replaceChildren(make('strong', {}, title), ' ', make('span', {}, summary));
    say('detail', detail);
}

/**
 * The header for silent nodes that the others do not report, or not yet. null: there is none.
 * @param {Status} status @param {string} word @param {string} detail
 * @returns {Parameters<typeof show> | null}
 */
function unreported ({state, summary, notes, nodes}, word, detail)
{
    const named = nodes.filter(node => node.name);
    const failing = named.filter(node => FAILING_S.includes(node.silent ?? 0));
    const silent = named.filter(node => !node.answers ||
        failing.includes(node) && failing.some(other => !other.answers));
    if (!named.some(node => node.answers) || silent.every(node => node.missed_by.length))
        return null;
    const refuse = silent.every(node => node.refusal), one = silent.length === 1;
    const verb = refuse ? `refuse${one ? 's' : ''}` : `${one ? 'does' : 'do'} not answer`;
    const news = `${several(silent.map(node => node.name))} ${verb} this page.`;
    if (!(state in TONES))
        return ['bad', word, `${summary} ${news}`, detail];
    const reached = `${named.length - silent.length} of ${count(named.length, 'node')}`;
    const line = join(`this page reaches ${reached}`, notes);
    return state === 'degraded' ? ['warn', word, `${news} The last report was: ${summary}`, line]
        : ['warn', refuse ? 'refused' : 'no answer', news, line];
}

/** @param {Status} status @param {Ring | null} ring */
export function showHealth (status, ring)
{
    const word = status.state.replace('_', ' ');
    const detail = join(status.cause, status.notes);
    const header = unreported(status, word, detail) ??
        [TONES[status.state] || 'bad', word, status.summary, detail];
    show(...header);
    document.title = `${header[1]} · ${status.cluster || 'Cartwheel'}`;
    say('facts', ring?.owners ? facts(status, ring) : '');
}

/** @param {boolean} lost whether the server did not answer */
export function showLoss (lost)
{
    document.body.classList.toggle('stale', lost);
    if (!lost) {
        lastAnswer = Date.now();
        return;
    }
    document.title = 'no answer · Cartwheel';
    show('bad', 'no answer', 'This page cannot reach its server.' +
        (lastAnswer ? ` The figures are from ${clock(lastAnswer)}.` : ''),
    `Check that cartwheel web runs at ${location.host}.`);
}
