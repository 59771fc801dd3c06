/*  gateways.js - the table of the Redis and HTTP gateways that report to the nodes. */
import {$, make} from './dom.js';
import {span} from './format.js';

/** @param {Gateway} gateway */
const state = ({stopped, silent}) => make('span', {class: `badge ${stopped ? 'bad' : 'good'}`},
    stopped ? `silent for ${span(Math.floor(silent / 1000))}` : 'up');

/** @param {Gateway} gateway */
const row = gateway => make('tr', {}, make('th', {scope: 'row'}, gateway.address),
    make('td', {class: 'state'}, state(gateway)),
    make('td', {'data-label': 'Host'}, gateway.name),
    make('td', {'data-label': 'Version'}, gateway.version ?? '–'),
    make('td', {class: 'whole', 'data-label': 'Options'}, make('code', {}, gateway.options || '–')));

/** What has not changed stays, so that a selection does too. @param {Status} status */
export function showGateways ({gateways = [], gateways_warning: warning = ''})
{
    const rows = gateways.map(row);
    const sentence = warning && `${warning[0].toUpperCase()}${warning.slice(1)}.`;
    $('gateways').hidden = !rows.length;
    $('gateways-warning').hidden = !warning;
    if (sentence !== $('gateways-warning').textContent)
        $('gateways-warning').textContent = sentence;
    if (rows.map(one => one.textContent).join('') !== $('gateway-rows').textContent)
        $('gateway-rows').replaceChildren(...rows);
}
