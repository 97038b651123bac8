// node calls.js LIBRARY MODE PORT: makes the calls that ClientProcess asks for, by ioredis or
// node-redis, set up as docs/clients.md advises.
'use strict';
const readline = require('node:readline');

const host = '127.0.0.1';

// Both libraries want a listener for connections that break. What counts is a call that fails.
const ignore = () => {};

const libraries = {
  ioredis(mode, port) {
    const Redis = require('ioredis');
    const scaleReads = mode === 'STANDBY_READS' ? 'slave' : 'master';
    const client = mode === 'ONE_SERVER'
      ? new Redis({host, port})
      : new Redis.Cluster([{host, port}], {scaleReads});
    return client.on('error', ignore);
  },

  'node-redis'(mode, port) {
    const {createClient, createCluster} = require('redis');
    const url = `redis://${host}:${port}`;
    const client = mode === 'ONE_SERVER'
      ? createClient({url})
      : createCluster({
        rootNodes: [{url}],
        useReplicas: mode === 'STANDBY_READS',
        topologyRefreshOnReconnectionAttemptStrategy: 100,
      });
    return client.on('error', ignore).connect();
  },
};

async function answer(client, line) {
  const [id, method, ...words] = line.split('\t');
  try {
    const value = await client[method](...words);
    console.log(value === null ? `${id}\tabsent` : `${id}\tvalue\t${value}`);
  } catch (error) {
    console.log(`${id}\terror\t${error.constructor.name}: ${error.message.replace(/\s+/g, ' ')}`);
  }
}

async function main(library, mode, port) {
  const client = await libraries[library](mode, Number(port));
  readline.createInterface({input: process.stdin})
    .on('line', line => answer(client, line))
    .on('close', () => process.exit());
}

main(...process.argv.slice(2));
