/*  gateways.js - the table of the Redis and HTTP gateways that report to the nodes, and the
 *  warnings about what may not start again. */
import {readable} from './bytes.js';
import {$, make} from './dom.js';
import {latency, span, whole} from './format.js';

/** @param {Gateway} gateway */
const state = ({stopped, silent}) => make('span', {class: `badge ${stopped ? 'bad' : 'good'}`},
    stopped ? `silent for ${span(Math.floor(silent / 1000))}` : 'up');

/** A silent gateway's figures are stale. @param {Gateway} gateway */
function figures (gateway)
{
    const {request_rate: requests, error_rate: errors, p99} = gateway.stopped ? {} : gateway;
    return [
        make('td', {class: 'number', 'data-label': 'Requests/s'}, whole(requests)),
        make('td', {class: errors ? 'number bad' : 'number', 'data-label': 'Errors/s'},
            whole(errors && Math.ceil(errors))),
        make('td', {class: 'number', 'data-label': 'p99, ms'}, latency(p99))];
}

/** @param {Gateway} gateway */
const row = gateway => make('tr', {}, make('th', {scope: 'row'}, gateway.address),
    make('td', {class: 'state'}, state(gateway)), ...figures(gateway),
    make('td', {'data-label': 'Host'}, readable(gateway.name)),
    make('td', {'data-label': 'Version'}, gateway.version ?? '–'),
    make('td', {class: 'whole', 'data-label': 'Options'},
        make('code', {}, readable(gateway.options || '–'))));

/**
 * What has not changed stays, so that a selection does too.
 * @param {Element} parent @param {Element[]} children
 */
function update (parent, children)
{
    if (children.length !== parent.children.length)
        parent.replaceChildren(...children);
    children.forEach((child, index) => {
        const shown = parent.children[index];
        if (shown.textContent === child.textContent)
            return;
        if (child.tagName === 'TR')
            update(shown, [...child.children]);
        else
            shown.replaceWith(child);
    });
}

/** @param {Status} status */
export function showGateways ({gateways = [], gateways_warning: patterns = '',
    gateways_limit_warning: limit = '', restart_warnings: restarts = []})
{
    const sentence = [patterns, limit].filter(Boolean)
        .map(warning => `${warning[0].toUpperCase()}${warning.slice(1)}.`).join(' ');
    $('gateways').hidden = !gateways.length;
    $('gateways-warning').hidden = !sentence;
    if (sentence !== $('gateways-warning').textContent)
        $('gateways-warning').textContent = sentence;
    update($('gateway-rows'), gateways.map(row));
    $('restart-warnings').hidden = !restarts.length;
    update($('restart-warnings'), restarts.map(text => make('li', {}, `${text}.`)));
}
