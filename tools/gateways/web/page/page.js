/*  page.js - starts the page, switches between its views, and asks for /api/status each second. */
import {beginAccess, mayRead} from './access.js';
import {followHistory, singleInCharts} from './charts.js';
import {$, keepPlaces} from './dom.js';
import {followEvents, showStreams} from './events.js';
import './focus.js';
import {known, learnClock} from './format.js';
import {showGateways} from './gateways.js';
import {showHealth, showLoss} from './health.js';
import {followHotKeys} from './hotkeys.js';
import {showKeys} from './keys.js';
import {showMembers} from './members.js';
import {showLegend, showNodes, showRegions} from './nodes.js';
import './prefixes.js';
import './slow.js';
import {showReplicas} from './replicas.js';
import {ask} from './request.js';
import {showRing, singleInRing} from './ring.js';
import {showSafety} from './safety.js';
import {showProgress, showTransfers} from './transfers.js';
import {showUsers} from './users.js';

const VIEWS = ['cluster', 'keys', 'members'];
const STATS_AGE_MS = 4000; // at most, of a node that answers

/** @type {Ring | null} */
let ring = null;
let begun = false;

function showView ()
{
    const view = VIEWS.find(name => location.hash.split('/')[0] === `#${name}`) ?? 'cluster';
    const replicas = location.hash.startsWith('#replicas/');
    document.body.dataset.view = replicas ? 'replicas' : view;
    for (const name of VIEWS) {
        $(`${name}-view`).hidden = name !== view;
        $(`${name}-tab`).setAttribute('aria-current', name === view ? 'page' : 'false');
    }
    $(view === 'members' ? 'members' : 'nodes').after($('progress'));
    if (view === 'keys' && mayRead())
        showKeys();
    if (replicas)
        showReplicas();
}

/** @param {NodeStatus[]} nodes */
function followClock (nodes)
{
    const times = nodes.filter(node => node.answers && !node.clock_offset)
        .map(node => node.stats?.time).filter(known).sort((one, other) => one - other);
    const ahead = times[times.length >> 1] - Date.now();
    learnClock(ahead, ahead + STATS_AGE_MS);
}

/** @param {Status} status */
function show (status)
{
    status.nodes.sort((one, other) => (one.region ?? '').localeCompare(other.region ?? ''));
    const names = status.nodes.map(node => node.name || node.client);
    keepPlaces(status.cluster, names); // before others are seen in events
    if (!begun) {
        begun = true;
        followEvents();
        followHistory();
    }
    followClock(status.nodes);
    showHealth(status, ring);
    showProgress(status);
    showLegend(names, name => {
        singleInRing(name);
        singleInCharts(name);
    });
    showRegions(status);
    showNodes(status.nodes);
    $('figures-note').hidden = status.nodes.some(node => node.stats) ||
        !status.nodes.some(node => node.answers && node.security === 'secret');
    showSafety(status);
    showGateways(status);
    showUsers(status.nodes);
    showRing(status, ring);
    showTransfers(status);
    showStreams(status.nodes);
    showMembers(status);
}

async function round ()
{
    try {
        /** @type {Status | null} */
        const status = await ask('/api/status').catch(() => null);
        showLoss(!status);
        if (!status)
            return;
        if (status.version !== (ring?.version ?? null))
            ring = await ask('/api/ring').catch(() => ring);
        show(status);
    } finally {
        setTimeout(round, 1000);
    }
}

addEventListener('hashchange', showView);
showView();
beginAccess(() => {
    showView();
    followHotKeys();
});
round();
