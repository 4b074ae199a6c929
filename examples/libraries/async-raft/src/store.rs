//! The log, the hard state and the registers. Each change is a line of a journal, synced before it takes effect.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{ErrorKind, Write};
use std::ops::{Bound, RangeBounds};
use std::sync::{Mutex, MutexGuard};

use anyhow::Result;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::library::raft::storage::HardState;
use crate::library::{Entry, index_of, request_of, term_of};
use crate::{Reply, Request, events};

const JOURNAL: &str = "journal";
const NEW_JOURNAL: &str = "journal.new";

#[derive(Serialize, Deserialize)]
enum Change {
    HardState(HardState),
    Append(Vec<Entry>),
    Delete(Bound<u64>, Bound<u64>),
    /// The index of each entry, and its request unless it is one of Raft's own.
    Apply(Vec<(u64, Option<Request>)>),
}

#[derive(Default)]
pub struct State {
    pub hard_state: Option<HardState>,
    pub log: BTreeMap<u64, Entry>,
    pub last_applied: u64,
    registers: BTreeMap<String, Value>,
}

impl State {
    pub fn read(&self, key: &Value) -> Value {
        self.registers.get(&key.to_string()).map_or(json!({"error": 20}), |value| json!({"value": value}))
    }

    /// Returns a reply for each entry that the change applies.
    fn update(&mut self, change: Change) -> Vec<Reply> {
        match change {
            Change::HardState(hard_state) => self.hard_state = Some(hard_state),
            Change::Append(entries) => self.log.extend(entries.into_iter().map(|entry| (index_of(&entry), entry))),
            Change::Delete(start, end) => self.log.retain(|index, _| !(start, end).contains(index)),
            Change::Apply(entries) => {
                return entries.into_iter().map(|(index, request)| Reply(self.apply(index, request))).collect();
            }
        }
        Vec::new()
    }

    fn apply(&mut self, index: u64, request: Option<Request>) -> Value {
        self.last_applied = index;
        let (key, value) = match request {
            None => return json!({}),
            Some(Request::Read { key }) => return self.read(&key),
            Some(Request::Write { key, value }) => (key, value),
            Some(Request::Cas { key, from, to }) => match self.registers.get(&key.to_string()) {
                None => return json!({"error": 20}),
                Some(value) if *value != from => return json!({"error": 22}),
                Some(_) => (key, to),
            },
        };
        self.registers.insert(key.to_string(), value);
        json!({})
    }
}

pub struct Store {
    pub id: u64,
    workarounds: bool,
    journal: File,
    state: Mutex<State>,
}

impl Store {
    pub fn open(id: u64, workarounds: bool) -> Result<Self> {
        let bytes = match fs::read(JOURNAL) {
            Err(error) if error.kind() == ErrorKind::NotFound => Vec::new(),
            result => result?,
        };
        let mut state = State::default();
        let mut length = 0;
        // Only the last line can be torn.
        for line in bytes.split_inclusive(|&byte| byte == b'\n').filter(|line| line.ends_with(b"\n")) {
            let Ok(change) = serde_json::from_slice(line) else { break };
            state.update(change);
            length += line.len();
        }
        // After a failed sync, a line may be readable although it never reaches the disk. A new copy is durable.
        let mut journal = File::create(NEW_JOURNAL)?;
        journal.write_all(&bytes[..length])?;
        journal.sync_all()?;
        fs::rename(NEW_JOURNAL, JOURNAL)?;
        File::open(".")?.sync_all()?;

        events::report(&[events::monotonic("term", state.hard_state.as_ref().map_or(0, |hard| hard.current_term))]);
        Ok(Self { id, workarounds, journal, state: Mutex::new(state) })
    }

    pub fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap()
    }

    pub fn entries(&self, range: impl RangeBounds<u64>) -> Vec<Entry> {
        // async-raft asks for ranges that end before they start, on which `BTreeMap::range` panics.
        let state = self.state();
        let tail = state.log.range((range.start_bound(), Bound::Unbounded));
        tail.take_while(|(index, _)| range.contains(index)).map(|(_, entry)| entry.clone()).collect()
    }

    pub fn save(&self, hard_state: &HardState) {
        self.persist(Change::HardState(hard_state.clone()));
        events::report(&[events::monotonic("term", hard_state.current_term)]);
    }

    pub fn append(&self, entries: Vec<Entry>) {
        self.persist(Change::Append(entries));
    }

    pub fn delete(&self, start: Bound<u64>, end: Bound<u64>) {
        let indexes: Vec<u64> = self.entries((start, end)).iter().map(index_of).collect();
        let applied = self.state().last_applied;
        let ok = indexes.iter().all(|&index| index > applied);
        let name = "applied entries are not deleted";
        events::report(&[json!({"kind": "assert", "name": name, "ok": ok, "indexes": indexes, "applied": applied})]);
        self.persist(Change::Delete(start, end));
    }

    /// After a change of leader, async-raft can skip committed entries or apply them twice. The workaround takes the
    /// entries from the log, and uses only the last index of `given`.
    pub fn apply(&self, given: Vec<(u64, Option<Request>)>) -> Vec<Reply> {
        let Some(&(last, _)) = given.last() else { return Vec::new() };
        let first = self.state().last_applied + 1;
        let (mut expected, mut reports) = (Vec::new(), Vec::new());
        for entry in self.entries(first..=last) {
            let (index, request) = (index_of(&entry), request_of(&entry));
            if request.is_some() && index < given[0].0 {
                eprintln!("Raft skipped entry {index}: {}", json!(request));
            }
            reports.push(events::agree(format!("entry/{index}"), json!({"term": term_of(&entry), "request": request})));
            expected.push((index, request.cloned()));
        }
        events::report(&reports);
        self.persist(Change::Apply(if self.workarounds { expected } else { given }))
    }

    /// A disk error ends the process.
    fn persist(&self, change: Change) -> Vec<Reply> {
        let mut state = self.state();
        (&self.journal).write_all(format!("{}\n", json!(change)).as_bytes()).expect("cannot write the journal");
        self.journal.sync_data().expect("cannot sync the journal");
        state.update(change)
    }
}
