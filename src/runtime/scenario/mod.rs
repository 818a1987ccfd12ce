//! Deterministic simulation of a service on the production runtime, under random faults and a random operator.
//!
//! A [`Scenario`] runs clusters on the simulated machines of a [`Sandbox`](super::replica::Sandbox). One seed gives one
//! run. `docs/assurance/runtime-simulation.md` lists the faults, the operator's actions and the oracles.
//!
//! ```
//! use synod::runtime::{replica::MemoryStateMachine, scenario::Scenario};
//!
//! #[derive(Default, serde::Serialize, serde::Deserialize)]
//! struct Counter(u64);
//!
//! impl MemoryStateMachine for Counter {
//!     type Command = u64;
//!     type Output = ();
//! #   type Query = ();
//! #   type Answer = ();
//! #   fn query(&self, (): ()) {}
//!
//!     fn apply(&mut self, _index: u64, amount: u64) {
//!         self.0 += amount;
//!     }
//! }
//!
//! # #[tokio::main(flavor = "current_thread", start_paused = true)]
//! # async fn main() {
//! // In a `#[tokio::test(start_paused = true)]`:
//! Scenario::in_memory(Counter::default, |number| number % 10).check(0..2).await;
//! # }
//! ```

mod aimed;
mod backups;
mod calm;
mod cluster;
mod deployment;
mod dynamo;
mod exercises;
mod faults;
mod founding;
mod locks;
mod member;
mod mistakes;
mod node_refusals;
mod operator;
mod outcomes;
mod plan;
mod replica;
mod run;
mod service;
mod set;
mod settings;
mod volumes;

pub use run::Report;

use super::env::BoxFuture;
use super::replica::{DiskStateMachine, MemoryStateMachine, Upgrade, observed};
use crate::consensus::replicated_log::StateMachine;
use crate::event::Data;
use crate::runtime::codec::Encoding;
use plan::Plan;
use replica::Release;
use run::Run;
use serde::{Serialize, de::DeserializeOwned};
use service::Service;
use std::fmt;
use std::sync::Arc;

/// A service with its workload, which can be simulated from any seed. See [the module](self) for an example.
///
/// The function that a constructor takes makes a command or a value from a number. The numbers are positive and
/// grow, and none is used twice.
#[must_use]
pub struct Scenario {
    operator: Box<dyn Fn(Arc<Run>, Plan) -> BoxFuture<()> + Send + Sync>,
    encoding: Encoding,
    /// The releases of a replicated state machine.
    releases: Vec<Release>,
    /// Whether the service has a second release.
    deploys: bool,
}

impl Scenario {
    /// Simulates replicas of a [`MemoryStateMachine`]. `initial` returns its initial state.
    pub fn in_memory<M: MemoryStateMachine>(
        initial: impl Fn() -> M + Send + Sync + 'static,
        command: impl Fn(u64) -> M::Command + Send + Sync + 'static,
    ) -> Self {
        Self::of_replicas(observed::in_memory(initial), false, command)
    }

    /// Simulates replicas of a [`StateMachine`]. `initial` returns its initial state.
    pub fn checkable<M>(
        initial: impl Fn() -> M + Send + Sync + 'static,
        command: impl Fn(u64) -> M::Command + Send + Sync + 'static,
    ) -> Self
    where
        M: StateMachine<Command: Serialize + DeserializeOwned, Part: Serialize + DeserializeOwned>,
        M::Output: Serialize + DeserializeOwned,
    {
        Self::of_replicas(observed::checkable(initial), false, command)
    }

    /// Simulates replicas of a [`DiskStateMachine`]. `empty` must return a new machine, which shares no files.
    ///
    /// The machine's own files are outside the simulation, so their recovery is not tested. Each flush saves a snapshot
    /// on the simulated disk instead, which the next start restores into a new machine.
    pub fn on_disk<M: DiskStateMachine>(
        empty: impl Fn() -> M + Send + Sync + 'static,
        command: impl Fn(u64) -> M::Command + Send + Sync + 'static,
    ) -> Self {
        Self::of_replicas(observed::on_disk(empty), true, command)
    }

    /// Simulates [replicas](super::crdt::Replica) of an observed-remove set, with backups and with a second release
    /// that adds a kind of element. The elements must be distinct.
    pub fn or_set<V: Data + Serialize + DeserializeOwned>(element: fn(u64) -> V) -> Self {
        Scenario { deploys: true, ..Self::of(move |_| set::Set::new(element)) }
    }

    /// Simulates [Dynamo](super::dynamo) with N = 3 and R = W = 2. The values must be distinct.
    pub fn dynamo<V: Data + Serialize + DeserializeOwned>(value: fn(u64) -> V) -> Self {
        Self::of(move |_| dynamo::Store::new(value))
    }

    /// Simulates [`Locks`](super::lock::Locks) with holders that crash, pause and are cut off.
    #[inline]
    pub fn locks() -> Self {
        Self::of(locks::Holders::new)
    }

    /// Sets the encoding with which clusters are founded. The default is CBOR. With postcard, the operator changes the
    /// configuration to CBOR at a random time, which in some runs is never.
    pub fn encoding(self, encoding: Encoding) -> Self {
        Scenario { encoding, ..self }
    }

    /// Lets the operator deploy the `next` release of a state machine, and roll it back, between the other faults. Each
    /// run ends with the deployment complete. `upgrade` must lead to version 1. If it is
    /// [held](Upgrade::hold_until_confirmed), rollbacks must work until the operator confirms it.
    ///
    /// # Panics
    ///
    /// Panics unless both scenarios simulate a state machine without an upgrade.
    pub fn upgrade(self, next: Scenario, upgrade: Upgrade) -> Self {
        let ([first], [next]) = (&self.releases[..], &next.releases[..]) else {
            panic!("an upgrade needs two scenarios of a state machine, each with one release")
        };
        let is_final = next.is_on_disk && upgrade.converts_parts();
        let is_held = upgrade.is_held();
        let (open, upgrade) = (next.opener.clone(), upgrade.numbered());
        let opener: observed::Opener =
            Arc::new(move |options, observer| open(options.upgrade(upgrade.clone()), observer));
        Self::of_releases(vec![first.clone(), Release { opener, is_final, is_held, ..next.clone() }])
            .encoding(self.encoding)
    }

    /// Simulates each seed, and returns the reports.
    ///
    /// # Panics
    ///
    /// Panics at the first failure, after dropping each of the operator's steps that the failure does not need. The
    /// message has the seed and the remaining events. Also panics as [`run`](Self::run) does.
    pub async fn check(&self, seeds: impl IntoIterator<Item = u64>) -> Vec<Report> {
        let mut reports = Vec::new();
        for seed in seeds {
            let report = self.run(seed).await;
            assert!(report.failure().is_none(), "{}", self.shrink(seed, report).await);
            reports.push(report);
        }
        reports
    }

    /// Simulates one seed.
    ///
    /// # Panics
    ///
    /// Panics unless tokio's clock is paused, as in a `#[tokio::test(start_paused = true)]`.
    pub async fn run(&self, seed: u64) -> Report {
        self.run_plan(seed, self.plan(seed)).await
    }

    fn plan(&self, seed: u64) -> Plan {
        Plan::generate(seed, self.deploys)
    }

    async fn run_plan(&self, seed: u64, plan: Plan) -> Report {
        Run::simulate(seed, self.encoding, |run| (self.operator)(run, plan)).await
    }

    async fn shrink(&self, seed: u64, mut report: Report) -> Report {
        let mut plan = self.plan(seed);
        for count in [16, 4, 1] {
            for start in (0..plan.len()).step_by(count).rev() {
                let shorter = plan.without(start, count);
                let attempt = self.run_plan(seed, shorter.clone()).await;
                if attempt.kind() == report.kind() {
                    plan = shorter;
                    report = attempt;
                }
            }
        }
        report
    }

    fn of<S: Service>(new: impl Fn(&Run) -> S + Send + Sync + 'static) -> Self {
        Scenario {
            operator: Box::new(move |run, plan| Box::pin(operator::operate(new(&run), run, plan))),
            encoding: Encoding::Cbor,
            releases: Vec::new(),
            deploys: false,
        }
    }

    fn of_replicas<C: Serialize + DeserializeOwned>(
        opener: observed::Opener,
        is_on_disk: bool,
        command: impl Fn(u64) -> C + Send + Sync + 'static,
    ) -> Self {
        let command: replica::Workload = Arc::new(move |number, encoding| observed::encode(&command(number), encoding));
        Self::of_releases(vec![Release { opener, command, is_on_disk, is_final: false, is_held: false }])
    }

    fn of_releases(releases: Vec<Release>) -> Self {
        Scenario {
            releases: releases.clone(),
            deploys: releases.len() > 1,
            ..Self::of(move |run| replica::Replicas::new(run, releases.clone()))
        }
    }
}

impl fmt::Debug for Scenario {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Scenario").finish_non_exhaustive()
    }
}
