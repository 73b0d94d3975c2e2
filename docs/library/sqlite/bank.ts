/** The tables, commands and queries of a bank. */

import type { Definition } from './sqlite-machine.js';

export const bank: Definition = {
  schema: `
    CREATE TABLE accounts (
      name TEXT PRIMARY KEY,
      balance INTEGER NOT NULL CHECK (balance >= 0)
    ) STRICT;
    CREATE TABLE transfers (
      id INTEGER PRIMARY KEY,
      payer TEXT NOT NULL REFERENCES accounts,
      payee TEXT NOT NULL REFERENCES accounts,
      amount INTEGER NOT NULL CHECK (amount > 0),
      memo TEXT NOT NULL
    ) STRICT`,
  commands: {
    openAccount(sql, name, balance) {
      sql('INSERT INTO accounts (name, balance) VALUES (?, ?)', name, balance);
    },
    transfer(sql, payer, payee, amount, memo) {
      const insert = 'INSERT INTO transfers (payer, payee, amount, memo) VALUES (?, ?, ?, ?)';
      sql(insert, payer, payee, amount, memo);
      sql('UPDATE accounts SET balance = balance + ? WHERE name = ?', amount, payee);
      sql('UPDATE accounts SET balance = balance - ? WHERE name = ?', amount, payer);
    },
  },
  queries: {
    account: (sql, name) => sql('SELECT * FROM accounts WHERE name = ?', name)[0],
    payments: (sql, payer) => sql('SELECT * FROM transfers WHERE payer = ? ORDER BY id', payer),
  },
};
