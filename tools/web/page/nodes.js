/*  nodes.js - the tables of nodes, and the buttons that single one out. */
import {$, button, make, tag} from './dom.js';
import {known, latency, size, span, whole} from './format.js';

/** Its tone and its words. @param {NodeStatus} node */
function stateOf (node)
{
    if (!node.answers)
        return ['bad', known(node.silent) ? `no answer for ${span(node.silent)}` : 'no answer'];
    if (node.missed_by.length)
        return ['warn', `not reached by ${node.missed_by.join(', ')}`];
    if (node.clock_offset)
        return ['warn', `clock ${span(Math.round(Math.abs(node.clock_offset) / 1000))} ` +
            (node.clock_offset > 0 ? 'ahead' : 'behind')];
    if (node.expiry_waits)
        return ['warn', `expiry waits for ${node.expiry_waits}`];
    if (node.state && node.state !== 'up')
        return ['busy', node.state];
    return node.ready ? ['good', 'up'] : ['warn', 'not ready'];
}

/** @param {string} label @param {string} text */
const cell = (label, text) => make('td', {class: 'number', 'data-label': label}, text);

/** @param {NodeStatus} node */
function row (node)
{
    const stats = node.stats || {};
    const [tone, state] = stateOf(node);
    const latencies = [['Read', 'get'], ['Write', 'put']].flatMap(([title, op]) => [
        cell(`${title} p50, ms`, latency(stats[`${op}_p50`])),
        cell(`${title} p99`, latency(stats[`${op}_p99`])),
        cell(`${title} p99.9`, latency(stats[`${op}_p999`]))]);
    return make('tr', {class: node.answers ? '' : 'silent'},
        make('th', {scope: 'row', title: node.client}, tag(node.name || node.client)),
        make('td', {class: `state ${tone}`}, state),
        make('td', {class: 'release note'}, node.release ?? '–'),
        cell('Reads/s', whole(node.reads)), cell('Writes/s', whole(node.writes)), ...latencies,
        cell('Hints', whole(node.hints)), cell('Keys', whole(node.keys)),
        cell('Disk used', size(stats.disk)), cell('Disk free', size(stats.disk_free)));
}

/** @param {NodeStatus} node */
function cacheRow (node)
{
    const stats = node.stats || {};
    return make('tr', {class: node.answers ? '' : 'silent'},
        make('th', {scope: 'row'}, tag(node.name || node.client)),
        cell('Cache used', size(stats.cache_used)), cell('Cache size', size(stats.cache_size)),
        cell('Hits, %', node.hit_percent?.toFixed(1) ?? '–'),
        cell('Disk waits/s', whole(node.waits)), cell('Waiting now', whole(stats.disk_waiting)),
        cell('Wait p50, ms', latency(stats.disk_p50)), cell('Wait p99', latency(stats.disk_p99)),
        cell('Wait p99.9', latency(stats.disk_p999)));
}

/** @param {NodeStatus[]} nodes */
export function showNodes (nodes)
{
    $('cache-rows').replaceChildren(...nodes.map(cacheRow));
    $('node-rows').replaceChildren(...nodes.map(row));
    // Nodes may differ in their monitor/interval, of which the latencies are.
    const all = nodes.map(node => node.stats?.interval).filter(known);
    const [least, most] = [Math.min(...all) / 1000, Math.max(...all) / 1000];
    const text = !all.length ? 'last interval' : most === 1 && least === 1 ? 'last second'
        : least === most ? `last ${most} s` : `last ${least} to ${most} s`;
    for (const element of document.querySelectorAll('.interval'))
        element.textContent = text;
}

/**
 * The buttons are made anew only when there are other nodes, so that the focus stays.
 * @param {string[]} names @param {(name: string | null) => void} single
 */
export function showLegend (names, single)
{
    const buttons = $('legend').children;
    if (names.join('\n') === [...buttons].map(one => one.textContent).join('\n'))
        return;
    let only = $('legend').querySelector('[aria-pressed=true]')?.textContent ?? null;
    /** @param {string | null} name */
    const choose = name => {
        only = name;
        for (const one of buttons)
            one.setAttribute('aria-pressed', String(one.textContent === only));
        single(only);
    };
    $('legend').replaceChildren(...names.map(name =>
        button(tag(name), () => choose(only === name ? null : name))));
    choose(names.find(name => name === only) ?? null);
}
