// The read-only fleet view: a headline, the ring chart, the node table and panels. Polls once per second.
import { nodesOf } from './fleet-nodes.js';
import { change, command, history, hotKeys, isKeyTooLong, lookup, rehearsal, rejections, routers, time } from './fleet-panels.js';
import { wheelOf } from './fleet-wheel.js';
import { html, nothing, render } from './lit-html.js';
import { letters, naturalSort, nodeStyles } from './parts.js';
import { oneAtATime, pause, request } from './server.js';

const POLL_INTERVAL_MS = 1000, STALE_AFTER_MS = 5000;
const SIGNS = {
  failing: 'M8 8l16 16M24 8L8 24',
  warning: 'M16 6v13M16 26v.01',
  working: 'M5 16h21M18 8l8 8-8 8',
  well: 'M6 17l7 7L26 9',
};
const NO_ANSWER = {
  level: 'failing', kind: 'silent', title: 'This router does not answer.', text: 'All figures below are old. Is clockwise up still running?',
};

/** The view state. `asked` and `key` are the inputs of the two forms, and `plan` and `found` their results. */
const view = { cluster: new URLSearchParams(location.search).get('cluster'), kind: 'add', styles: new Map() };
const { signal } = new AbortController();
const requestForCluster = (path, query) => request(path, view.cluster ? { cluster: view.cluster, ...query } : query, signal);

const fetchPlan = oneAtATime(async () => {
  const { asked } = view, plan = asked && await requestForCluster('whatif', asked);
  if (view.asked === asked) view.plan = plan;
  draw();
});

const fetchOwners = oneAtATime(async () => {
  const { cluster, key } = view;
  const found = key && !isKeyTooLong(key) ? await requestForCluster('explain', { key }) : undefined;
  if (view.cluster === cluster && view.key === key) view.found = found;
  draw();
});

// A result is discarded as soon as its input changes, so that it is never shown beside another one.
const actions = {
  kind(kind) {
    view.kind = kind;
    actions.plan();
  },
  plan(query) {
    Object.assign(view, { asked: query, plan: undefined });
    draw();
    fetchPlan();
  },
  find(key) {
    Object.assign(view, { key, found: undefined });
    draw();
    fetchOwners();
  },
};

function choose(cluster) {
  Object.assign(view, { cluster, asked: undefined, plan: undefined, found: undefined });
  window.history.replaceState(null, '', `?cluster=${cluster}`);
  refresh();
}

/** Summarizes what a plan and its command depend on, apart from the placement. */
const planInputs = ({ version, topology, nodeOptions, nodes, headlines }) =>
  JSON.stringify([version, topology, nodeOptions, nodes.map(node => [node.id, node.state]).sort(), headlines.map(({ kind }) => kind)]);

const refresh = oneAtATime(async () => {
  view.waitingSince = performance.now();
  const { cluster, fleet: before } = view, fleet = await requestForCluster('fleet', {});
  view.waitingSince = undefined;
  if (view.cluster !== cluster) return;
  const styles = withStyles(before?.cluster === fleet.cluster ? view.styles : new Map(), fleet.nodes.map(node => node.id));
  Object.assign(view, { fleet, styles, cluster: fleet.cluster });
  if (fleet.move || fleet.refills.length || fleet.placementFingerprint !== before?.placementFingerprint) {
    actions.plan(); // the change may be the one that was planned
  } else if (planInputs(before) !== planInputs(fleet)) {
    actions.plan(view.asked && { ...view.asked });
  }
  draw();
  if (view.key) fetchOwners();
});

/** Returns the styles with those of further nodes. No node's color or label changes, nor differs from its preview. */
function withStyles(known, ids) {
  const added = naturalSort([...new Set(ids)].filter(id => !known.has(id)));
  const styles = new Map(known), proposed = nodeStyles([...known.keys(), ...added]);
  const taken = new Set([...known.values()].map(({ mark }) => mark));
  for (const id of added) {
    let { mark } = proposed.get(id);
    for (let i = styles.size; taken.has(mark); i++) mark = letters(i);
    taken.add(mark);
    styles.set(id, { ...proposed.get(id), mark });
  }
  return styles;
}

/** Returns whether the router has stopped responding, in which case old data must not look current. */
const isStale = () => performance.now() - (view.waitingSince ?? Infinity) > STALE_AFTER_MS && !document.hidden;

const explanation = ({ since, text }) => html`${since ? html`<b>Since ${time(since)}.</b> ` : nothing}${text}`;
const unbrokenShares = title => title.replaceAll(' %', '\u00a0%');

function header({ clusters, cluster, headlines }) {
  const [first, ...others] = isStale() ? [NO_ANSWER] : headlines;
  const elsewhere = clusters.filter(({ name, down }) => down && name !== cluster);
  document.title = `${first.title} · ${cluster} · Clockwise`;
  return html`
    <header class="state ${first.level}" data-kind=${first.kind}>
      <svg class="sign" viewBox="0 0 32 32" aria-hidden="true"><path d=${SIGNS[first.level]} /></svg>
      <h1 aria-live="polite">${unbrokenShares(first.title)}</h1>
      <p class="why">${explanation(first)}
        ${elsewhere.length ? html`<b> Nodes are down in ${elsewhere.length > 1 ? `${elsewhere.length} other clusters` : `the cluster ${elsewhere[0].name}`}.</b>` : nothing}</p>
      <div class="remedy">${first.command ? command(first.command) : nothing}
        ${others.map(other => html`
          <p class="also" data-kind=${other.kind}><b>Also: ${unbrokenShares(other.title)}</b> ${explanation(other)}</p>
          ${other.command ? command(other.command) : nothing}`)}</div>
      <nav aria-label="Views">
        ${clusters.length < 2 ? nothing : html`
          <select aria-label="Cluster" @change=${event => choose(event.target.value)}>
            ${clusters.map(({ name, down }) => html`<option value=${name} ?selected=${name === cluster}>${name}${down ? ` (${down} down)` : ''}</option>`)}
          </select>`}
        <a href="lesson">The lesson</a>
      </nav>
    </header>`;
}

function draw() {
  if (!view.fleet) return;
  const shown = isStale() ? { ...view, plan: undefined, found: undefined } : view, { fleet, plan } = shown;
  const movement = fleet.move ? fleet.move.movement : plan?.problem ? undefined : plan;
  const present = naturalSort(fleet.nodes.map(node => node.id));
  const joining = [...(fleet.move?.joining ?? []).map(node => node.id), ...(movement?.flows ?? []).flatMap(flow => [flow.from, flow.to])];
  const styles = withStyles(view.styles, joining);
  const style = id => styles.get(id) ?? withStyles(styles, [id]).get(id);
  render(html`
    <div class="fleet ${isStale() ? 'old' : ''}">
      ${header(fleet)}
      ${rejections(fleet)}
      ${rehearsal(fleet)}
      <main>
        ${wheelOf(fleet, present, style, movement)}
        ${nodesOf(fleet, present, style)}
        ${change(shown, present, style, actions)}
        ${lookup(shown, style, actions)}
        ${hotKeys(fleet, style)}
        <div class="record">${routers(fleet)}${history(fleet)}</div>
      </main>
    </div>`, document.getElementById('page'));
}

async function poll() {
  setInterval(() => isStale() && draw(), POLL_INTERVAL_MS);
  for (;;) {
    await refresh();
    await pause(POLL_INTERVAL_MS);
    await new Promise(requestAnimationFrame); // pauses polling while the tab is hidden
  }
}

// Redirect links to a lesson scene when the fleet view is the start page.
if (location.hash && location.hash !== '#load') location.replace(`lesson${location.search}${location.hash}`);
else poll();
