// The node table of the fleet view, with the least healthy nodes first.
import { html, nothing, svg } from './lit-html.js';
import { badge, count, max, percent, plural } from './parts.js';

const POINTS_PER_MINUTE = 6, WIDTH = 90, HEIGHT = 20, MAX_LOAD_RATIO = 2.5;
const UNITS = ['B', 'KB', 'MB', 'GB', 'TB'], NONE = '–';
const SYNC = { 'out-of-sync': 'out of sync', joining: 'resyncing', promoting: 'resyncing' };

function bytes(number) {
  const power = Math.min(UNITS.length - 1, Math.floor(Math.log10(Math.max(1, number)) / 3)), size = number / 1000 ** power;
  return `${size.toFixed(size < 10 && power ? 1 : 0)} ${UNITS[power]}`;
}

/** Draws a sparkline of up to 15 minutes. All nodes share one scale. */
function sparkline({ history, commandsPerSecond }, { top, span }) {
  const rates = [...history, commandsPerSecond];
  const points = rates.map((rate, i) => `${WIDTH - (rates.length - 1 - i) * WIDTH / span} ${(HEIGHT * (1 - rate / top)).toFixed(1)}`);
  return html`<svg class="trend" viewBox="-2 -2 ${WIDTH + 4} ${HEIGHT + 4}" aria-hidden="true">
    ${svg`<path class="ground" d="M0 ${HEIGHT}H${WIDTH}" /><path d="M${points.join('L')}h.01" />`}</svg>`;
}

function row(node, style, scale) {
  const down = ['down', 'flushed', 'returning'].includes(node.state);
  const state = node.state === 'up' ? SYNC[node.sync] : node.state.replace('flushed', 'restarted or flushed');
  const width = times => `width:${(100 * Math.min(1, times / MAX_LOAD_RATIO)).toFixed(1)}%`;
  return html`
    <tr class=${down ? 'down' : ''}>
      <th scope="row"><div>
        ${badge(style, down ? 'hollow' : '')}
        <span class="who"><bdi title=${style.name}>${style.name}</bdi>
          ${state ? html`<small title=${node.cause}><em>${state}</em> ${node.state === 'drained' ? '' : node.cause}</small>` : nothing}</span>
      </div></th>
      <td class="right">${percent(node.share)} %${node.storedShare > node.share ? html`<small class="stored">stores ${percent(node.storedShare)} %</small>` : nothing}</td>
      <td><div class="load">
        <span class="bar ${style.colour}"><i .style=${width(down ? 0 : node.times ?? 0)}></i><i class="line" .style=${width(1)}></i></span>
        <b>${down || node.times === null ? NONE : `${node.times.toFixed(node.times < 9.95 ? 1 : 0)}×`}</b>
      </div></td>
      <td><div class="rate ${style.colour}">${sparkline(node, scale)}<span>${count(node.commandsPerSecond)}</span></div></td>
      <td class="right ${node.errorsPerSecond ? 'errors' : ''}">${count(node.errorsPerSecond < 10 ? node.errorsPerSecond : Math.round(node.errorsPerSecond))}</td>
      <td class="right">${node.p99Millis === null ? NONE : `≤ ${node.p99Millis < 10 ? node.p99Millis.toPrecision(2) : count(Math.round(node.p99Millis))} ms`}</td>
      <td class="right">${node.countedUnder ? html`<small title=${node.countedUnder}>see <bdi>${node.countedUnder}</bdi></small>` : node.keys === null ? NONE : count(node.keys)}</td>
      <td class="right">${node.bytes === null ? NONE : bytes(node.bytes)}${node.limit ? html`<small>of ${bytes(node.limit)}</small>` : nothing}</td>
    </tr>`;
}

export function nodesOf({ nodes, nodeCount, method, sharding, commandsPerSecond, port }, ids, style) {
  const place = new Map(ids.map((id, i) => [id, i]));
  const listed = nodes.toSorted((a, b) => b.trouble - a.trouble || place.get(a.id) - place.get(b.id));
  const top = Math.max(1, max(nodes.flatMap(node => [...node.history, node.commandsPerSecond])));
  const minutes = [1, 5].find(limit => nodes.every(node => node.history.length <= limit * POINTS_PER_MINUTE)) ?? 15;
  return html`
    <section class="nodes" aria-label="Nodes">
      <div class="scroll" tabindex="0" role="group" aria-label="The nodes, the worst first">
        <table>
          <thead><tr>
            <th>${plural(nodeCount, 'node')}</th><th class="right">Share</th><th>Load / share *</th><th>Commands/s, ${minutes} min *</th>
            <th class="right">Errors/s *</th><th class="right">p99 *</th><th class="right">Keys</th><th class="right">Memory</th>
          </tr></thead>
          <tbody>${listed.map(node => row(node, style(node.id), { top, span: minutes * POINTS_PER_MINUTE }))}</tbody>
        </table>
      </div>
      <p class="hint">* This router’s commands alone, in the last 10 s. Shares are ${method}.
        ${sharding ? html`They cover only the sharded keys. All other keys are on <bdi>${sharding.unshardedNode}</bdi>.` : nothing}
        ${nodeCount > nodes.length ? `${plural(nodeCount - nodes.length, 'more node')} are not listed.` : nothing}
        ${commandsPerSecond ? nothing : html`No load yet. Try <code>redis-benchmark -p ${port} -t get -r 1000</code>`}</p>
    </section>`;
}
