//! Connects a node of any system to Touchstone: sends messages and local events over NATS.
//!
//! Handlers and timers run one at a time and never await, so a node needs no locks, and its order evidence is exact.

use std::collections::BTreeMap;
use std::error::Error;
use std::time::Duration;
use std::{env, process};

use async_nats::{Client, ConnectOptions, Event, HeaderMap, ServerAddr};
use percent_encoding::percent_decode_str;
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::signal::unix::{SignalKind, signal};
use tokio::time::{Instant, sleep_until};
use tokio_stream::StreamExt;

/// A panic in a method or a timer ends the process.
pub trait Node: Sized {
    /// Creates the node from the body of the first `init`. The link replies to every `init`.
    fn init(link: &mut Link<Self>, init: &Value) -> Self;

    /// Handles every other message.
    fn handle(&mut self, link: &mut Link<Self>, message: Message);
}

#[derive(Deserialize)]
pub struct Message {
    pub src: String,
    pub body: Value,
    /// The number of this delivery, which a `recv` event names.
    #[serde(skip)]
    pub delivery: u64,
}

struct Publication {
    subject: String,
    headers: HeaderMap,
    payload: String,
}

type Timer<N> = Box<dyn FnOnce(&mut N, &mut Link<N>)>;

pub struct Link<N> {
    pub id: String,
    /// A node that consumes deliveries out of order clears this, and reports each one with a `recv` event instead.
    pub consumes_in_order: bool,
    out_prefix: String,
    events_subject: String,
    last_delivery: u64,
    last_msg_id: u64,
    publication_count: u64,
    outbox: Vec<Publication>,
    timer_count: u64,
    /// By deadline, and then in the order of creation.
    timers: BTreeMap<(Instant, u64), Timer<N>>,
}

impl<N> Link<N> {
    /// Sends a message and returns its `msg_id`.
    pub fn send(&mut self, dest: &str, mut body: Value) -> u64 {
        self.last_msg_id += 1;
        body["msg_id"] = json!(self.last_msg_id);
        let subject = format!("{}.{dest}", self.out_prefix);
        self.publish(subject, json!({"src": self.id, "dest": dest, "body": body}));
        self.last_msg_id
    }

    pub fn reply(&mut self, request: &Message, mut body: Value) {
        body["in_reply_to"] = request.body["msg_id"].clone();
        self.send(&request.src, body);
    }

    /// Reports a local event: something that the harness cannot see in the node's messages.
    pub fn event(&mut self, kind: &str, mut fields: Value) {
        fields["kind"] = json!(kind);
        self.publish(self.events_subject.clone(), fields);
    }

    /// Calls `timer` once, after the delay.
    pub fn after(&mut self, delay: Duration, timer: impl FnOnce(&mut N, &mut Link<N>) + 'static) {
        self.timer_count += 1;
        let deadline = Instant::now() + delay;
        self.timers.insert((deadline, self.timer_count), Box::new(timer));
    }

    /// Messages and events share one queue and one sequence number, Ts-Seq.
    fn publish(&mut self, subject: String, content: Value) {
        self.publication_count += 1;
        let mut headers = HeaderMap::new();
        headers.insert("Ts-Seq", self.publication_count.to_string());
        if self.consumes_in_order {
            headers.insert("Ts-Seen", self.last_delivery.to_string());
        }
        self.outbox.push(Publication { subject, headers, payload: content.to_string() });
    }

    /// Waits until the earliest timer is due, or forever if there is none.
    async fn next_timer(&mut self) -> Timer<N> {
        let Some(earliest) = self.timers.first_entry() else {
            return std::future::pending().await;
        };
        let (deadline, _) = *earliest.key();
        sleep_until(deadline).await;
        earliest.remove()
    }
}

/// Runs a node until SIGTERM or a lost connection.
pub async fn serve<N: Node>() -> Result<(), Box<dyn Error>> {
    let mut link = Link {
        id: read_variable("TOUCHSTONE_NODE")?,
        consumes_in_order: true,
        out_prefix: read_variable("TOUCHSTONE_OUT")?,
        events_subject: read_variable("TOUCHSTONE_EVENTS")?,
        last_delivery: 0,
        last_msg_id: 0,
        publication_count: 0,
        outbox: Vec::new(),
        timer_count: 0,
        timers: BTreeMap::new(),
    };
    let broker = connect().await?;
    let mut inbox = broker.subscribe(read_variable("TOUCHSTONE_IN")?).await?;
    let mut sigterm = signal(SignalKind::terminate())?;
    let mut node: Option<N> = None;
    loop {
        tokio::select! {
            biased;
            _ = sigterm.recv() => return Ok(()),
            timer = link.next_timer() => timer(node.as_mut().expect("only a node sets timers"), &mut link),
            Some(delivery) = inbox.next() => deliver(&mut node, &mut link, parse_delivery(&delivery)?),
        }
        for Publication { subject, headers, payload } in link.outbox.drain(..) {
            broker.publish_with_headers(subject, headers, payload.into()).await?;
        }
    }
}

fn deliver<N: Node>(node: &mut Option<N>, link: &mut Link<N>, message: Message) {
    link.last_delivery = message.delivery;
    if message.body["type"] == "init" {
        node.get_or_insert_with(|| N::init(link, &message.body));
        link.reply(&message, json!({"type": "init_ok"}));
    } else {
        node.as_mut().expect("init is delivered first").handle(link, message);
    }
}

fn parse_delivery(delivery: &async_nats::Message) -> Result<Message, Box<dyn Error>> {
    let mut message: Message = serde_json::from_slice(&delivery.payload)?;
    let number = delivery.headers.as_ref().and_then(|headers| headers.get("Ts-Delivery"));
    message.delivery = number.ok_or("a delivery has no Ts-Delivery")?.as_str().parse()?;
    Ok(message)
}

async fn connect() -> Result<Client, Box<dyn Error>> {
    let address: ServerAddr = read_variable("TOUCHSTONE_NATS_URL")?.parse()?;
    // async-nats has no option that turns reconnecting off, so the process ends first.
    let mut options = ConnectOptions::new().event_callback(|event| async move {
        eprintln!("NATS: {event}");
        if matches!(event, Event::Disconnected) {
            process::exit(0);
        }
    });
    // async-nats does not read a token from the URL.
    if let Some(token) = address.username() {
        options = options.token(percent_decode_str(token).decode_utf8()?.into_owned());
    }
    if let Ok(user) = env::var("TOUCHSTONE_NATS_USER") {
        options = options.user_and_password(user, read_variable("TOUCHSTONE_NATS_PASSWORD")?);
    }
    Ok(options.connect(address).await?)
}

fn read_variable(name: &str) -> Result<String, String> {
    env::var(name).map_err(|_| format!("{name} is not set. Let Touchstone start this node, with --node."))
}
