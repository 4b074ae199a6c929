//! Implements the traits of async-raft 0.6.1.

use std::io::Cursor;
use std::ops::Bound;

use anyhow::{Context, Result};
pub use async_raft as raft;
use raft::async_trait::async_trait;
use raft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, EntryPayload, InstallSnapshotRequest, InstallSnapshotResponse,
    MembershipConfig, VoteRequest, VoteResponse,
};
use raft::storage::{CurrentSnapshotData, HardState, InitialState};
use raft::{Config, RaftNetwork, RaftStorage, SnapshotPolicy};

use crate::network::{Message, Network};
use crate::store::Store;
use crate::{Reply, Request};

pub type Entry = raft::raft::Entry<Request>;

/// The log is never compacted, so the methods for snapshots are unreachable.
pub fn build_config(max_payload_entries: u64) -> Result<Config> {
    let never = SnapshotPolicy::LogsSinceLast(u32::MAX.into());
    Ok(Config::build("raft-kv".into()).max_payload_entries(max_payload_entries).snapshot_policy(never).validate()?)
}

pub fn index_of(entry: &Entry) -> u64 {
    entry.index
}

pub fn term_of(entry: &Entry) -> u64 {
    entry.term
}

pub fn request_of(entry: &Entry) -> Option<&Request> {
    match &entry.payload {
        EntryPayload::Normal(normal) => Some(&normal.data),
        _ => None,
    }
}

#[async_trait]
impl RaftNetwork<Request> for Network {
    async fn append_entries(&self, target: u64, rpc: AppendEntriesRequest<Request>) -> Result<AppendEntriesResponse> {
        self.call(target, Message::AppendEntries(rpc)).await
    }

    async fn vote(&self, target: u64, rpc: VoteRequest) -> Result<VoteResponse> {
        self.call(target, Message::Vote(rpc)).await
    }

    async fn install_snapshot(&self, _: u64, _: InstallSnapshotRequest) -> Result<InstallSnapshotResponse> {
        unreachable!()
    }
}

#[async_trait]
impl RaftStorage<Request, Reply> for Store {
    type Snapshot = Cursor<Vec<u8>>;
    type ShutdownError = std::io::Error;

    async fn get_membership_config(&self) -> Result<MembershipConfig> {
        let latest = self.state().log.values().rev().find_map(|entry| match &entry.payload {
            EntryPayload::ConfigChange(change) => Some(change.membership.clone()),
            _ => None,
        });
        Ok(latest.unwrap_or_else(|| MembershipConfig::new_initial(self.id)))
    }

    async fn get_initial_state(&self) -> Result<InitialState> {
        let membership = self.get_membership_config().await?;
        let state = self.state();
        let Some(hard_state) = state.hard_state.clone() else { return Ok(InitialState::new_initial(self.id)) };
        let (last_log_index, last_log_term) = state.log.values().last().map_or((0, 0), |last| (last.index, last.term));
        Ok(InitialState { last_log_index, last_log_term, last_applied_log: state.last_applied, hard_state, membership })
    }

    async fn save_hard_state(&self, hard_state: &HardState) -> Result<()> {
        self.save(hard_state);
        Ok(())
    }

    async fn get_log_entries(&self, start: u64, stop: u64) -> Result<Vec<Entry>> {
        Ok(self.entries(start..stop))
    }

    async fn delete_logs_from(&self, start: u64, stop: Option<u64>) -> Result<()> {
        self.delete(Bound::Included(start), stop.map_or(Bound::Unbounded, Bound::Excluded));
        Ok(())
    }

    async fn append_entry_to_log(&self, entry: &Entry) -> Result<()> {
        self.append(vec![entry.clone()]);
        Ok(())
    }

    async fn replicate_to_log(&self, entries: &[Entry]) -> Result<()> {
        self.append(entries.to_vec());
        Ok(())
    }

    async fn apply_entry_to_state_machine(&self, index: &u64, request: &Request) -> Result<Reply> {
        self.apply(vec![(*index, Some(request.clone()))]).pop().context("the entry was applied before")
    }

    async fn replicate_to_state_machine(&self, entries: &[(&u64, &Request)]) -> Result<()> {
        self.apply(entries.iter().map(|&(index, request)| (*index, Some(request.clone()))).collect());
        Ok(())
    }

    async fn get_current_snapshot(&self) -> Result<Option<CurrentSnapshotData<Self::Snapshot>>> {
        Ok(None)
    }

    async fn do_log_compaction(&self) -> Result<CurrentSnapshotData<Self::Snapshot>> {
        unreachable!()
    }

    async fn create_snapshot(&self) -> Result<(String, Box<Self::Snapshot>)> {
        unreachable!()
    }

    async fn finalize_snapshot_installation(
        &self,
        _: u64,
        _: u64,
        _: Option<u64>,
        _: String,
        _: Box<Self::Snapshot>,
    ) -> Result<()> {
        unreachable!()
    }
}
