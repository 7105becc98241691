// The panels of the fleet view: a move or a plan, a key's nodes, hot keys, rejections, routers and history.
import { html, nothing } from './lit-html.js';
import { badge, count, escapeInvisible, percent, plural } from './parts.js';

const STEPS = ['Prepare', 'Copy', 'Check', 'Cutover', 'Clean up'];
const STEP_OF = { begin: 0, clean: 0, copy: 1, pause: 1, compare: 2, persist: 2, hold: 3, seal: 3, last_copy: 3, switch: 3, remove: 4, cancel: 4 };
const REMEDIES = { 'near-cache': 'use the near cache', 'sub-keys': 'use sub-keys' };
const ROUTERS = { silent: 'silent', behind: 'behind', ahead: 'ahead', changing: 'changing', different: 'has other owners' };
const MAX_FLOWS = 40;
/** The limit of `/page/explain`. */
const MAX_KEY_BYTES = 65536;

/** Formats an instant in the browser's time zone, including the date unless it is today. */
export function time(instant) {
  const date = new Date(instant), clock = date.toLocaleTimeString('en-GB');
  return date.toDateString() === new Date().toDateString() ? clock : `${date.toLocaleDateString('en-CA')} ${clock.slice(0, 5)}`;
}

async function copy({ currentTarget: button }) {
  const code = button.previousElementSibling;
  getSelection().selectAllChildren(code); // Ctrl-C still works if the clipboard API is unavailable
  await navigator.clipboard?.writeText(code.textContent).catch(() => {});
}

/** Keeps each option on one line. A browser would otherwise break it after a hyphen. */
const unbrokenOptions = text => text.split(/(?<= )(--?[a-z-]{1,30})/).map((part, i) => i % 2 ? html`<span>${part}</span>` : part);

export const command = text => html`<span class="command"><code>${unbrokenOptions(text)}</code><button type="button" @click=${copy}>Copy</button></span>`;

const named = node => html`${badge(node)} <bdi>${node.name}</bdi>`;
const panel = (name, title, body) => html`
  <section class=${name} aria-label=${title}><h2>${title}</h2><div class="scroll" tabindex="0" role="group" aria-label="${title}, content">${body}</div></section>`;

const flowList = (flows = [], style) => html`
  <ul class="flows">${flows.slice(0, MAX_FLOWS).map(({ from, to, share }) => html`
    <li aria-label="${percent(share)} % from ${style(from).name} to ${style(to).name}" title="${style(from).name} → ${style(to).name}">
      ${badge(style(from))} → ${badge(style(to))} ${percent(share)} %</li>`)}
    ${flows.length > MAX_FLOWS ? html`<li>and smaller ones</li>` : nothing}
  </ul>`;

function progress({ done, total }, unit, about) {
  const known = total > 0 && (about || total >= done);
  return html`
    <progress aria-label="Progress" max=${known ? total : 1} value=${known ? done : 0}></progress>
    <p class="amount">${known ? `${count(done)} of ${about ? 'about ' : ''}${plural(total, unit)}` : done ? `${plural(done, unit)} so far` : html`&nbsp;`}</p>`;
}

function movePanel({ move, backend }, style) {
  const now = STEP_OF[move.step], slots = backend === 'cluster';
  return panel(`change ${move.state}`, move.state === 'stalled' ? 'The stalled move' : 'The move', html`
    ${slots ? nothing : html`<ol class="stages">${STEPS.map((name, i) => html`
      <li aria-current=${i === now ? 'step' : nothing} class=${i <= now ? 'reached' : ''}>${move.step === 'cancel' && i === now ? 'Cancel' : name}</li>`)}</ol>`}
    ${progress(move, slots ? 'slot' : 'key', now !== STEP_OF.remove && !slots)}
    ${flowList(move.movement?.flows, style)}`);
}

const resyncPanel = ({ refills }, style) => panel('change', 'The resync', refills.map(refill => html`
  <p class="line">Replicas → ${named(style(refill.node))}</p>${progress(refill, 'key', true)}`));

function planned({ problem, moved, method, flows, node, share, abandons, note, command: text }, style, { backend, sharding }) {
  if (problem) return html`<p class="problem" role="alert">${problem}</p>`;
  return html`
    <p role="status">${method === 'counted' ? 'Only clockwise plan --keys can count this.' : `${percent(moved)} % of ${sharding ? 'sharded ' : ''}keys would ${abandons ? 'be lost' : 'move'}.`}
      ${abandons ? nothing : html`<bdi>${style(node).name}</bdi> would own ${percent(share)} %.`}${backend === 'replicated' ? ' Replicas move too.' : ''}</p>
    ${note ? html`<p class="note" role="alert">${note}</p>` : nothing}
    ${command(text)}${flowList(flows, style)}`;
}

/** Renders the running move or resync, or else the form for planning a change. */
export function change({ fleet, kind, plan }, ids, style, actions) {
  if (fleet.move) return movePanel(fleet, style);
  if (fleet.refills.length) return resyncPanel(fleet, style);
  const submit = event => {
    event.preventDefault();
    actions.plan(Object.fromEntries(new FormData(event.target)));
  };
  return panel('change', 'What if', html`
    <form @submit=${submit} @input=${() => actions.plan()}>
      <select name="change" aria-label="Change" @change=${event => actions.kind(event.target.value)}>
        ${[['add', 'Add'], ['remove', 'Remove'], ['weight', 'Reweight']].map(([value, name]) => html`
          <option value=${value} ?selected=${value === kind}>${name}</option>`)}
      </select>
      ${kind === 'add'
        ? html`<input name="node" aria-label="The new node" required autocomplete="off"
            placeholder=${fleet.backend === 'cluster' ? 'HOST:PORT' : 'new node'}>`
        : html`<select name="node" aria-label="Node">${ids.map(id => html`<option value=${id}>${style(id).name}</option>`)}</select>`}
      ${kind === 'remove' ? nothing : html`
        <input name="weight" aria-label="Weight" title="Weight" type="number" min="0" max="1000" step="any" value=${kind === 'add' ? 1 : 2} required>`}
      <button>Plan</button>
      ${plan ? html`<button type="button" aria-label="Discard the plan" @click=${() => actions.plan()}>×</button>` : nothing}
    </form>
    ${plan ? planned(plan, style, fleet) : html`<p class="hint">See what a change would move, and copy its command. This page changes nothing.</p>`}`);
}

function holders({ router: { owners, servedBy, replication } }, style) {
  const stored = replication ? owners : owners.slice(0, 1);
  const state = ({ state, replication: copy }) => state !== 'up' ? state : copy && copy.state !== 'in-sync' ? 'out of sync' : '';
  return html`
    <ul role="list">${stored.map((holder, i) => html`
      <li class="line">${named(style(holder.node))} <small>${i ? 'replica' : 'owner'}</small> <em>${state(holder)}</em></li>`)}
    </ul>
    <p class="line" role="status">${servedBy === null ? html`<em>Nobody serves it now.</em>` : html`<small>served by</small> ${named(style(servedBy))}`}</p>`;
}

const byteLength = text => new TextEncoder().encode(text).length;
export const isKeyTooLong = key => byteLength(key) > MAX_KEY_BYTES;

function lookupResult({ key, found }, style) {
  if (!key) return html`<p class="hint">Its owner, its replicas, and who serves it now.</p>`;
  if (isKeyTooLong(key)) return html`
    <p class="problem" role="alert">This key has ${count(byteLength(key))} bytes, and the page looks up at most ${count(MAX_KEY_BYTES)}. Use clockwise owner.</p>`;
  return found ? holders(found, style) : html`<p class="hint">Waiting for the router…</p>`;
}

export const lookup = (view, style, actions) => panel('lookup', 'Find a key', html`
  <input aria-label="Key" placeholder="user:42" autocomplete="off" spellcheck="false" @input=${event => actions.find(event.target.value)}>
  ${lookupResult(view, style)}`);

function hotKeyName({ key, keyBase64, keyLength, digest }) {
  if (keyLength === undefined) return `hidden (${digest})`;
  const [name, shownBytes] = key === undefined ? [`${keyBase64} (Base64)`, atob(keyBase64).length] : [escapeInvisible(key), byteLength(key)];
  return shownBytes < keyLength ? `${name}… (${count(keyLength)} bytes)` : name;
}

const hotKey = (key, style) => html`<li>
  <p class="line">${badge(style(key.node))} <bdi class="key">${hotKeyName(key)}</bdi></p>
  <small>${count(Math.round(key.commandsPerSecond))}/s, ${percent(key.partOfNode, 0)} % of its node: ${key.cached ? 'the near cache answers' : REMEDIES[key.remedy]}</small></li>`;

export const hotKeys = ({ hotKeys: { detect, count: total, keys } }, style) => panel('hot', total ? `${plural(total, 'hot key')} *` : 'Hot keys *', total
  ? html`
    ${keys[0].keyLength === undefined ? html`<p><small>To see names, use <code>up --show-keys</code> or <code>hotKeys.names</code>.</small></p>` : nothing}
    <ul>${keys.map(key => hotKey(key, style))}</ul>
    ${total > keys.length ? html`<p class="hint">Use clockwise hot for the other ${count(total - keys.length)}.</p>` : nothing}`
  : html`<p class="hint">${detect ? 'No key is hot.' : 'Detection is turned off.'}</p>`);

/** Lists the rejections that raise a warning. The headline and the node table already show outages. */
export function rejections({ rejectionHistory, unshardCommand }) {
  const warnings = rejectionHistory.filter(({ severity }) => severity === 'warning');
  return warnings.length ? panel('rejections', 'Rejected commands, last 24 hours', html`
    ${unshardCommand ? html`<p>To keep their keys together: ${command(unshardCommand)}</p>` : nothing}<ul>${warnings.map(each => html`
    <li><p><b>${each.command}</b> <small>${each.reason} · ${count(each.count)} in total · last at ${time(each.lastAt)} · example from ${each.client}</small></p>
      <p class="key">${escapeInvisible(each.example)}</p>
      <p>Remedy: ${each.remedy}</p></li>`)}</ul>`) : nothing;
}

/** Shows since when a fleet with one node has checked its traffic, and what would fail on several nodes. */
export function rehearsal({ rehearsal: state }) {
  if (!state) return nothing;
  const { since, warning, failures, unshardCommand } = state;
  return panel('rejections rehearsal', 'Rehearsal for several nodes', html`
    <p>${since ? `Traffic has been checked since ${time(since)}.` : 'No traffic has been checked.'}
      ${failures.length ? 'On several nodes, these commands would fail.' : since ? 'No command would fail on several nodes.' : nothing}</p>
    ${warning ? html`<p class="note">Warning: ${warning}.</p>` : nothing}
    ${unshardCommand ? html`<p>To keep their keys together: ${command(unshardCommand)}</p>` : nothing}
    ${failures.length ? html`<ul>${failures.map(each => html`
      <li><p><b>${each.command}</b> <small>would be ${each.outcome === 'split' ? 'split' : 'refused'} · ${count(each.count)} in total · last at ${time(each.lastAt)}${each.resolvable ? '' : ' · unsharding does not help'}</small></p>
        <p class="key">${escapeInvisible(each.example)}</p></li>`)}</ul>` : nothing}`);
}

export const routers = ({ routers: seen, routerCount }) => panel('routers', routerCount > 1 ? plural(routerCount, 'router') : 'Routers', seen.length
  ? html`<ul>${seen.map(({ name, host, own, version, state }) => html`
      <li class="line"><bdi title=${name}>${host}${own ? ' (this one)' : ` ${name}`}</bdi>
        ${version === null ? nothing : html`<small>version ${version}</small>`} <em>${ROUTERS[state]}</em></li>`)}
      ${routerCount > seen.length ? html`<li>and ${count(routerCount - seen.length)} more</li>` : nothing}</ul>`
  : html`<p class="hint">No node has listed them.</p>`);

/** Every command of the history names the same topology, whose path would push the change itself out of sight. */
const withoutTopology = text => text.replace(/ (?:-t|--topology)[ =](?:'[^']*'|[^\s'])+/, '');

/** Renders a version. Its command is left out if it is an earlier step of the command above. */
function historyEntry({ version, when, who, command: text, state, nodes, outcome }, newer) {
  const repeats = state !== 'plain' && text === newer?.command;
  return html`
    <li><b>${version}</b> ${outcome ? html`<em class=${outcome}>move ${outcome}</em>` : nothing}
      <small>${when ? time(when) : 'written by hand'} · ${state === 'plain' ? plural(nodes, 'node') : state}</small>
      ${when && !repeats ? html`<p title="${who}: ${text}"><bdi>${unbrokenOptions(withoutTopology(text))}</bdi></p>` : nothing}</li>`;
}

export const history = ({ history: entries, backend }) => panel('history', 'History', entries.length
  ? html`<ol>${entries.map((entry, i) => historyEntry(entry, entries[i - 1]))}</ol>`
  : html`<p class="hint">${backend === 'cluster' ? 'A Redis Cluster keeps none.' : 'None was read.'}</p>`);
