/*  events.js - the list of events, from /api/events. */
import {readable} from './bytes.js';
import {$, find, make, tag} from './dom.js';
import {clock, count, several, whole} from './format.js';

const MOST_EVENTS = 200; // of the routine ones, and as many of the others

/** @type {Record<string, (event: MonitorEvent) => string>} */
const SENTENCES = {
    member: ({member, state}) => `${member} ${state === 'left' ? 'has' : 'is'} ${state}`,
    peer: ({peer, reachable}) => `${peer} ${reachable ? 'answers' : 'does not answer'}`,
    transfer: ({from, to, phase}) =>
        `transfer ${from ? `from ${from} ` : ''}to ${to}: ${phase}`,
    handoff: ({delivered, peer, left}) =>
        `delivered ${count(Number(delivered), 'hint')} to ${peer}, ${whole(Number(left))} left`,
    repair: ({keys, peer, kind}) => `repaired ${count(Number(keys), 'key')} with ${peer} after a ` +
        (kind === 'read' ? 'read' : 'comparison'),
    store: ({event, message}) => `${event}: ${message}`,
    log: ({level, message}) => level === 'notice' ? `${message}` : `${level}: ${message}`,
};

const topics = find('topic', HTMLSelectElement);
const rows = $('event-rows').getElementsByTagName('li');
/** @type {EventSource | null} */
let source = null;

/** @param {HTMLElement} row */
function filter (row)
{
    row.hidden = topics.value !== '' && row.dataset.topic !== topics.value;
}

/**
 * Adds an event on top. A repeated one is counted. The log often repeats another topic.
 * @param {MonitorEvent} event
 */
function add (event)
{
    const {topic, node, time, routine, ...rest} = event;
    const sentence = readable(SENTENCES[topic]?.(event) ?? `${topic}: ${JSON.stringify(rest)}`);
    const tone = {warning: 'warn', error: 'bad'}[String(event.level)] || '';
    const said = `${node} ${sentence}`;
    const before = [...rows].slice(0, 10).find(row => row.dataset.said === said);
    if (before && topic === 'log' && before.dataset.topic !== 'log')
        return;
    const again = before && (topic === 'transfer' || before === rows[0]);
    const times = again ? Number(before.dataset.times) + 1 : 1;
    const row = make('li', {'data-topic': topic, 'data-said': said, 'data-times': times,
        'data-routine': String(routine)}, make('time', {}, clock(time)), tag(node),
        make('span', {class: tone}, times > 1 ? `${sentence} (${times} times)` : sentence));
    filter(row);
    if (again)
        before.remove();
    $('event-rows').prepend(row);
    $('event-rows').querySelectorAll(`[data-routine=${routine}]`).item(MOST_EVENTS)?.remove();
    if (![...topics.options].some(option => option.value === topic))
        topics.append(make('option', {}, topic));
}

export function followEvents ()
{
    source?.close();
    source = new EventSource('/api/events');
    source.addEventListener('open', () => $('event-rows').replaceChildren());
    source.addEventListener('message', message => add(JSON.parse(message.data)));
    source.addEventListener('error', () => {
        if (source?.readyState === EventSource.CLOSED) // refused: it does not try again by itself
            setTimeout(followEvents, 10000);
    });
}

/** @param {NodeStatus[]} nodes */
export function showStreams (nodes)
{
    const mute = several(nodes.filter(node => node.stream === false).map(node => node.name));
    const secure = nodes.some(node => node.security && node.security !== 'open');
    $('events-note').textContent = mute &&
        `No events from ${mute}: listen/monitor is not set, or is not reachable` +
        (secure ? ', or the token of cartwheel web lacks the right of --monitor.' : '.');
}

// A browser's tabs share a few connections to one server, so a hidden tab closes its own.
document.addEventListener('visibilitychange', () => {
    if (document.hidden)
        source?.close();
    else if (source)
        followEvents();
});
topics.addEventListener('change', () => [...rows].forEach(filter));
