//! Defaults: the settings of a workload, which yield to those that the user has chosen.

use super::System;
use super::limit::Limit;
use super::network::Network;
use super::rules::Rules;
use crate::event::{Data, Module};

/// Which settings have been chosen. Their values do not show that: `crash_stop(0)` equals no call.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Explicit {
    pub network: bool,
    pub stops: bool,
    pub recoveries: bool,
    pub omissions: bool,
    pub timing: bool,
    pub firings: bool,
}

impl<A: Module, H: Data> System<A, H> {
    /// Applies `workload`, but keeps the network, faults, timing and `firings` that have already been set. Use it in a
    /// function that completes another author's system, so that it cannot remove a fault that the author has asked for.
    ///
    /// A network that has been set keeps its order. It gains the workload's loss, duplication, cap on copies and
    /// partitions where it has none, except that a FIFO network never duplicates.
    ///
    /// ```
    /// # use synod::broadcast::best_effort::BestEffort;
    /// # use synod::system::{AnySystem, Network, System};
    /// let lossy = System::new(vec![BestEffort::<u8>::new(2); 2]).network(Network::unordered().loss(1));
    /// let system = AnySystem::from(lossy.with_defaults(|system| system.network(Network::fifo()).crash_stop(1)));
    /// assert_eq!(system.fault_kinds(), ["loss", "crash"]);
    /// assert!(system.reorders_messages());
    /// ```
    pub fn with_defaults(self, workload: impl FnOnce(Self) -> Self) -> Self {
        let before = self.rules.clone();
        let lies = self.lies.clone();
        let mut system = workload(self);
        if lies.is_some() {
            system.rules.byzantine = before.byzantine.clone();
            system.lies = lies;
        }
        system.rules.keep_explicit(before);
        system
    }
}

impl Rules {
    #[inline(never)]
    fn keep_explicit(&mut self, before: Rules) {
        let explicit = before.explicit;
        if explicit.network {
            self.network = before.network.completed_by(&self.network);
        }
        if explicit.stops {
            self.stops = before.stops;
        }
        if explicit.recoveries {
            self.recoveries = before.recoveries;
        }
        if explicit.omissions {
            self.omissions = before.omissions;
        }
        if explicit.timing {
            self.timing = before.timing;
        }
        if explicit.firings {
            self.firings = before.firings;
        }
    }
}

impl Network {
    fn completed_by(mut self, default: &Network) -> Network {
        if self.loss == Limit::None {
            self.loss = default.loss;
            self.fair = default.fair;
        }
        if self.duplication == Limit::None && !self.fifo {
            self.duplication = default.duplication;
        }
        if self.partitions.is_empty() {
            self.partitions.clone_from(&default.partitions);
            self.cuts = self.cuts.max(default.cuts);
            self.lasting |= default.lasting;
        }
        // A set has one copy of each message anyway.
        self.copies = self.copies.or(default.copies).filter(|_| !self.is_set());
        self
    }
}
