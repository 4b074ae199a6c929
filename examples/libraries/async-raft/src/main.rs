//! A `lin-kv` server on async-raft or openraft. It keeps its state in the current folder.

mod events;
#[cfg_attr(feature = "async-raft", path = "library/async_raft.rs")]
#[cfg_attr(feature = "openraft", path = "library/openraft.rs")]
mod library;
mod network;
mod store;

use std::sync::Arc;

use anyhow::{Result, bail};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tokio::net::TcpListener;

use library::raft::raft::ClientWriteRequest;
use library::raft::{AppData, AppDataResponse, ClientWriteError, Raft, RaftMetrics};
use network::{Message, Network};
use store::Store;

/// A client's request, and the content of a log entry.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "lowercase")]
pub enum Request {
    Read { key: Value },
    Write { key: Value, value: Value },
    Cas { key: Value, from: Value, to: Value },
}
impl AppData for Request {}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Reply(Value);
impl AppDataResponse for Reply {}

struct Server {
    id: u64,
    raft: Raft<Request, Reply, Network, Store>,
    network: Arc<Network>,
    store: Arc<Store>,
    workarounds: bool,
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<()> {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let [id, client_address, peer_addresses, max_payload_entries, workarounds] = &args[..] else {
        bail!("usage: raft-kv INDEX CLIENT_ADDRESS PEER_ADDRESS,... MAX_PAYLOAD_ENTRIES WORKAROUNDS");
    };
    let (id, workarounds): (u64, bool) = (id.parse()?, workarounds.parse()?);
    let addresses: Vec<&str> = peer_addresses.split(',').collect();
    let clients = TcpListener::bind(client_address).await?;
    let peers = TcpListener::bind(addresses[id as usize]).await?;

    let network = Arc::new(Network::new(&addresses));
    let store = Arc::new(Store::open(id, workarounds)?);
    let config = Arc::new(library::build_config(max_payload_entries.parse()?)?);
    let raft = Raft::new(id, config, network.clone(), store.clone());
    if store.state().hard_state.is_none() {
        raft.initialize((0..addresses.len() as u64).collect()).await?;
    }

    let server: &Server = Box::leak(Box::new(Server { id, raft, network, store, workarounds }));
    tokio::try_join!(
        network::serve(clients, move |request| server.handle_client(request)),
        network::serve(peers, move |message| server.handle_peer(message)),
        server.report_leadership(),
    )?;
    Ok(())
}

impl Server {
    /// Forwards the request if another member is known to lead.
    async fn handle_client(&self, request: Request) -> Result<Value> {
        match self.raft.current_leader().await {
            Some(leader) if leader != self.id => self.network.call(leader, Message::Forwarded(request)).await,
            _ => self.execute(request).await,
        }
    }

    async fn handle_peer(&self, message: Message) -> Result<Value> {
        Ok(match message {
            Message::AppendEntries(request) => json!(self.raft.append_entries(request).await?),
            Message::Vote(request) => json!(self.raft.vote(request).await?),
            Message::Forwarded(request) => self.execute(request).await?,
        })
    }

    async fn execute(&self, request: Request) -> Result<Value> {
        if let Request::Read { key } = &request {
            let term = self.established_term();
            if let Err(error) = self.raft.client_read().await {
                return Ok(failed(&error.to_string()));
            }
            // `client_read` is documented to ensure that a read is not stale. In both crates it also succeeds on a new
            // leader that has not applied the entries of earlier terms, and on one that it has just found to be
            // deposed. The workaround sends these reads through the log.
            if !self.workarounds || (term.is_some() && term == self.established_term()) {
                return Ok(self.store.state().read(key));
            }
        }
        match self.raft.client_write(ClientWriteRequest::new(request)).await {
            Ok(response) => Ok(response.data.0),
            Err(ClientWriteError::ForwardToLeader(..)) => Ok(failed("not the leader")),
            Err(error) => bail!("{error}"),
        }
    }

    /// The current term, if this member leads it and has applied one of its entries.
    fn established_term(&self) -> Option<u64> {
        let state = self.store.state();
        let applied_term = state.log.get(&state.last_applied).map(library::term_of);
        leading_term(&self.raft.metrics().borrow()).filter(|&term| applied_term == Some(term))
    }

    /// Returns an error when Raft shuts down.
    async fn report_leadership(&self) -> Result<()> {
        let mut metrics = self.raft.metrics();
        let mut reported = None;
        loop {
            let term = leading_term(&metrics.borrow_and_update());
            if term != reported {
                events::report(&match term {
                    Some(term) => {
                        vec![events::agree(format!("leader/{term}"), json!(self.id)), json!({"kind": "lead"})]
                    }
                    None => vec![json!({"kind": "resign"})],
                });
                reported = term;
            }
            if metrics.changed().await.is_err() {
                bail!("Raft has shut down");
            }
        }
    }
}

/// The state alone is not enough: a deposed leader of openraft publishes its successor's term before it steps down.
fn leading_term(metrics: &RaftMetrics) -> Option<u64> {
    (metrics.state.is_leader() && metrics.current_leader == Some(metrics.id)).then_some(metrics.current_term)
}

/// The reply to a request that has not taken effect and never will.
fn failed(text: &str) -> Value {
    json!({"error": "failed", "text": text})
}
