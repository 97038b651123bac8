// The other end of ClientProcess: a call is a line, and so is its outcome.
'use strict';
const readline = require('node:readline');

async function answer(target, line) {
  const [id, method, ...words] = line.split('\t');
  try {
    const value = await target[method](...words);
    console.log(value === null ? `${id}\tabsent` : `${id}\tvalue\t${value}`);
  } catch (error) {
    const text = String(error.message).replace(/\s+/g, ' ');
    console.log(`${id}\terror\t${error.constructor.name}: ${text}`);
  }
}

exports.answerAll = target => readline.createInterface({input: process.stdin})
  .on('line', line => answer(target, line))
  .on('close', () => process.exit());
