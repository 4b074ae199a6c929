//! Reports invariants and changes of leadership to Touchstone.

use std::fs::File;
use std::io::Write;
use std::sync::LazyLock;

use serde_json::{Value, json};

static EVENTS: LazyLock<Option<File>> = LazyLock::new(|| {
    let path = std::env::var_os("TOUCHSTONE_EVENTS")?;
    Some(File::options().create(true).append(true).open(path).expect("cannot open TOUCHSTONE_EVENTS"))
});

pub fn report(events: &[Value]) {
    let Some(mut file) = EVENTS.as_ref() else { return };
    let lines: String = events.iter().map(|event| format!("{event}\n")).collect();
    file.write_all(lines.as_bytes()).expect("cannot write to TOUCHSTONE_EVENTS");
}

pub fn agree(key: String, value: Value) -> Value {
    json!({"kind": "agree", "key": key, "value": value})
}

pub fn monotonic(key: &str, value: u64) -> Value {
    json!({"kind": "monotonic", "key": key, "value": value})
}
