use std::{collections::BTreeMap, env, sync::Mutex, time::Duration};

pub const GOSSIP_INTERVAL: Duration = Duration::from_millis(500);

static SUMS: Mutex<BTreeMap<String, u64>> = Mutex::new(BTreeMap::new());

fn field(line: &str, name: &str, ends: &[char]) -> String {
    let (_, rest) = line.split_once(&format!("\"{name}\":")).unwrap();
    rest.split(ends).next().unwrap().replace(['"', '['], "")
}

fn own_id() -> String {
    env::var("TOUCHSTONE_NODE").unwrap()
}

fn send(to: &str, fields: String) {
    println!(r#"{{"src":"{}","dest":"{to}","body":{{{fields}}}}}"#, own_id());
}

pub fn gossip() {
    let mut sums = SUMS.lock().unwrap().clone();
    let own = sums.remove(&own_id()).unwrap_or(0);
    for peer in sums.keys() {
        send(peer, format!(r#""type":"sum","value":{own}"#));
    }
}

pub fn handle(line: &str) {
    let text = |name| field(line, name, &[',', '}']);
    let number = |name| text(name).parse::<u64>().unwrap();
    let (id, has_race) = (own_id(), env::args().count() > 1);
    let mut value = String::new();
    match text("type").as_str() {
        "init" => {
            for node in field(line, "node_ids", &[']']).split(',') {
                SUMS.lock().unwrap().entry(node.into()).or_default();
            }
        }
        "add" if has_race => {
            let sum = SUMS.lock().unwrap()[&id] + number("delta");
            SUMS.lock().unwrap().insert(id, sum);
        }
        "add" => *SUMS.lock().unwrap().entry(id).or_default() += number("delta"),
        "read" => value = format!(r#","value":{}"#, SUMS.lock().unwrap().values().sum::<u64>()),
        _ => {
            let mut sums = SUMS.lock().unwrap();
            let sum = sums.entry(text("src")).or_default();
            *sum = number("value").max(*sum);
            return;
        }
    }
    send(&text("src"), format!(r#""type":"{}_ok","in_reply_to":{}{value}"#, text("type"), text("msg_id")));
}
