//! Requests and replies as lines of JSON over TCP. As in HTTP/1.1, a connection carries one request at a time, and is
//! closed if its caller gives up. No request is sent twice.

use std::future::Future;
use std::sync::Mutex;
use std::time::Duration;

use anyhow::{Context, Result};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::{sleep, timeout};

use crate::Request;
use crate::library::raft::raft::{AppendEntriesRequest, VoteRequest};

const REQUEST_TIMEOUT: Duration = Duration::from_secs(1);
/// async-raft repeats a failed request at once, so a refused connection is reported only after this time.
const CONNECT_BACKOFF: Duration = Duration::from_millis(50);

/// What members send to each other.
#[derive(Serialize, Deserialize)]
pub enum Message {
    AppendEntries(AppendEntriesRequest<Request>),
    Vote(VoteRequest),
    Forwarded(Request),
}

struct Connection(BufReader<TcpStream>);

impl Connection {
    fn new(stream: TcpStream) -> Result<Self> {
        stream.set_nodelay(true)?;
        Ok(Self(BufReader::new(stream)))
    }

    async fn send(&mut self, value: Value) -> Result<()> {
        Ok(self.0.write_all(format!("{value}\n").as_bytes()).await?)
    }

    async fn receive<T: DeserializeOwned>(&mut self) -> Result<T> {
        let mut line = String::new();
        self.0.read_line(&mut line).await?;
        Ok(serde_json::from_str(line.strip_suffix('\n').context("the connection was closed")?)?)
    }
}

/// Answers each request with the result of `handle`. If that fails or takes too long, the outcome is unknown.
pub async fn serve<T, F>(listener: TcpListener, handle: impl Fn(T) -> F + Copy + Send + 'static) -> Result<()>
where
    T: DeserializeOwned + Send,
    F: Future<Output = Result<Value>> + Send,
{
    loop {
        let Ok(mut connection) = Connection::new(listener.accept().await?.0) else { continue };
        tokio::spawn(async move {
            while let Ok(request) = connection.receive().await {
                let result = timeout(REQUEST_TIMEOUT, handle(request)).await.unwrap_or_else(|error| Err(error.into()));
                let reply = result.unwrap_or_else(|error| json!({"error": "unknown", "text": error.to_string()}));
                if connection.send(reply).await.is_err() {
                    break;
                }
            }
        });
    }
}

struct Peer {
    address: String,
    idle: Mutex<Vec<Connection>>,
}

pub struct Network(Vec<Peer>);

impl Network {
    pub fn new(addresses: &[&str]) -> Self {
        Self(addresses.iter().map(|address| Peer { address: address.to_string(), idle: Mutex::default() }).collect())
    }

    pub async fn call<T: DeserializeOwned>(&self, target: u64, message: Message) -> Result<T> {
        let peer = &self.0[target as usize];
        let result = timeout(REQUEST_TIMEOUT, peer.call(message)).await?;
        if result.is_err() {
            // The peer may have restarted, which breaks the other connections too.
            peer.idle.lock().unwrap().clear();
        }
        result
    }
}

impl Peer {
    async fn call<T: DeserializeOwned>(&self, message: Message) -> Result<T> {
        let idle = self.idle.lock().unwrap().pop();
        let mut connection = match idle {
            Some(connection) => connection,
            None => self.connect().await?,
        };
        connection.send(json!(message)).await?;
        let reply = connection.receive().await?;
        self.idle.lock().unwrap().push(connection);
        Ok(reply)
    }

    async fn connect(&self) -> Result<Connection> {
        let stream = TcpStream::connect(&self.address).await;
        if stream.is_err() {
            sleep(CONNECT_BACKOFF).await;
        }
        Connection::new(stream?)
    }
}
