// Draws the picture: a verdict, the sums, and a map with a column for each node and a row for each shard.

import {byId, el, patch} from './dom.js';
import {figures} from './figures.js';
import {bytes, count, duration, percent, some, sum} from './format.js';
import {lag, load, past, primaryOf, remember, sparkline, standbysOf} from './series.js';

const KINDS = {single: 'Single node', group: 'Group', cluster: 'Cluster'};
const SLOTS = 16384;
const COLUMN_PX = 165;

const isFollowing = (copy) => copy.role === 'standby' && copy.isInSync;
const canFailOver = (shard) => standbysOf(shard).length > 0 && standbysOf(shard).every(isFollowing);
const isUnknown = (shard) => !primaryOf(shard) && shard.copies.some((copy) => copy.role === 'unknown');

/** How many standbys a shard lacks. A copy that a move is still filling is not needed yet. */
const lacking = (shard) => (primaryOf(shard)
  ? Math.max(0, shard.requiredCopies - 1 - standbysOf(shard).filter((copy) => copy.role !== 'down' && copy.isInSync).length)
  : 0);

export function drawPicture(picture) {
  remember(picture);
  const {kind, nodes, shards} = picture;
  const [tone, sentence] = verdict(picture);
  document.title = tone === 'good' ? 'Trivet' : `${sentence} · Trivet`;
  patch(byId('subject'), [
    KINDS[kind],
    kind !== 'single' && some(nodes.length, 'node'),
    kind === 'cluster' && some(shards.length, 'shard'),
  ].filter(Boolean).join(' · '));
  byId('verdict').className = tone;
  patch(byId('verdict'), sentence);
  patch(byId('actions'), picture.user && actions(picture));
  patch(byId('figures'), figures(picture));
  const hasRoom = byId('map').clientWidth >= COLUMN_PX * (nodes.length + 1);
  patch(byId('map'),
    el(`div.map.${hasRoom ? 'columns' : ''}`, {style: `--nodes: ${nodes.length}`},
      el('div.nodes', nodes.map(nodeCard)),
      shards.map((shard) => shardRow(picture, shard))));
  patch(byId('troubles'),
    changes(picture.activity),
    writeRefusals(kind, shards).map((refusal) => el('p.note.bad', refusal)),
    nodes.filter((node) => node.problem).map((node) => el(`p.note.${node.refusesUser ? 'warn' : 'bad'}`, el('b', node.id), ' ', node.problem)),
    shards.filter((shard) => shard.advice).map((shard) => el('p.note.warn', shard.advice)));
}

/** The running operation and the repairs of a cluster. */
function changes({operation, moves = [], repairs = [], repairsDue = [], obstacles = []}) {
  return [
    operation && el('div.note.operation', el('p', el('b', 'Running'), ` ${operation}`), moves.map((move) => el('p.quiet', move))),
    repairs.map((repair) => el('p.note.warn', el('b', 'Repairing'), ` ${repair}`)),
    repairsDue.map((due) => el('p.note.warn', due)),
    obstacles.map((obstacle) => el('p.note.bad', el('b', 'Paused:'), ` ${obstacle}`)),
  ];
}

function verdict({kind, nodes, shards}) {
  const unserved = shards.filter((shard) => !primaryOf(shard) && !isUnknown(shard));
  if (unserved.length && kind === 'single') return ['bad', 'Not serving'];
  const refusals = writeRefusals(kind, shards);
  if (unserved.some((shard) => !shard.copies.some((copy) => copy.writeRefusal))) {
    const slots = sum(unserved.flatMap((shard) => shard.slots), ([first, last]) => last - first + 1);
    return ['bad', kind === 'group' ? 'No primary is available' : `${count(slots)} of ${count(SLOTS)} slots are not served`];
  }
  if (refusals.length) return ['bad', refusals[0] + (refusals.length > 1 ? `; ${count(refusals.length - 1)} more below` : '')];
  const down = nodes.filter((node) => !node.isUp && !node.refusesUser).map((node) => node.id);
  const closed = nodes.filter((node) => node.refusesUser).map((node) => node.id);
  const behind = sum(shards, lacking);
  const worries = [
    down.length && `${down.join(', ')} ${down.length === 1 ? 'is' : 'are'} down`,
    closed.length && `${closed.join(', ')} ${closed.length === 1 ? 'refuses' : 'refuse'} this user`,
    behind && `${some(behind, 'standby')} ${behind === 1 ? 'is' : 'are'} not in sync`,
  ].filter(Boolean).join(' and ');
  if (shards.some(isUnknown)) return ['warn', `Status incomplete${worries && `: ${worries}`}`];
  if (worries) return ['warn', `Serving, but ${worries}`];
  if (kind === 'cluster' && shards.every((shard) => shard.requiredCopies === 1)) return ['good', 'All slots served, without standbys'];
  return ['good', {single: 'Serving', group: 'Serving, standby in sync', cluster: 'All slots served, all standbys in sync'}[kind]];
}

/** A sentence for each primary that refuses writes. */
function writeRefusals(kind, shards) {
  return shards.flatMap(({number, copies}) => copies.filter((copy) => copy.writeRefusal).map(({node, writeRefusal}) =>
    `${{single: 'The node', group: node, cluster: `Shard ${number} on ${node}`}[kind]} refuses writes: ${writeRefusal}`));
}

function actions(picture) {
  return [
    picture.kind !== 'single' && button(picture, 'Drill', picture.shards.every(canFailOver), {
      path: 'drill',
      question: 'Run a drill?',
      consequence: 'Each shard fails over to its standby and back while the console writes test keys. '
        + 'The console then verifies and deletes those keys. Client writes pause briefly at each failover.',
    }),
    button(picture, 'Back up', true, {
      path: 'backup',
      question: 'Take a backup?',
      consequence: 'All data is copied to the backup repository set by backup-to. Clients are served during the backup.',
    }),
  ];
}

/** One that cannot be used now keeps the focus, which a disabled one would lose. */
function button(picture, text, isPossible, {path, question, consequence, label = false}) {
  const isBusy = picture.jobs[0]?.state === 'running';
  return el('button', {
    'data-path': path,
    'data-question': question,
    'data-consequence': consequence,
    'aria-label': label,
    'aria-disabled': (isBusy || !isPossible) && 'true',
    title: isBusy ? 'Another action is running' : !isPossible && 'Requires standbys that are all in sync',
  }, text);
}

function nodeCard(node) {
  const head = el('h3', node.id, node.zone && el('span.zone', node.zone));
  const address = el('p.quiet', node.address);
  if (node.refusesUser) return el('div.node.warn', {'data-node': node.id}, head, address, el('p', el('b.warn', 'refuses this user')));
  if (!node.isUp) return el('div.node.bad', {'data-node': node.id}, head, address, el('p', el('b', 'down')));
  const cores = coresUsed(node);
  return el('div.node.good', {'data-node': node.id}, head, address,
    el('p', `CPU ${cores === undefined ? '…' : percent(cores)} · RAM ${bytes(node.residentBytes)}`),
    el('p.quiet', `${node.version} · up ${node.uptimeSeconds ? duration(node.uptimeSeconds) : '0 s'}`));
}

/** Over the last three pictures; undefined for a process that was not seen before. */
function coresUsed(node) {
  const cpu = (each) => each.userSeconds + each.systemSeconds;
  const before = past.slice(-4).map((each) => each.nodes.find(({id}) => id === node.id))
    .find((each) => each?.nowUs < node.nowUs && cpu(each) <= cpu(node));
  return before && (cpu(node) - cpu(before)) / ((node.nowUs - before.nowUs) / 1e6);
}

function shardRow(picture, shard) {
  const column = (id) => picture.nodes.findIndex((node) => node.id === id);
  const place = (id) => ({style: `--column: ${column(id)}`, 'data-node': id});
  const primary = primaryOf(shard);
  const box = (copy) => member(copy, place(copy.node), shard);
  const isPair = shard.copies.length === 2 && shard.voters.length === 1;
  return el(`div.shard.${isPair ? 'pair' : ''}`, {'data-shard': shard.number},
    shardHead(picture, shard),
    primary ? box(primary) : shard.copies.map(box),
    standbysOf(shard).map((standby, i) => [link(standby, column(primary.node), column(standby.node), i), box(standby)]),
    shard.voters.map((id) => voter(picture.nodes[column(id)], id, place(id))));
}

function voter(node, id, attributes) {
  const isUp = node?.isUp || node?.refusesUser;
  return el(`div.member.${isUp ? 'voter' : 'down'}`, attributes,
    role(isUp ? 'voter' : 'down', id), el('p.quiet', isUp ? 'witness, stores no data' : 'voter, unreachable'));
}

function shardHead(picture, shard) {
  const name = picture.kind === 'cluster' ? `Shard ${shard.number}` : 'All keys';
  const primary = primaryOf(shard);
  const successor = standbysOf(shard).map((standby) => standby.node).join(' or ');
  const whose = picture.kind === 'cluster' ? `shard ${shard.number}` : 'the group';
  return el('div.head',
    el('h3', name),
    picture.kind === 'cluster' && [
      el('p.quiet', `slots ${shard.slots.map((range) => range.join('–')).join(', ')}`),
      el('div.slots', shard.slots.map(([first, last]) =>
        el('i', {style: `left: ${(100 * first) / SLOTS}%; width: ${(100 * (last - first + 1)) / SLOTS}%`}))),
    ],
    picture.user && picture.kind !== 'single' && button(picture, 'Fail over', canFailOver(shard), {
      label: `Fail over ${whose}`,
      path: `hand-over/${shard.number}/${primary?.node}`,
      question: `Fail over ${whose}?`,
      consequence: `${successor} replaces ${primary?.node} as primary. Writes pause briefly and none is lost. `
        + 'Clients connected directly to the primary must reconnect.',
    }));
}

function member(copy, attributes, shard) {
  const box = (...lines) => el(`div.member.${copy.role}`, attributes, role(copy.role, copy.node), lines);
  const holds = el('p.quiet', `${some(copy.keys, 'key')} · ${bytes(copy.usedBytes ?? 0)}`);
  switch (copy.role) {
    case 'primary': {
      const loads = past.map((each) => load(each.shards.filter(({number}) => number === shard.number)));
      return box(el('p.rate', el('span', el('b', count(copy.commandsPerSecond)), ' /s'), sparkline(loads)),
        holds, copy.epoch && el('span.epoch', `epoch ${copy.epoch}`));
    }
    case 'standby':
      return box(el('p.rate', el(`b.${copy.isInSync ? '' : 'warn'}`, copy.isInSync ? 'in sync' : 'catching up')), holds);
    case 'waiting':
      return box(el('p.rate', el('b.warn', 'no primary')), holds);
    case 'unknown':
      return box(el('p.quiet', 'role not visible to this user'));
    default:
      return box(el('p.quiet', 'data copy, unreachable'));
  }
}

function role(name, node) {
  return el('p.role', el('b', name), el('span.on', ` on ${node}`));
}

/** The arrow from a primary to one of its standbys, each on a line of its own. */
function link(standby, from, to, line) {
  const isFlowing = standby.role !== 'down' && standby.lagBytes !== undefined;
  const tone = !isFlowing ? 'bad' : standby.isInSync ? 'good' : 'warn';
  return el(`div.link.${tone}.${from < to ? 'right' : 'left'}`,
    {style: `--from: ${Math.min(from, to)}; --to: ${Math.max(from, to)}; --line-index: ${line}`},
    el('span', isFlowing ? `lag ${lag(standby.lagMs)} · ${bytes(standby.lagBytes)}` : 'disconnected'));
}
