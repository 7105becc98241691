// The node table of the fleet view, with the least healthy nodes first.
import { html, nothing, svg } from './lit-html.js';
import { badge, count, escapeInvisible, max, percent, plural } from './parts.js';

const POINTS_PER_MINUTE = 6, WIDTH = 90, HEIGHT = 20, MAX_LOAD_RATIO = 2.5, MAX_PREFIXES = 20;
const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'], NONE = '–';
const SYNC = { 'out-of-sync': 'out of sync', joining: 'resyncing', promoting: 'resyncing' };

/** Formats a size like the CLI. */
function bytes(number) {
  const power = Math.min(UNITS.length - 1, Math.floor(Math.log2(Math.max(1, number)) / 10)), size = number / 1024 ** power;
  return `${size.toFixed(size >= 99.95 || Number.isInteger(size) ? 0 : 1)} ${UNITS[power]}`;
}

/** Draws a sparkline of up to 15 minutes. All nodes share one scale. */
function sparkline({ rateHistory = [], commandsPerSecond }, { top, span }) {
  const rates = [...rateHistory, commandsPerSecond];
  const points = rates.map((rate, i) => `${WIDTH - (rates.length - 1 - i) * WIDTH / span} ${(HEIGHT * (1 - rate / top)).toFixed(1)}`);
  return html`<svg class="trend" viewBox="-2 -2 ${WIDTH + 4} ${HEIGHT + 4}" aria-hidden="true">
    ${svg`<path class="ground" d="M0 ${HEIGHT}H${WIDTH}" /><path d="M${points.join('L')}h.01" />`}</svg>`;
}

/** Renders a node's name, address and state. The default scheme is left out, as is an address that repeats the name. */
function rowHeader({ id, address, primary, cause = '' }, style, state, down) {
  const server = primary ? `${primary}, primary of ${address}` : address?.replace(/^redis:\/\//, '') ?? id;
  return html`
    <th scope="row"><div>
      ${badge(style, down ? 'hollow' : '')}
      <span class="who"><bdi>${style.name}</bdi>
        ${server === id ? nothing : html`<small class="address">${escapeInvisible(server).split(/(?<=[,.:])/).map(part => html`${part}<wbr>`)}</small>`}
        ${state ? html`<small><em>${state}</em> ${state === 'drained' ? '' : cause}</small>` : nothing}</span>
    </div></th>`;
}

const joiningRow = (node, style) => html`
  <tr class="joining">${rowHeader(node, style)}<td colspan="7"><em>joining</em> It owns no keys until the cutover.</td></tr>`;

function row(node, style, scale, unsharded, leaving) {
  const down = ['down', 'flushed', 'returning'].includes(node.state);
  const health = node.state === 'up' ? SYNC[node.sync] : node.state.replace('flushed', 'restarted or flushed');
  const state = [health, leaving && 'leaving'].filter(Boolean).join(', ');
  const width = times => `width:${(100 * Math.min(1, times / MAX_LOAD_RATIO)).toFixed(1)}%`;
  return html`
    <tr class=${down ? 'down' : ''}>
      ${rowHeader(node, style, state, down)}
      <td class="right" data-label="Share">${percent(node.share)} %${unsharded ? html`<small class="stored"><em>+ unsharded</em></small>` : nothing}${node.storedShare > node.share ? html`<small class="stored">stores ${percent(node.storedShare)} %</small>` : nothing}</td>
      <td data-label="Load / share *">${unsharded ? html`<div class="load"><small>not comparable</small></div>` : html`<div class="load">
        <span class="bar ${style.colour}"><i .style=${width(down ? 0 : node.loadRatio ?? 0)}></i><i class="line" .style=${width(1)}></i></span>
        <b>${down || node.loadRatio === null ? NONE : `${node.loadRatio.toFixed(node.loadRatio < 9.95 ? 1 : 0)}×`}</b>
      </div>`}</td>
      <td data-label="Commands/s *"><div class="rate ${style.colour}">${sparkline(node, scale)}<span>${count(node.commandsPerSecond)}</span></div></td>
      <td class="right ${node.errorsPerSecond ? 'errors' : ''}" data-label="Errors/s *">${count(node.errorsPerSecond < 10 ? node.errorsPerSecond : Math.round(node.errorsPerSecond))}</td>
      <td class="right" data-label="p99 *">${node.p99Millis === null ? NONE : `≤ ${node.p99Millis < 10 ? node.p99Millis.toPrecision(2) : count(Math.round(node.p99Millis))} ms`}</td>
      <td class="right" data-label="Keys">${node.countedUnder ? html`<small>see <bdi>${escapeInvisible(node.countedUnder)}</bdi></small>` : node.keys === null ? NONE : count(node.keys)}</td>
      <td class="right" data-label="Memory">${node.usedBytes === null ? NONE : bytes(node.usedBytes)}${node.maxBytes ? html`<small>of ${bytes(node.maxBytes)}</small>` : nothing}</td>
    </tr>`;
}

function shardingNote({ shardPrefixes, shardPrefixesHex, followTags, unshardedNode }) {
  const prefixes = [...shardPrefixes, ...shardPrefixesHex.map(hex => `{ hex: ${hex} }`)];
  return html`
  <p class="sharding">Shard prefixes:
    ${prefixes.length ? prefixes.slice(0, MAX_PREFIXES).map(prefix => html`<code dir="auto">${escapeInvisible(prefix)}</code> `) : 'none.'}
    ${prefixes.length > MAX_PREFIXES ? `and ${count(prefixes.length - MAX_PREFIXES)} more.` : nothing}
    <span>${followTags ? 'Keys follow their hash tags. ' : nothing}All other keys are on <bdi>${escapeInvisible(unshardedNode)}</bdi>, in addition to its share.</span></p>`;
}

export function nodesOf({ nodes, nodeCount, move, databases, shareMethod, sharding, commandsPerSecond, port }, ids, style) {
  const place = new Map(ids.map((id, i) => [id, i]));
  const { joining = [], leaving = [] } = move ?? {};
  const listed = nodes.filter(node => node.state !== 'drained' || !joining.some(({ id }) => id === node.id))
    .sort((a, b) => b.severity - a.severity || place.get(a.id) - place.get(b.id));
  const top = Math.max(1, max(nodes.flatMap(node => [...node.rateHistory ?? [], node.commandsPerSecond])));
  const minutes = [1, 5].find(limit => nodes.every(node => (node.rateHistory?.length ?? 0) <= limit * POINTS_PER_MINUTE)) ?? 15;
  const rows = list => list.map(node => row(node, style(node.id), { top, span: minutes * POINTS_PER_MINUTE }, node.id === sharding?.unshardedNode, leaving.includes(node.id)));
  return html`
    <section class="nodes" aria-label="Nodes">
      <div class="scroll" tabindex="0" role="group" aria-label="The nodes, the worst first">
        <table>
          <thead><tr>
            <th>${plural(nodeCount, 'node')}${joining.length ? `, ${joining.length} joining` : ''}${leaving.length ? `, ${leaving.length} leaving` : ''}</th>
            <th class="right">Share</th><th>Load / share *</th><th>Commands/s, ${minutes} min *</th>
            <th class="right">Errors/s *</th><th class="right">p99 *</th><th class="right">Keys</th><th class="right">Memory</th>
          </tr></thead>
          <tbody>
            ${rows(listed.filter(node => node.severity))}
            ${joining.map(node => joiningRow(node, style(node.id)))}
            ${rows(listed.filter(node => !node.severity))}
          </tbody>
        </table>
      </div>
      ${sharding ? shardingNote(sharding) : nothing}
      ${databases > 1 ? html`<p class="databases">${databases} databases. The key counts cover all of them.</p>` : nothing}
      <p class="hint">* This router’s commands alone, in the last 10 s. Shares are ${shareMethod}.
        ${sharding ? 'They cover only the sharded keys. The ring assumes a fair load for the unsharded node.' : nothing}
        ${move ? 'Until a move has cleaned up, its keys are counted at both servers.' : nothing}
        ${nodeCount > nodes.length ? `${plural(nodeCount - nodes.length, 'more node')} are not listed.` : nothing}
        ${commandsPerSecond ? nothing : html`No load yet. Try <code>redis-benchmark -p ${port} -t get -r 1000</code>`}</p>
    </section>`;
}
