//! The protocol by which a new version of the application takes effect. It is pure, and `model.rs` checks it.
//!
//! An upgraded replica is *on trial*: it serves, and keeps its journal in the old version. It has converted the last
//! snapshot of the old program, its *base*, and applies the later commands itself. Its state depends on that base. In a
//! long trial it writes a later base itself, which the model lacks.
//!
//! 1. Once all members run the new version, and a held one is confirmed, each reports its base in the log.
//! 2. A member with an earlier base than another fetches that snapshot, replays its commands, and reports again.
//! 3. The version takes effect at the report that makes all bases equal. Each replica then converts its journal.
//!
//! A replica that is rolled back withdraws its report before it serves or takes a snapshot. A replica that reaches the
//! activation from another base, as a later member does, fetches a peer's state.

#[cfg(all(test, feature = "check"))]
mod model;

use crate::quorum::ProcessSet;
use crate::runtime::env::invariant;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The engine commits the reports of one member in order, also across its restarts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) struct Report {
    member: usize,
    run: u64,
    /// The version of the membership. Any change voids the report, since a removed member may have supplied a base.
    epoch: u64,
    /// 0 withdraws the member's last report.
    pub version: u32,
    /// `None` if the member has no journal in the old version, like a machine on disk.
    base: Option<u64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) struct Activation {
    pub version: u32,
    /// The index of the last command of the previous version.
    pub index: u64,
    base: Option<u64>,
}

/// The replicated state of the protocol.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) struct Versions {
    reports: BTreeMap<usize, Report>,
    activations: Vec<Activation>,
    /// A held version that an operator has confirmed, until it takes effect. A snapshot stores it separately, because
    /// earlier releases read this struct.
    #[serde(skip)]
    confirmed: Option<u32>,
}

impl Versions {
    /// Applies a report that follows the command with this `index`.
    pub fn apply(&mut self, report: Report, index: u64, members: ProcessSet, epoch: u64) {
        self.reports.insert(report.member, report);
        let reports = || self.reports_for(report.version, epoch).filter(|it| members.contains(it.member.into()));
        let base = reports().find_map(|it| it.base);
        let is_agreed = reports().filter(|it| it.base.is_none() || it.base == base).count() == members.len();
        // A new cluster has no state to agree on, and must not wait for a founder that is down.
        if report.version > self.active() && (is_agreed || index == 0) {
            self.activations.push(Activation { version: report.version, index, base });
            self.confirmed.take_if(|confirmed| *confirmed <= report.version);
        }
        invariant!(
            self.activations
                .is_sorted_by(|earlier, later| earlier.version < later.version && earlier.index <= later.index),
            "versions must take effect once, and in order: {:?}",
            self.activations
        );
    }

    pub fn confirm(&mut self, version: u32) {
        if version > self.active() {
            self.confirmed = Some(version);
        }
    }

    pub fn confirmed(&self) -> Option<u32> {
        self.confirmed
    }

    pub fn active(&self) -> u32 {
        self.activations.last().map_or(0, |last| last.version)
    }

    /// Returns the activation that governs the command after `index`.
    pub fn at(&self, index: u64) -> Option<Activation> {
        self.activations.iter().rev().find(|it| it.index <= index).copied()
    }

    /// Returns the state for a new cluster that continues this log.
    pub fn without_reports(&self) -> Self {
        Versions { reports: BTreeMap::new(), ..self.clone() }
    }

    fn reports_for(&self, version: u32, epoch: u64) -> impl Iterator<Item = &Report> {
        self.reports.values().filter(move |it| (it.version, it.epoch) == (version, epoch))
    }
}

/// One replica's part in the protocol.
#[derive(Clone, Copy, Debug, PartialEq, Hash)]
pub(crate) struct Participant {
    pub id: usize,
    /// Differs at each start.
    pub run: u64,
    /// The version of its program.
    pub version: u32,
    /// The version that it may have reported. This must be durable before the report is proposed.
    pub reported: Option<u32>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Step {
    Propose(Report),
    /// Fetch the base of any of these members.
    Rebase(ProcessSet),
    /// Reset [`Participant::reported`].
    Forget,
}

impl Participant {
    /// Returns whether the replica must neither serve nor change its base.
    pub fn is_withdrawing(&self) -> bool {
        self.reported.is_some_and(|version| version != self.version)
    }

    /// `is_deployed` says that all members were last seen with this program's version, which is not in effect.
    pub fn next_step(&self, versions: &Versions, epoch: u64, base: Option<u64>, is_deployed: bool) -> Option<Step> {
        let report = Report { member: self.id, run: self.run, epoch, version: self.version, base };
        let last = versions.reports.get(&self.id);
        if self.reported.is_some_and(|version| version <= versions.active()) {
            return Some(Step::Forget);
        }
        if self.is_withdrawing() {
            let is_withdrawn = last.is_some_and(|last| last.run == self.run);
            return Some(if is_withdrawn { Step::Forget } else { Step::Propose(Report { version: 0, ..report }) });
        }
        if !is_deployed || versions.active() >= self.version {
            return None;
        }
        let reports = || versions.reports_for(self.version, epoch);
        let latest = reports().filter_map(|it| it.base).max();
        if base.is_some() && base < latest {
            return Some(Step::Rebase(reports().filter(|it| it.base == latest).map(|it| it.member.into()).collect()));
        }
        (last != Some(&report)).then_some(Step::Propose(report))
    }

    /// Returns whether a journal with this base and last index gives the state with which the version begins.
    pub fn may_convert(&self, activation: Activation, base: u64, index: u64) -> bool {
        index == 0 || activation == Activation { version: self.version, index, base: Some(base) }
    }
}
