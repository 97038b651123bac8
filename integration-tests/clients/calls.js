// node calls.js LIBRARY MODE PORT [PASSWORD]: makes the calls that ClientProcess asks for, by ioredis
// or node-redis, set up as docs/develop/clients.md advises.
'use strict';
const {answerAll} = require('./answers');

const host = '127.0.0.1';

// Both libraries want a listener for connections that break. What counts is a call that fails.
const ignore = () => {};

const libraries = {
  ioredis(mode, port, password) {
    const Redis = require('ioredis');
    const scaleReads = mode === 'STANDBY_READS' ? 'slave' : 'master';
    const client = mode === 'ONE_SERVER'
      ? new Redis({host, port, password})
      : new Redis.Cluster([{host, port}], {scaleReads, redisOptions: {password}});
    return client.on('error', ignore);
  },

  'node-redis'(mode, port, password) {
    const {createClient, createCluster} = require('redis');
    const url = `redis://${host}:${port}`;
    const client = mode === 'ONE_SERVER'
      ? createClient({url, password})
      : createCluster({
        rootNodes: [{url}],
        defaults: {password},
        useReplicas: mode === 'STANDBY_READS',
        topologyRefreshOnReconnectionAttemptStrategy: 100,
      });
    return client.on('error', ignore).connect();
  },
};

async function main(library, mode, port, password) {
  answerAll(await libraries[library](mode, Number(port), password));
}

main(...process.argv.slice(2));
