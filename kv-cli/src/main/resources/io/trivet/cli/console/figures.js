// The row of figures above the map: totals over all shards.

import {el} from './dom.js';
import {bytes, count, duration, percent, sum, time} from './format.js';
import {lag, load, past, primaryOf, sparkline, standbysOf} from './series.js';

const NONE = '–';
const DISK_WARNING = 0.85;

const figure = (name, ...value) => el('div.card', el('dt', name), el('dd', value));
const copiesOf = (shards) => shards.flatMap((shard) => shard.copies);

export function figures(picture) {
  const {kind, shards} = picture;
  const primaries = shards.map(primaryOf).filter(Boolean);
  const part = () => primaries.length < shards.length && el('small', 'available shards only');
  return [
    figure('Commands per second', count(load(shards)), sparkline(past.map((each) => load(each.shards)))),
    latency(),
    hitRate(),
    clients(shards),
    figure('Keys', count(sum(primaries, (copy) => copy.keys)), part()),
    memory(picture),
    disk(picture),
    backup(picture),
    kind !== 'single' && replicationLag(shards),
    mirrorLag(primaries),
    tier(shards),
  ];
}

/**
 * How much two counters of the primaries grew over the kept pictures. A step across a failover or a
 * reset of the counters is skipped.
 */
function growth(first, second) {
  const steps = past.slice(1).flatMap((picture, i) => picture.shards.flatMap((shard) => {
    const earlier = past[i].shards.find(({number}) => number === shard.number);
    const [before, now] = [earlier && primaryOf(earlier), primaryOf(shard)];
    if (!now || before?.node !== now.node) return [];
    const step = [now[first] - before[first], now[second] - before[second]];
    return step.every((each) => each >= 0) ? [step] : [];
  }));
  return [sum(steps, ([one]) => one), sum(steps, ([, other]) => other)];
}

function latency() {
  const [calls, us] = growth('calls', 'callsUs');
  const mean = us < calls ? '<1 µs' : duration(us / calls / 1e6);
  return figure('Latency', calls ? mean : NONE, el('small', calls ? 'mean execution time' : 'no recent commands'));
}

function hitRate() {
  const [hits, misses] = growth('hits', 'misses');
  const reads = hits + misses;
  return figure('Hit rate', reads ? `${Math.floor((1000 * hits) / reads) / 10}%` : NONE,
    el('small', reads ? `${count(hits)} of ${count(reads)} reads` : 'no recent reads'));
}

/** Each copy also counts the connection on which the console asked it. */
function clients(shards) {
  const copies = copiesOf(shards);
  const blocked = sum(copies, (copy) => copy.blockedClients);
  return figure('Clients', count(sum(copies, (copy) => copy.clients && copy.clients - 1)),
    blocked > 0 && el('small', `${count(blocked)} blocked`));
}

/** Standbys take memory too, and count against the limit of their node. */
function memory({kind, nodes, shards}) {
  const copies = copiesOf(shards);
  const used = (some) => bytes(sum(some, (copy) => copy.usedBytes));
  const notes = kind === 'single'
    ? [copies[0].limitBytes > 0 && `of ${bytes(copies[0].limitBytes)}`]
    : [`all reachable copies; primaries ${used(shards.map(primaryOf).filter(Boolean))}`, fullest(nodes, shards)];
  return figure('Memory used', used(copies), ...notes.filter(Boolean).map((note) => el('small', note)));
}

function disk({kind, shards}) {
  const share = (copy) => 1 - copy.diskFreeBytes / copy.diskBytes;
  const [top] = copiesOf(shards).filter((copy) => copy.diskBytes > 0).sort((one, other) => share(other) - share(one));
  if (!top) return figure('Disk used', NONE);
  return figure('Disk used', share(top) >= DISK_WARNING ? el('b.warn', percent(share(top))) : percent(share(top)),
    el('small', `${kind === 'single' ? '' : `${top.node}: `}${bytes(top.diskFreeBytes)} free of ${bytes(top.diskBytes)}`));
}

/** A backup covers all shards, and the members that were primaries then remember it. */
function backup({nodes, shards}) {
  const copies = copiesOf(shards);
  if (copies.some((copy) => !copy.isPersistent)) return figure('Last backup', NONE, el('small', 'persistence is off'));
  const atSeconds = Math.max(0, ...copies.map((copy) => copy.lastBackupSeconds ?? 0));
  const nowSeconds = Math.max(0, ...nodes.map((node) => node.nowUs ?? 0)) / 1e6;
  const isComplete = copies.every((copy) => copy.lastBackupSeconds !== undefined);
  const age = `${duration(Math.max(1, Math.round(nowSeconds - atSeconds)))} ago`;
  return figure('Last backup', atSeconds ? age : isComplete ? el('b.warn', 'None') : 'Unknown',
    atSeconds > 0 && el('small', time(atSeconds * 1000)),
    copies.some((copy) => copy.isArchiveFailing) && el('small', el('b.warn', 'WAL archiving is failing')));
}

function mirrorLag(primaries) {
  const linked = primaries.filter((copy) => copy.linkLagMs !== undefined);
  return linked.length > 0 && figure('Mirror lag', lag(Math.max(...linked.map((copy) => copy.linkLagMs))),
    linked.some((copy) => copy.brokenLinks > 0) && el('small', el('b.warn', 'a link is broken')));
}

/** Each copy reports the figures of its whole node. */
function tier(shards) {
  const tiered = copiesOf(shards).filter((copy) => copy.tierRemoteBytes !== undefined);
  const nodes = [...new Map(tiered.map((copy) => [copy.node, copy])).values()];
  return nodes.length > 0 && figure('Remote data, all copies', bytes(sum(nodes, (node) => node.tierRemoteBytes)),
    el('small', `${bytes(sum(nodes, (node) => node.tierLocalBytes))} local`),
    el('small', `${count(sum(nodes, (node) => node.tierReads))} reads, mean up to ${lag(Math.max(...nodes.map((node) => node.tierReadUs)) / 1000)}`),
    nodes.some((node) => node.isTierFailing || node.tierMissingPacks > 0) && el('small', el('b.warn', 'see kv tier status')));
}

function replicationLag(shards) {
  const lags = shards.flatMap(standbysOf).map((copy) => copy.lagMs).filter((ms) => ms !== undefined);
  const missing = sum(shards, (shard) => shard.requiredCopies - 1) - lags.length;
  return figure('Replication lag', lags.length ? lag(Math.max(...lags)) : NONE,
    missing > 0 && el('small', `${count(missing)} disconnected`));
}

/** The copies on a node share its limit: each tells what the others leave of it. */
function fullest(nodes, shards) {
  const [top] = nodes.flatMap(({id}) => {
    const copies = shards.flatMap((shard) => shard.copies).filter((copy) => copy.node === id && copy.limitBytes > 0);
    const used = sum(copies, (copy) => copy.usedBytes);
    return copies.length ? [{id, used, limit: used + Math.min(...copies.map((copy) => copy.limitBytes - copy.usedBytes))}] : [];
  }).sort((one, other) => other.used / other.limit - one.used / one.limit);
  return top && `fullest node ${top.id}: ${bytes(top.used)} of ${bytes(top.limit)}`;
}
