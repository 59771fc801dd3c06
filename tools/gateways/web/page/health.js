/*  health.js - the page's header: the cluster's health, and whether the server responds.
 *  Its height is fixed, so that trouble does not move the page under the reader's pointer. */
import {$, make} from './dom.js';
import {clock, count} from './format.js';
import {regionOf} from './ring.js';

/** Other states are bad. @type {Record<string, string>} */
const TONES = {healthy: 'good', catching_up: 'busy', moving: 'busy', degraded: 'warn'};

let lastAnswer = 0;

/** @param {Status} status @param {Ring} ring */
function facts (status, ring)
{
    const source = status.view ? `${status.view} reports` : 'This is the last known state of';
    const where = regionOf(ring) ? ` in region ${regionOf(ring)}` : '';
    const most = status.nodes.some(node => node.steps) ? 'up to ' : '';
    return `The cluster has ${count(ring.partitions, 'partition')}, and keeps ${most}` +
        `${count(Math.min(ring.n, ring.nodes.length), 'replica')} of each${where}. A read needs ` +
        `${count(ring.r, 'node')}, a write ${ring.w}. ${source} the members and the ring.`;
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
    if ($('detail').textContent !== detail)
        $('detail').textContent = detail;
}

/** @param {Status} status @param {Ring | null} ring */
export function showHealth (status, ring)
{
    const word = status.state.replace('_', ' ');
    const detail = status.health.replace(`${word}: `, '');
    const silent = status.nodes.find(node => node.name && !node.answers);
    if (silent && status.state === 'healthy') // the other nodes may not have noticed yet
        show('warn', silent.refusal ? 'refused' : 'no answer',
            `${silent.name} ${silent.refusal ? 'refuses' : 'does not answer'} this page.`, detail);
    else
        show(TONES[status.state] || 'bad', word, status.summary, detail);
    document.title = `${word} · ${status.cluster || 'Cartwheel'}`;
    $('facts').textContent = ring ? facts(status, ring) : '';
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
