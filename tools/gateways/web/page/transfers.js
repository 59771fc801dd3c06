/*  transfers.js - a join, a leave or a rebuild: its progress as a whole, and its single slots. */
import {$, assign, make, tag} from './dom.js';
import {count, several, span, whole} from './format.js';

const MOST_ROWS = 12; // the rest is counted

/** @param {Transfer} transfer */
function row ({partition, from, to, phase, done, total, rate})
{
    const keys = total // not counted yet: 0
        ? [make('progress', {max: total, value: Math.min(done, total)}),
            ` ${whole(done)} of ${whole(total)}`] : ['–'];
    return make('tr', {}, make('td', {}, String(partition)), make('td', {}, from ? tag(from) : '–'),
        make('td', {}, tag(to)), make('td', {class: 'wide'}, phase), make('td', {}, ...keys),
        make('td', {class: 'number wide'}, whole(rate)));
}

/** @param {Status} status */
export function showTransfers ({transfers, view})
{
    const busy = transfers.toSorted((a, b) => b.done / (b.total || 1) - a.done / (a.total || 1))
        .slice(0, MOST_ROWS);
    const rate = transfers.reduce((sum, transfer) => sum + (transfer.rate || 0), 0);
    $('transfers-note').textContent = transfers.length
        ? count(transfers.length, 'slot') + (rate ? `, ${whole(rate)} keys per second` : '') +
            (transfers.length > busy.length ? `. These ${busy.length} are nearest to done:` : '.')
        : view ? 'No data is being moved.' : 'Not known: no node answers.';
    $('transfer-rows').replaceChildren(...busy.map(row));
    $('transfer-table').hidden = !transfers.length;
}

/** @param {Status} status */
export function showProgress ({progress, nodes, transfers})
{
    $('progress').hidden = !progress;
    if (!progress)
        return;
    /** @param {string} words @param {(node: NodeStatus) => unknown} test */
    const naming = (words, test) => nodes.some(test)
        ? [`${words} ${several(nodes.filter(test).map(node => node.name))}`] : [];
    const titles = [...naming('Joining:', node => node.state === 'joining'),
        ...naming('Leaving:', node => node.state === 'leaving'),
        ...naming('Rebuilding:', node => node.rebuilding)];
    const obstacles = [
        ...naming('transfers are paused on', node => node.paused?.includes('transfers')),
        ...naming('waiting for', node => transfers.some(one => one.waits === node.name))];
    const {total, left, seconds, seconds_left: rest} = progress;
    $('progress-title').textContent = titles.join(' · ') || 'Moving slots';
    assign($('progress-bar'), {max: total, value: total - left});
    $('progress-done').textContent = `${Math.floor(100 * (total - left) / total)} % · ` +
        `${whole(total - left)} of ${count(total, 'slot')} in ${span(seconds)}`;
    $('progress-left').className = obstacles.length ? 'warn' : '';
    $('progress-left').textContent = obstacles.join('; ') ||
        (rest !== null ? `about ${span(Math.max(rest, 1))} left`
            : seconds < 60 ? 'estimating the time …' : 'no progress at present');
}
