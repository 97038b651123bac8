// The recent pictures, and what the figures and the map both read from them.

import {el} from './dom.js';
import {duration, sum} from './format.js';

/** The last sixty pictures, the newest at the end. */
export const past = [];
const PAST = 60;

export const primaryOf = (shard) => shard.copies.find((copy) => copy.role === 'primary');
export const standbysOf = (shard) => (primaryOf(shard) ? shard.copies.filter((copy) => copy.role !== 'primary') : []);
export const lag = (ms) => (ms === 0 ? '0 ms' : duration(ms / 1000));
export const load = (shards) => sum(shards.flatMap((shard) => shard.copies), (copy) => copy.commandsPerSecond);

export function remember(picture) {
  past.push(picture);
  if (past.length > PAST) past.shift();
}

/** Values from 0 up, the newest at the right. */
export function sparkline(values) {
  const top = Math.max(100, ...values);
  const left = PAST - values.length;
  const line = values.map((value, i) => `${left + i},${(19 - (18 * value) / top).toFixed(1)}`).join('L');
  return el('svg.spark', {viewBox: `0 0 ${PAST - 1} 20`, preserveAspectRatio: 'none', 'aria-hidden': 'true'},
    el('path.area', {d: `M${left},20L${line}V20Z`}),
    el('path.line', {d: `M${line}`}));
}
