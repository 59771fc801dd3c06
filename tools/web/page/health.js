/*  health.js - the page's header: the cluster's health, and whether the server responds. */
import {$, make} from './dom.js';
import {clock, count} from './format.js';

/** Other states are bad. @type {Record<string, string>} */
const TONES = {healthy: 'good', catching_up: 'busy', moving: 'busy', degraded: 'warn'};

let lastAnswer = 0;

/** @param {Status} status @param {Ring} ring */
function facts (status, ring)
{
    const replicas = ring.nodes.length < ring.n
        ? `${ring.nodes.length} of ${ring.n} replicas each until more nodes join`
        : `${count(ring.n, 'replica')} each`;
    const view = status.view ? `${status.view} sees them` : 'they were last seen';
    return `${count(ring.partitions, 'partition')}, ${replicas}; ` +
        `a read wants ${ring.r}, a write ${ring.w}. Members and ring as ${view}.`;
}

/** @param {Status} status @param {Ring | null} ring */
export function showHealth (status, ring)
{
    const colon = status.health.indexOf(':');
    const word = status.health.slice(0, colon), rest = status.health.slice(colon);
    const title = word.charAt(0).toUpperCase() + word.slice(1);
    $('summary').className = TONES[status.state] || 'bad';
    if ($('health').textContent !== title + rest)
        $('health').replaceChildren(make('strong', {}, title), make('span', {}, rest));
    document.title = `${word} · ${status.cluster || 'Cartwheel'}`;
    $('facts').textContent = ring ? facts(status, ring) : '';
}

/** @param {boolean} lost whether the server did not answer */
export function showLoss (lost)
{
    document.body.classList.toggle('stale', lost);
    $('lost').hidden = !lost;
    if (!lost) {
        lastAnswer = Date.now();
        return;
    }
    document.title = 'no answer · Cartwheel';
    $('lost').textContent = `The server of this page, cartwheel web at ${location.host}, does ` +
        `not answer. ${lastAnswer ? `The figures below are from ${clock(lastAnswer)}.` : ''}`;
}
