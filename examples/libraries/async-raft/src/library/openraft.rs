//! Implements the traits of openraft 0.6.8.

use std::fmt::Debug;
use std::io::Cursor;
use std::ops::RangeBounds;

pub use openraft as raft;
use raft::async_trait::async_trait;
use raft::raft::{InstallSnapshotRequest, InstallSnapshotResponse, VoteRequest, VoteResponse};
use raft::{
    AppendEntriesRequest, AppendEntriesResponse, Config, EffectiveMembership, EntryPayload, HardState, InitialState,
    LogId, RaftNetwork, RaftStorage, Snapshot, SnapshotMeta, SnapshotPolicy, StateMachineChanges, StorageError,
};

use crate::network::{Message, Network};
use crate::store::Store;
use crate::{Reply, Request};

pub type Entry = raft::Entry<Request>;
type Result<T> = std::result::Result<T, StorageError>;

/// The log is never compacted, so the methods for snapshots are unreachable.
pub fn build_config(max_payload_entries: u64) -> anyhow::Result<Config> {
    let never = u32::MAX.into();
    let snapshot_policy = SnapshotPolicy::LogsSinceLast(never);
    Ok(Config { max_payload_entries, snapshot_policy, max_applied_log_to_keep: never, ..Config::default() }
        .validate()?)
}

pub fn index_of(entry: &Entry) -> u64 {
    entry.log_id.index
}

pub fn term_of(entry: &Entry) -> u64 {
    entry.log_id.term
}

pub fn request_of(entry: &Entry) -> Option<&Request> {
    match &entry.payload {
        EntryPayload::Normal(request) => Some(request),
        _ => None,
    }
}

fn membership_of(entry: &Entry) -> Option<EffectiveMembership> {
    match &entry.payload {
        EntryPayload::Membership(members) => {
            Some(EffectiveMembership { log_id: entry.log_id, membership: members.clone() })
        }
        _ => None,
    }
}

#[async_trait]
impl RaftNetwork<Request> for Network {
    async fn send_append_entries(
        &self,
        target: u64,
        rpc: AppendEntriesRequest<Request>,
    ) -> anyhow::Result<AppendEntriesResponse> {
        self.call(target, Message::AppendEntries(rpc)).await
    }

    async fn send_vote(&self, target: u64, rpc: VoteRequest) -> anyhow::Result<VoteResponse> {
        self.call(target, Message::Vote(rpc)).await
    }

    async fn send_install_snapshot(
        &self,
        _: u64,
        _: InstallSnapshotRequest,
    ) -> anyhow::Result<InstallSnapshotResponse> {
        unreachable!()
    }
}

#[async_trait]
impl RaftStorage<Request, Reply> for Store {
    type SnapshotData = Cursor<Vec<u8>>;

    async fn get_membership_config(&self) -> Result<EffectiveMembership> {
        let latest = self.state().log.values().rev().find_map(membership_of);
        Ok(latest.unwrap_or_else(|| InitialState::new_initial(self.id).last_membership))
    }

    async fn get_initial_state(&self) -> Result<InitialState> {
        let Some(hard_state) = self.read_hard_state().await? else { return Ok(InitialState::new_initial(self.id)) };
        Ok(InitialState {
            last_log_id: self.last_id_in_log().await?,
            last_applied: self.last_applied_state().await?.0,
            hard_state,
            last_membership: self.get_membership_config().await?,
        })
    }

    async fn save_hard_state(&self, hard_state: &HardState) -> Result<()> {
        self.save(hard_state);
        Ok(())
    }

    async fn read_hard_state(&self) -> Result<Option<HardState>> {
        Ok(self.state().hard_state.clone())
    }

    async fn get_log_entries<R: RangeBounds<u64> + Clone + Debug + Send + Sync>(&self, range: R) -> Result<Vec<Entry>> {
        Ok(self.entries(range))
    }

    async fn try_get_log_entries<R: RangeBounds<u64> + Clone + Debug + Send + Sync>(
        &self,
        range: R,
    ) -> Result<Vec<Entry>> {
        Ok(self.entries(range))
    }

    async fn try_get_log_entry(&self, index: u64) -> Result<Option<Entry>> {
        Ok(self.state().log.get(&index).cloned())
    }

    async fn first_id_in_log(&self) -> Result<Option<LogId>> {
        Ok(self.state().log.values().next().map(|entry| entry.log_id))
    }

    /// Nothing is purged, so replication can always start before the first entry.
    async fn first_known_log_id(&self) -> Result<LogId> {
        Ok(LogId::default())
    }

    async fn last_id_in_log(&self) -> Result<LogId> {
        Ok(self.state().log.values().last().map(|entry| entry.log_id).unwrap_or_default())
    }

    async fn last_applied_state(&self) -> Result<(LogId, Option<EffectiveMembership>)> {
        let last_applied = self.state().last_applied;
        let applied = self.entries(..=last_applied);
        Ok((applied.last().map(|entry| entry.log_id).unwrap_or_default(), applied.iter().rev().find_map(membership_of)))
    }

    async fn delete_logs_from<R: RangeBounds<u64> + Clone + Debug + Send + Sync>(&self, range: R) -> Result<()> {
        self.delete(range.start_bound().cloned(), range.end_bound().cloned());
        Ok(())
    }

    async fn append_to_log(&self, entries: &[&Entry]) -> Result<()> {
        self.append(entries.iter().copied().cloned().collect());
        Ok(())
    }

    async fn apply_to_state_machine(&self, entries: &[&Entry]) -> Result<Vec<Reply>> {
        Ok(self.apply(entries.iter().map(|entry| (index_of(entry), request_of(entry).cloned())).collect()))
    }

    async fn get_current_snapshot(&self) -> Result<Option<Snapshot<Self::SnapshotData>>> {
        Ok(None)
    }

    async fn do_log_compaction(&self) -> Result<Snapshot<Self::SnapshotData>> {
        unreachable!()
    }

    async fn begin_receiving_snapshot(&self) -> Result<Box<Self::SnapshotData>> {
        unreachable!()
    }

    async fn finalize_snapshot_installation(
        &self,
        _: &SnapshotMeta,
        _: Box<Self::SnapshotData>,
    ) -> Result<StateMachineChanges> {
        unreachable!()
    }
}
