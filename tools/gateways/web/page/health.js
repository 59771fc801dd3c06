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

/** @param {NodeStatus[]} nodes @param {'slots' | 'rebuilding'} figure */
const sum = (nodes, figure) => nodes.reduce((total, node) => total + (node[figure] ?? 0), 0);

/**
 * Returns the fewest and the most copies that a key has on the nodes of one region, and the
 * partitions that have less than the most. That number is null if the nodes have not told it.
 * `unseen` is true if a node that should have copies does not answer.
 * @param {NodeStatus[]} nodes @param {number} wanted @param {Transfer[]} transfers
 * @param {number} partitions
 */
function countCopies (nodes, wanted, transfers, partitions)
{
    const vacant = nodes.some(node => node.slots) ? wanted * partitions - sum(nodes, 'slots') : 0;
    const missing = Math.max(0, vacant) + sum(nodes, 'rebuilding');
    const unseen = nodes.some(node => node.slots && !node.answers);
    if (!missing)
        return {least: wanted, most: wanted, short: 0, unseen};
    const rebuilds = transfers.filter(({phase, to}) =>
        phase === 'rebuild' && nodes.some(node => node.name === to));
    if (rebuilds.length !== missing)
        return {least: null, most: wanted, short: null, unseen};
    const lacks = [...Map.groupBy(rebuilds, one => one.partition).values()].map(one => one.length);
    const most = wanted - (lacks.length < partitions ? 0 : Math.min(...lacks));
    return {least: wanted - Math.max(...lacks), most, unseen,
        short: lacks.filter(lack => wanted - lack < most).length};
}

/**
 * "3 copies", or "2 copies in 192 of 256 partitions, and 3 in the others".
 * @param {ReturnType<typeof countCopies>} counted @param {number} partitions
 */
function tell ({least, most, short, unseen}, partitions, where = '')
{
    if (least === null)
        return `at most ${copies(most)}${where}, and some are missing`;
    const fewer = least === most - 1 ? copies(least) : `${least} to ${copies(most - 1)}`;
    const told = least === most ? `${copies(most)}${where}` : `${fewer}${where} in ` +
        `${whole(short)} of ${count(partitions, 'partition')}, and ${most} in the others`;
    return unseen ? `up to ${told}` : told;
}

/** @param {Status} status @param {Ring} ring */
function facts ({nodes, regions = [], transfers, view}, {owners = [], partitions, n, r, w})
{
    if (!view)
        return 'The number of copies is not known.';
    const changing = nodes.some(node => node.steps);
    if (regions.length > 1)
        return `Each key has ${regions.map(one => tell(countCopies(
            nodes.filter(node => node.region === one.name), Math.min(one.n, one.nodes), transfers,
            partitions), partitions, ` in ${one.name}`)).join(', ')}.`;
    const kept = Math.min(n, owners.reduce((max, row) => Math.max(max, row.length), 0));
    const told = changing ? `up to ${copies(kept)}`
        : tell(countCopies(nodes, kept, transfers, partitions), partitions);
    return `Each key has ${told} (r = ${r}, w = ${w}).`;
}

/** A node that is not ready is no outage while all keys are served. @param {Status} status */
function toneOf ({state, nodes})
{
    const serves = nodes.every(node => !node.answers || node.unreadable === 0 && !node.unwritable);
    return TONES[state] ?? (state === 'not_ready' && serves ? 'warn' : 'bad');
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
        [toneOf(status), word, status.summary, detail];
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
