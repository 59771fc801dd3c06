/*  charts.js - the nodes' figures over the last minutes, hour or day. A pointer, a finger or the
 *  arrow keys show each node's figure at one time. A line is one node. The bold figure is of all
 *  nodes, and of the last seconds whatever the span. */
import {$, assign, button, draw, make, paint, tag} from './dom.js';
import {clock, known, latency, now, size, span, whole} from './format.js';
import {ask} from './request.js';

/**
 * @typedef {object} Measure
 * @property {(value: number) => string} unit
 * @property {(values: number[]) => number} all one figure for all nodes
 * @property {string} word for that figure
 */
/** @type {Measure} */
const SUM = {unit: whole, all: values => values.reduce((sum, one) => sum + one),
    word: 'all nodes'};
/** @type {Measure} */
const TIME = {unit: us => `${latency(us)} ms`, all: values => Math.max(...values),
    word: 'worst node'};
/** @type {Measure} */
const CPU = {...TIME, unit: percent => `${whole(percent)} %`};
/** @type {Measure} */
const BYTES = {...TIME, unit: size, word: 'largest node'};

const SPANS = [{name: 'minutes', label: 'Minutes', title: '', minutes: 0},
    {name: 'hour', label: 'Hour', title: 'Last hour', minutes: 60},
    {name: 'day', label: 'Day', title: 'Last 24 hours', minutes: 1440}];
const FETCH_MS = 5000;
const LATEST_S = 5; // that the bold figure covers
const TIP_NODES = 12; // with the highest figures

/** @type {Samples} */
let history = {step: 1000, age: 0, nodes: {}, latest: {}};
let ended = 0; // when its last step ends, by the browser's clock
let chosen = SPANS[0];
let shown = chosen; // the span of `history`
/** @type {string | null} */
let only = null;

/** The next of 1, 2, 5, 10, 20 ... @param {number} value */
function ceiling (value)
{
    const power = 10 ** Math.floor(Math.log10(Math.max(value, 1)));
    return power * ([1, 2, 5].find(factor => factor * power >= value) ?? 10);
}

/** @param {(number | null)[]} values @param {number} most */
const line = (values, most) => values.map((value, index) => {
    if (value === null)
        return '';
    const point = `${index} ${(100 - 100 * value / most).toFixed(1)}`;
    // The short stroke makes a point alone visible.
    return known(values[index - 1]) ? `L${point}` : `M${point}h${-values.length / 1200}`;
}).join('');

/** @template T @param {Record<string, T>} nodes */
const chosenNodes = nodes => Object.entries(nodes)
    .filter(([name]) => only === null || name === only).sort(([a], [b]) => a < b ? -1 : 1);

class Chart {
    now = make('strong');
    caption = make('span');
    most = make('span');
    scope = make('span');
    ago = make('span');
    end = make('span');
    svg = draw('svg', {preserveAspectRatio: 'none', role: 'img'});
    cursor = make('div', {class: 'cursor', hidden: ''});
    tip = make('div', {class: 'tip', role: 'status', hidden: ''});
    /** @type {{name: string, values: (number | null)[]}[]} */
    rows = [];
    last = 1; // the index of the newest step
    /** The pointer's position, 0 to 1. @type {number | null} */
    share = null;

    /** @param {Series} series @param {string} title @param {Measure} measure */
    constructor (series, title, measure)
    {
        this.series = series;
        this.title = title;
        this.measure = measure;
        const plot = make('div', {class: 'plot', tabindex: 0}, this.svg, this.cursor, this.tip);
        $('plots').append(make('figure', {}, make('figcaption', {}, this.caption, this.now),
            make('div', {class: 'most'}, this.most, this.scope), plot,
            make('div', {class: 'times'}, this.ago, this.end)));
        plot.onpointermove = plot.onpointerdown = event => {
            const box = plot.getBoundingClientRect();
            this.point((event.clientX - box.left) / box.width);
        };
        plot.onpointerleave = event => event.pointerType === 'touch' || this.point(null);
        plot.onblur = plot.onpointercancel = () => this.point(null);
        plot.onfocus = () => this.point(this.share ?? 1);
        plot.onkeydown = event => {
            const step = {ArrowRight: 1, ArrowLeft: -1}[event.key];
            if (step)
                this.point((this.share ?? 1) + step / this.last);
        };
    }

    /** @param {(number | null | undefined)[]} values one for each node */
    figure (values)
    {
        const {unit, all} = this.measure;
        return values.some(known) ? unit(all(values.filter(known))) : '–';
    }

    /** @param {number | null} share */
    point (share)
    {
        this.share = share === null ? null : Math.min(1, Math.max(0, share));
        this.cursor.hidden = this.tip.hidden = this.share === null;
        if (this.share === null)
            return;
        const index = Math.round(this.share * this.last);
        this.cursor.style.left = `${100 * index / this.last}%`;
        this.tip.style.setProperty('--at', this.cursor.style.left);
        this.tip.classList.toggle('before', index > this.last / 2);
        const rows = this.rows.map(({name, values}) => ({name, value: values[index]}));
        const listed = rows.length <= TIP_NODES ? rows
            : rows.toSorted((a, b) => (b.value ?? -1) - (a.value ?? -1)).slice(0, TIP_NODES);
        const ago = Date.now() - ended + (this.last - index + 1) * history.step;
        this.tip.replaceChildren(
            make('time', {}, clock(now() - ago)),
            ...listed.flatMap(row => [tag(row.name), make('b', {}, this.figure([row.value]))]));
        if (rows.length > 1)
            this.tip.append(make('span', {}, this.measure.word),
                make('b', {}, this.figure(rows.map(row => row.value))));
    }

    /** @param {number} minutes */
    show (minutes)
    {
        const steps = minutes * 60000 / history.step;
        this.last = steps - 1;
        this.rows = chosenNodes(history.nodes)
            .map(([name, node]) => ({name, values: node[this.series].slice(-steps)}));
        const values = this.rows.flatMap(row => row.values).filter(known);
        const most = ceiling(Math.max(0, ...values));
        const latest =
            this.figure(chosenNodes(history.latest).map(([, node]) => node[this.series]));
        const age = Math.round((Date.now() - ended) / 1000);
        const title = this.series === 'errors' ? `${this.title} in ${span(history.step / 1000)}`
            : this.title;
        this.caption.textContent = title;
        this.now.textContent = latest;
        this.now.classList.toggle('bad', this.series === 'errors' && /[1-9]/.test(latest));
        this.most.textContent = values.length ? `${this.measure.unit(most)} per node` : '';
        this.scope.textContent = `${only ?? this.measure.word}, ` +
            (this.series === 'errors' ? `last ${LATEST_S} s` : 'now');
        this.end.textContent = age <= 2 * LATEST_S ? 'now' : `${span(age)} ago`;
        this.ago.textContent = `${minutes < 60 ? `${minutes} min` : `${minutes / 60} h`} ago`;
        assign(this.svg, {viewBox: `0 0 ${this.last} 100`,
            'aria-label': `${title}: ${latest} (${this.scope.textContent}); ` +
                `at most ${this.measure.unit(most)} per node`});
        this.svg.replaceChildren(...this.rows.map(row =>
            paint(draw('path', {d: line(row.values, most)}), row.name)));
        this.point(this.share);
    }
}

const charts = [
    new Chart('reads', 'Reads per second', SUM),
    new Chart('writes', 'Writes per second', SUM),
    new Chart('errors', 'Errors', SUM),
    new Chart('read_p99', 'Read p99', TIME),
    new Chart('write_p99', 'Write p99', TIME),
    new Chart('hints', 'Hints to deliver', SUM),
    new Chart('cpu', 'CPU', CPU),
    new Chart('memory', 'Memory', BYTES),
];

/** Limits the axis of the minutes to the known history, so that new charts are not empty. */
function show ()
{
    const steps = Math.max(0, ...Object.values(history.nodes).flatMap(node => Object.values(node))
        .filter(row => row.some(known)).map(row => row.length - row.findIndex(known)));
    const minutes = shown.minutes ||
        [1, 2, 5].find(minutes => minutes * 60000 >= steps * history.step) || 10;
    $('charts-title').textContent =
        shown.title || (minutes === 1 ? 'Last minute' : `Last ${minutes} minutes`);
    charts.forEach(chart => chart.show(minutes));
}

/** @param {string | null} name */
export function singleInCharts (name)
{
    only = name;
    show();
}

async function fetchHistory ()
{
    const asked = chosen;
    /** @type {Samples | null} */
    const reply = await ask(`/api/history?span=${asked.name}`).catch(() => null);
    if (asked !== chosen)
        return;
    history = reply ?? {...history, latest: {}};
    if (reply) {
        ended = Date.now() - reply.age;
        shown = asked;
    }
    show();
}

$('spans').append(...SPANS.map(one => button(one.label, () => {
    chosen = one;
    [...$('spans').children].forEach((other, index) =>
        other.setAttribute('aria-pressed', String(SPANS[index] === one)));
    fetchHistory();
}, {'aria-pressed': String(one === chosen)})));

export async function followHistory ()
{
    await fetchHistory();
    setTimeout(followHistory, FETCH_MS);
}
