// The read-only fleet view: a headline, the ring chart, the node table and panels. Polls once per second.
import { nodesOf } from './fleet-nodes.js';
import { change, command, history, hotKeys, lookup, rehearsal, rejections, routers, time } from './fleet-panels.js';
import { wheelOf } from './fleet-wheel.js';
import { html, nothing, render } from './lit-html.js';
import { naturalSort, nodeStyles } from './parts.js';
import { oneAtATime, pause, request } from './server.js';

const POLL_INTERVAL_MS = 1000, STALE_AFTER_MS = 5000;
const SIGNS = {
  failing: 'M8 8l16 16M24 8L8 24',
  warning: 'M16 6v13M16 26v.01',
  working: 'M5 16h21M18 8l8 8-8 8',
  well: 'M6 17l7 7L26 9',
};

/** The view state. `plan` and `found` hold the results of the two forms. */
const view = { cluster: new URLSearchParams(location.search).get('cluster'), kind: 'add', colours: new Map() };
const { signal } = new AbortController();
const requestForCluster = (path, query) => request(path, view.cluster ? { cluster: view.cluster, ...query } : query, signal);

const actions = {
  draw,
  kind(kind) {
    Object.assign(view, { kind, asked: undefined, plan: undefined });
    draw();
  },
  plan: oneAtATime(async query => {
    const { cluster } = view;
    view.asked = query;
    const plan = query && await requestForCluster('whatif', query);
    if (view.asked === query && view.cluster === cluster) view.plan = plan;
    draw();
  }),
  find: oneAtATime(async key => {
    const { cluster } = view;
    view.key = key;
    const found = key ? await requestForCluster('explain', { key }) : undefined;
    if (view.cluster === cluster) view.found = found;
    draw();
  }),
};

function choose(cluster) {
  Object.assign(view, { cluster, asked: undefined, plan: undefined, found: undefined, colours: new Map() });
  window.history.replaceState(null, '', `?cluster=${cluster}`);
  refresh();
}

/** Summarizes what a plan and its command depend on. */
const planInputs = ({ version, nodes, headlines }) =>
  JSON.stringify([version, nodes.map(node => [node.id, node.state]).sort(), headlines.map(({ kind }) => kind)]);

const refresh = oneAtATime(async () => {
  view.waitingSince = performance.now();
  const { cluster } = view, fleet = await requestForCluster('fleet', {});
  view.waitingSince = undefined;
  if (view.cluster !== cluster) return;
  const changed = !view.fleet || planInputs(view.fleet) !== planInputs(fleet);
  Object.assign(view, { fleet, cluster: fleet.cluster });
  draw();
  if (view.asked && changed) actions.plan(view.asked);
  if (view.key) actions.find(view.key);
});

/** Returns a warning headline if the router has stopped responding, so that stale data does not look current. */
const staleHeadline = () => performance.now() - (view.waitingSince ?? Infinity) > STALE_AFTER_MS && !document.hidden && {
  level: 'failing', kind: 'silent', title: 'This router does not answer.', text: 'All figures below are old. Is clockwise up still running?',
};

function headline({ clusters, cluster, headlines }) {
  const [{ level, kind, title, text, since, command: remedy }, ...others] = staleHeadline() ? [staleHeadline()] : headlines;
  const elsewhere = clusters.filter(({ name, down }) => down && name !== cluster);
  document.title = `${title} · ${cluster} · Clockwise`;
  return html`
    <header class="state ${level}" data-kind=${kind}>
      <svg class="sign" viewBox="0 0 32 32" aria-hidden="true"><path d=${SIGNS[level]} /></svg>
      <h1 aria-live="polite">${title.replaceAll(' %', '\u00a0%')}</h1>
      <p class="why">${since ? html`<b>Since ${time(since)}.</b> ` : nothing}${text}
        ${others.map(other => html`<b> Also: ${other.title}</b>`)}
        ${elsewhere.length ? html`<b> Nodes are down in ${elsewhere.length > 1 ? `${elsewhere.length} other clusters` : `the cluster ${elsewhere[0].name}`}.</b>` : nothing}</p>
      <p class="remedy">${remedy ? command(remedy) : nothing}</p>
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
  const { fleet, plan, colours } = view;
  if (!fleet) return;
  const movement = fleet.move ?? (plan?.problem ? undefined : plan);
  // Assign colors to the current nodes first, so that a plan does not change them.
  const present = naturalSort(fleet.nodes.map(node => node.id));
  const known = nodeStyles(present, colours);
  const joining = [...(fleet.move?.joining ?? []).map(node => node.id), ...(movement?.flows ?? []).flatMap(flow => [flow.from, flow.to])]
    .filter(id => !known.has(id));
  const nodes = joining.length ? nodeStyles([...present, ...new Set(joining)], new Map(colours)) : known;
  const style = id => nodes.get(id) ?? nodeStyles([id]).get(id);
  render(html`
    <div class="fleet ${staleHeadline() ? 'old' : ''}">
      ${headline(fleet)}
      ${rejections(fleet)}
      ${rehearsal(fleet)}
      <main>
        ${wheelOf(fleet, present, style, movement)}
        ${nodesOf(fleet, present, style)}
        ${change(view, present, style, actions)}
        ${lookup(view, style, actions)}
        ${hotKeys(fleet, style)}
        <div class="record">${routers(fleet)}${history(fleet)}</div>
      </main>
    </div>`, document.getElementById('page'));
}

async function poll() {
  setInterval(() => staleHeadline() && draw(), POLL_INTERVAL_MS);
  for (;;) {
    await refresh();
    await pause(POLL_INTERVAL_MS);
    await new Promise(requestAnimationFrame); // pauses polling while the tab is hidden
  }
}

// Redirect links to a lesson scene when the fleet view is the start page.
if (location.hash && location.hash !== '#load') location.replace(`lesson${location.search}${location.hash}`);
else poll();
