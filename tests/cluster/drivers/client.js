// SPDX-License-Identifier: GPL-2.0-or-later
// The node-postgres client of clients.py. It creates its pool with the code in vouch's note.
const [connectionString, notes] = process.argv.slice(2)
const pool = require('vm').runInNewContext(notes.match(/new Pool\(.*\)/)[0], { Pool: require('pg').Pool, connectionString })

pool.options.idleTimeoutMillis = 0 // The tests expect one session for each client.
pool.on('error', (error) => console.log('idle', error.message))
require('readline').createInterface({ input: process.stdin }).on('line', (text) =>
  pool.query({ text, rowMode: 'array' }).then(
    (result) => console.log('ok', result.rows[0][0]),
    (error) => console.log('error', error.message)))
