//! An example node for mutex-ledger. It implements specs/README.md and specs/mutex-ledger/README.md.

mod ledger;
mod link;

use std::collections::{BTreeMap, VecDeque};
use std::error::Error;
use std::time::Duration;

use serde::Deserialize;
use serde_json::{Value, json};

use ledger::{Block, HashProfile, Ledger};
use link::Message;

type Link = link::Link<Node>;

const NOT_SUPPORTED: u32 = 10;
const MALFORMED_REQUEST: u32 = 12;
const TX_CONFLICT: u32 = 30;

#[derive(Deserialize)]
struct Init {
    node_ids: Vec<String>,
    config: Config,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Config {
    balances: BTreeMap<String, i64>,
    hold_ms: u64,
    hash_profile: HashProfile,
}

#[derive(Clone, Deserialize, PartialEq)]
struct Transfer {
    tx: String,
    to: String,
    amount: i64,
}

/// A transfer is decided once, however many requests name its tx.
struct TransferState {
    transfer: Transfer,
    unanswered: Vec<Message>,
    response: Option<Value>,
}

#[derive(PartialEq)]
enum Phase {
    Idle,
    Requesting,
    InCriticalSection,
}

struct Node {
    peers: Vec<String>,
    hold_time: Duration,
    ledger: Ledger,
    /// Blocks that arrived before their predecessors.
    early_blocks: Vec<Block>,
    /// By tx.
    transfers: BTreeMap<String, TransferState>,
    /// The transfers that are not decided yet. The lock is requested for the first one.
    backlog: VecDeque<Transfer>,

    clock: u64,
    /// The last msg_id received, by node.
    last_msg_ids: BTreeMap<String, u64>,
    phase: Phase,
    request_number: u64,
    /// The stamps of pending lock requests, by node.
    queue: BTreeMap<String, u64>,
    /// The msg_id of our REQUEST, by each node that has not replied yet.
    awaited_replies: BTreeMap<String, u64>,
}

impl link::Node for Node {
    fn init(link: &mut Link, init: &Value) -> Self {
        let Init { node_ids, config } = Init::deserialize(init).expect("a well-formed init");
        Node {
            peers: node_ids.into_iter().filter(|id| *id != link.id).collect(),
            hold_time: Duration::from_millis(config.hold_ms),
            ledger: Ledger::new(config.balances, config.hash_profile),
            early_blocks: Vec::new(),
            transfers: BTreeMap::new(),
            backlog: VecDeque::new(),
            clock: 0,
            last_msg_ids: BTreeMap::new(),
            phase: Phase::Idle,
            request_number: 0,
            queue: BTreeMap::new(),
            awaited_replies: BTreeMap::new(),
        }
    }

    fn handle(&mut self, link: &mut Link, message: Message) {
        match message.body["type"].as_str().unwrap_or_default() {
            "REQUEST" | "REPLY" | "BLOCK" | "RELEASE" => self.on_peer_message(link, &message),
            "transfer" => self.on_transfer(link, message),
            "balance" => link.reply(&message, self.read_balance(&link.id)),
            "dump" => link.reply(&message, self.dump(&message.body)),
            "outcome" => link.reply(&message, self.find_outcome(&message.body)),
            other => link.reply(&message, error(NOT_SUPPORTED, &format!("unknown message type: {other}"))),
        }
        self.advance(link);
    }
}

// Lamport's mutual exclusion, and the critical section.
impl Node {
    /// Requests the lock if a transfer is waiting, and enters the critical section as soon as that is allowed.
    fn advance(&mut self, link: &mut Link) {
        if self.phase == Phase::Idle && !self.backlog.is_empty() {
            self.phase = Phase::Requesting;
            self.request_number += 1;
            let stamp = self.tick();
            self.queue.insert(link.id.clone(), stamp);
            link.event("request", json!({"request": self.request_number, "clock": stamp, "tx": self.backlog[0].tx}));
            let request = json!({"request": self.request_number, "stamp": stamp});
            self.awaited_replies = self.broadcast(link, "REQUEST", request);
        }
        if self.phase == Phase::Requesting && self.awaited_replies.is_empty() && self.is_first_in_queue(&link.id) {
            self.phase = Phase::InCriticalSection;
            let clock = self.tick();
            link.event("enter", json!({"request": self.request_number, "clock": clock}));
            link.after(self.hold_time, Self::decide_and_leave);
        }
    }

    fn is_first_in_queue(&self, id: &str) -> bool {
        let own_stamp = self.queue[id];
        self.queue.iter().all(|(node, stamp)| (own_stamp, id) <= (*stamp, node.as_str()))
    }

    fn decide_and_leave(&mut self, link: &mut Link) {
        let transfer = self.backlog.pop_front().expect("the lock was requested for a transfer");
        let response = self.decide(link, &transfer);

        let clock = self.tick();
        link.event("leave", json!({"request": self.request_number, "clock": clock}));
        self.phase = Phase::Idle;
        self.queue.remove(&link.id);
        self.broadcast(link, "RELEASE", json!({"request": self.request_number}));

        let state = self.transfers.get_mut(&transfer.tx).expect("a transfer in the backlog has a state");
        for request in state.unanswered.drain(..) {
            link.reply(&request, response.clone());
        }
        state.response = Some(response);
        self.advance(link);
    }

    /// Applies or refuses a transfer. It runs in the critical section, where the local ledger is up to date.
    fn decide(&mut self, link: &mut Link, transfer: &Transfer) -> Value {
        let Transfer { tx, to, amount } = transfer;
        if self.ledger.contains(tx) {
            return error(TX_CONFLICT, &format!("another account has already used tx {tx}"));
        }
        let own = self.ledger.accounts[&link.id];
        if own.balance < *amount {
            let refusal = json!({
                "request": self.request_number, "tx": tx,
                "account": link.id, "version": own.version, "balance": own.balance,
            });
            link.event("refuse", refusal);
            return json!({
                "type": "transfer_ok", "result": "refused", "tx": tx,
                "account": link.id, "version": own.version, "balance": own.balance,
            });
        }
        let block = self.ledger.build_block(&link.id, to, *amount, tx);
        let legs = self.ledger.append(&block);
        link.event("block", json!(block));
        self.broadcast(link, "BLOCK", json!(block));
        json!({"type": "transfer_ok", "result": "applied", "tx": tx, "account": link.id, "legs": legs})
    }

    fn on_peer_message(&mut self, link: &mut Link, message: &Message) {
        let Message { src, body, .. } = message;
        let stamp = body["stamp"].as_u64().unwrap_or(0);
        let clock_if_absent = if body["type"] == "REQUEST" { stamp } else { 0 };
        let sender_clock = body["clock"].as_u64().unwrap_or(clock_if_absent);
        self.clock = self.clock.max(sender_clock) + 1;

        let msg_id = body["msg_id"].as_u64().expect("a message has a msg_id");
        let is_duplicate = self.last_msg_ids.get(src).is_some_and(|last| msg_id <= *last);
        if is_duplicate {
            return;
        }
        self.last_msg_ids.insert(src.clone(), msg_id);

        match body["type"].as_str().unwrap_or_default() {
            "REQUEST" => {
                self.queue.insert(src.clone(), stamp);
                link.reply(message, json!({"type": "REPLY", "clock": self.tick()}));
            }
            "REPLY" if self.awaited_replies.get(src).copied() == body["in_reply_to"].as_u64() => {
                self.awaited_replies.remove(src);
            }
            "RELEASE" => {
                self.queue.remove(src);
            }
            "BLOCK" => self.on_block(link, Block::deserialize(body).expect("a well-formed BLOCK")),
            _ => {} // a REPLY to an earlier request
        }
    }

    /// Each link is FIFO, but blocks from different nodes can arrive out of order.
    fn on_block(&mut self, link: &mut Link, block: Block) {
        self.early_blocks.push(block);
        while let Some(index) = self.early_blocks.iter().position(|block| block.height <= self.ledger.height + 1) {
            let block = self.early_blocks.remove(index);
            if self.ledger.is_valid_next(&block) {
                self.ledger.append(&block);
                link.event("block", json!(block));
            } else {
                link.event("reject", json!(block));
            }
        }
    }

    /// Sends a message to every other node, and returns the msg_ids by node.
    fn broadcast(&mut self, link: &mut Link, message_type: &str, mut body: Value) -> BTreeMap<String, u64> {
        body["type"] = json!(message_type);
        let mut msg_ids = BTreeMap::new();
        for peer in self.peers.clone() {
            body["clock"] = json!(self.tick());
            let msg_id = link.send(&peer, body.clone());
            msg_ids.insert(peer, msg_id);
        }
        msg_ids
    }

    fn tick(&mut self) -> u64 {
        self.clock += 1;
        self.clock
    }
}

// Requests from clients and from the harness.
impl Node {
    fn on_transfer(&mut self, link: &mut Link, request: Message) {
        let Some(transfer) = self.parse_transfer(&request.body) else {
            link.reply(&request, error(MALFORMED_REQUEST, "expected a tx, a positive amount and another account"));
            return;
        };
        let Some(state) = self.transfers.get_mut(&transfer.tx) else {
            self.backlog.push_back(transfer.clone());
            let tx = transfer.tx.clone();
            self.transfers.insert(tx, TransferState { transfer, unanswered: vec![request], response: None });
            return;
        };
        if state.transfer != transfer {
            link.reply(&request, error(MALFORMED_REQUEST, "the tx is already used by another transfer"));
        } else if let Some(response) = &state.response {
            link.reply(&request, response.clone());
        } else {
            state.unanswered.push(request);
        }
    }

    fn parse_transfer(&self, body: &Value) -> Option<Transfer> {
        let transfer = Transfer::deserialize(body).ok()?;
        let is_valid = !transfer.tx.is_empty() && transfer.amount > 0 && self.peers.contains(&transfer.to);
        is_valid.then_some(transfer)
    }

    fn read_balance(&self, id: &str) -> Value {
        let own = self.ledger.accounts[id];
        json!({"type": "balance_ok", "result": "read", "account": id, "version": own.version, "balance": own.balance})
    }

    fn dump(&self, body: &Value) -> Value {
        let after = match body.get("after") {
            None => "",
            Some(Value::String(after)) => after,
            Some(_) => return error(MALFORMED_REQUEST, "expected an account as after"),
        };
        let mut accounts = Vec::new();
        for (name, account) in &self.ledger.accounts {
            if name.as_str() > after {
                accounts.push(json!({"account": name, "version": account.version, "balance": account.balance}));
            }
        }
        json!({"type": "dump_ok", "accounts": accounts, "more": false})
    }

    fn find_outcome(&self, body: &Value) -> Value {
        let Some(tx) = body["tx"].as_str() else {
            return error(MALFORMED_REQUEST, "expected a tx");
        };
        let response = self.transfers.get(tx).and_then(|state| state.response.as_ref());
        let outcome = match response {
            _ if self.ledger.contains(tx) => "applied",
            Some(response) if response["result"] == "refused" => "never",
            _ => "unknown",
        };
        json!({"type": "outcome_ok", "tx": tx, "outcome": outcome})
    }
}

fn error(code: u32, text: &str) -> Value {
    json!({"type": "error", "code": code, "text": text})
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn Error>> {
    link::serve::<Node>().await
}
