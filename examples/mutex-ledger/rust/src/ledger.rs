//! The chain of blocks, and the balance table that results from it.

use std::collections::{BTreeMap, BTreeSet};

use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum HashProfile {
    Netstring,
    Concatenation,
}

#[derive(Deserialize, Serialize)]
pub struct Block {
    pub height: u64,
    pub prev: String,
    pub hash: String,
    pub from: String,
    pub to: String,
    pub amount: i64,
    pub tx: String,
}

impl Block {
    fn compute_hash(&self, profile: HashProfile) -> String {
        let height = self.height.to_string();
        let amount = self.amount.to_string();
        let text = match profile {
            HashProfile::Netstring => {
                let fields = [&height, &self.prev, &self.from, &self.to, &amount, &self.tx];
                fields.map(|field| format!("{}:{field},", field.len())).concat()
            }
            HashProfile::Concatenation => format!("{}{}{amount}{}", self.from, self.to, self.prev),
        };
        let hash = digest(&SHA256, text.as_bytes());
        hash.as_ref().iter().map(|byte| format!("{byte:02x}")).collect()
    }
}

#[derive(Clone, Copy)]
pub struct Account {
    pub version: u64,
    pub balance: i64,
}

/// The state of one account after a block.
#[derive(Serialize)]
pub struct Leg {
    account: String,
    previous: u64,
    version: u64,
    balance: i64,
}

pub struct Ledger {
    pub height: u64,
    pub accounts: BTreeMap<String, Account>,
    profile: HashProfile,
    head_hash: String,
    applied_txs: BTreeSet<String>,
}

impl Ledger {
    pub fn new(balances: BTreeMap<String, i64>, profile: HashProfile) -> Self {
        let mut accounts = BTreeMap::new();
        for (name, balance) in balances {
            accounts.insert(name, Account { version: 0, balance });
        }
        Ledger { height: 0, accounts, profile, head_hash: "0".repeat(64), applied_txs: BTreeSet::new() }
    }

    pub fn contains(&self, tx: &str) -> bool {
        self.applied_txs.contains(tx)
    }

    /// Builds the block that would extend the chain.
    pub fn build_block(&self, from: &str, to: &str, amount: i64, tx: &str) -> Block {
        let mut block = Block {
            height: self.height + 1,
            prev: self.head_hash.clone(),
            hash: String::new(),
            from: from.to_owned(),
            to: to.to_owned(),
            amount,
            tx: tx.to_owned(),
        };
        block.hash = block.compute_hash(self.profile);
        block
    }

    pub fn is_valid_next(&self, block: &Block) -> bool {
        let extends_head = block.height == self.height + 1 && block.prev == self.head_hash;
        extends_head && block.hash == block.compute_hash(self.profile)
    }

    /// Returns the sender's leg, and then the recipient's.
    pub fn append(&mut self, block: &Block) -> [Leg; 2] {
        self.height = block.height;
        self.head_hash = block.hash.clone();
        self.applied_txs.insert(block.tx.clone());
        let debit = self.change_balance(&block.from, -block.amount);
        let credit = self.change_balance(&block.to, block.amount);
        [debit, credit]
    }

    fn change_balance(&mut self, name: &str, change: i64) -> Leg {
        let account = self.accounts.get_mut(name).expect("a block names known accounts");
        let previous = account.version;
        account.version += 1;
        account.balance += change;
        Leg { account: name.to_owned(), previous, version: account.version, balance: account.balance }
    }
}
