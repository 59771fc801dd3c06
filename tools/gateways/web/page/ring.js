/*  ring.js - the ring: a circle for each place in the preference lists, a sector for each
 *  partition. */
import {$, assign, draw, find, make, paint, say, tag} from './dom.js';
import {count, known} from './format.js';

const OUTER = 92;
const MOST_SECTORS = 1024; // the colours of a ring with more partitions are sampled
const MARKS = {
    bad: 'with too few replicas for a quorum',
    warn: 'with a replica missing',
    busy: 'being moved',
};

const wheel = find('wheel', SVGSVGElement);
const pointer = draw('path', {class: 'chosen', 'stroke-width': 1.5});
/** Names, for each partition. @type {string[][]} */
let owners = [];
/** The partition under the pointer. @type {number | null} */
let partition = null;
/** @type {string | null} */
let only = null;
let drawn = ''; // the data of the last drawing

/** @param {number} turn 0 to 1 @param {number} radius */
function at (turn, radius)
{
    const angle = 2 * Math.PI * turn;
    return `${(radius * Math.sin(angle)).toFixed(2)} ${(-radius * Math.cos(angle)).toFixed(2)}`;
}

/**
 * In two halves, since one arc cannot be a whole circle.
 * @param {number} from @param {number} to @param {number} radius
 */
const arc = (from, to, radius) => 'M' + [from, (from + to) / 2, to]
    .map(turn => at(turn, radius)).join(`A${radius} ${radius} 0 0 1 `);

/**
 * Adds sectors to the path of their kind. Neighbours are one arc, so that no seam shows.
 * @param {(string | null)[]} kinds @param {number} radius @param {Map<string, string>} paths
 */
function arcs (kinds, radius, paths)
{
    const {length} = kinds;
    for (let from = 0, to = 1; from < length; from = to, to++) {
        const kind = kinds[from];
        while (to < length && kinds[to] === kind)
            to++;
        if (known(kind))
            paths.set(kind, (paths.get(kind) || '') + arc(from / length, to / length, radius));
    }
    return paths;
}

/** A ring has the owners in one region. @param {Ring} ring */
const regionOf = ring => ring.nodes[ring.owners?.[0]?.[0] ?? -1]?.region;

/** @param {Status} status @param {Ring | null} ring */
export function showRing (status, ring)
{
    if (!ring?.owners)
        return;
    owners = ring.owners.map(row => row.map(index => ring.nodes[index].name));
    const region = regionOf(ring);
    $('ring-title').textContent = region ? `Ring of region ${region}` : 'Ring';
    say('ring-note', `${count(ring.partitions, 'partition')}, as ` +
        (status.view ? `${status.view} reports them.` : 'they were last known.'));
    const up = new Set(status.nodes.filter(node => node.answers).map(node => node.name));
    const moving = new Set(status.transfers.map(transfer => transfer.partition));
    const rebuilt = Map.groupBy(status.transfers.filter(one => one.phase === 'rebuild'),
        one => one.partition);
    // While n changes, each partition has an n of its own, and its quorums are majorities.
    const least = status.nodes.find(node => node.steps)?.n;
    const troubles = owners.map((names, index) => {
        const here = names.filter(name => up.has(name)).length;
        const fills = rebuilt.get(index)?.some(one => names.includes(one.to));
        const n = least ? Math.max(least, names.length) : ring.n;
        if (least ? 2 * here <= n : here < Math.max(ring.r, ring.w))
            return 'bad';
        return here < n || fills ? 'warn' : moving.has(index) ? 'busy' : null;
    });
    const now = `${ring.version} ${[...up]} ${troubles}`;
    if (now === drawn)
        return;
    drawn = now;
    const width = 44 / ring.n;
    /** @type {Map<string, string>} */
    const slots = new Map();
    const stride = Math.ceil(owners.length / MOST_SECTORS);
    const sample = owners.filter((_, index) => index % stride === 0);
    for (let rank = 0; rank < ring.n; rank++)
        arcs(sample.map(names => names[rank]), OUTER - 8 - width * (rank + 0.5), slots);
    wheel.replaceChildren(
        ...[...slots].map(([name, d]) => paint(draw('path', {d, 'data-node': name,
            'stroke-width': width - 1.5, class: `slots ${up.has(name) ? '' : 'gone'}`}), name)),
        ...[...arcs(troubles, OUTER + 2, new Map())].map(([tone, d]) =>
            draw('path', {d, class: `mark ${tone}`, 'stroke-width': 4})),
        pointer);
    $('marks').replaceChildren(...Object.entries(MARKS).flatMap(([tone, words]) => {
        const number = troubles.filter(one => one === tone).length;
        return number ? [make('li', {class: tone}, `${count(number, 'partition')} ${words}`)] : [];
    }));
    singleInRing(only);
    point(partition);
}

/** @param {string | null} name */
export function singleInRing (name)
{
    only = name;
    for (const path of wheel.querySelectorAll('.slots'))
        path.classList.toggle('other', name !== null && path.getAttribute('data-node') !== name);
}

/** Names the owners of a partition, and points at it. @param {number | null} index */
export function point (index)
{
    partition = index;
    if (index === null || !owners[index]) {
        pointer.removeAttribute('d');
        $('partition').textContent =
            'Each sector is a partition. Its colours are the nodes that store it.';
        return;
    }
    assign(wheel, {'aria-valuemax': owners.length - 1, 'aria-valuenow': index,
        'aria-valuetext': `${index}: ${owners[index].join(', ')}`});
    const turn = (index + 0.5) / owners.length;
    pointer.setAttribute('d', `M${at(turn, OUTER - 58)}L${at(turn, OUTER)}`);
    $('partition').replaceChildren(`Partition ${index}: `,
        ...owners[index].flatMap(name => [tag(name), ' ']));
}

wheel.addEventListener('pointermove', event => {
    const box = wheel.getBoundingClientRect();
    const x = event.clientX - box.left - box.width / 2;
    const y = event.clientY - box.top - box.height / 2;
    point(Math.floor((Math.atan2(x, -y) / (2 * Math.PI) + 1) % 1 * owners.length));
});
wheel.addEventListener('pointerleave', () => point(null));
wheel.addEventListener('keydown', event => {
    const step = {ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1}[event.key];
    if (!step || !owners.length)
        return;
    event.preventDefault();
    point(partition === null ? 0 : (partition + step + owners.length) % owners.length);
});
