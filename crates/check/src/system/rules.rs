//! The non-generic part of a [`System`](super::System): its network, faults and timing.
//!
//! Neither this module nor the engine contains code that is monomorphized per actor, so every system uses the same
//! search code.

use super::assertions::Assertions;
use super::dead::DeadMessages;
use super::defaults::Explicit;
use super::fairness::{Fair, FairAction, FairStep, Fairness, Stated};
use super::fault::{CrashKind, Faults, Spent};
use super::global::Step;
use super::limit::Limit;
use super::local::Local;
use super::network::Network;
use super::restrictions::Restrictions;
use super::timing::Timing;
use stateright::actor::Id;

/// The network, the faults and the clock of a system.
#[derive(Clone, Debug)]
pub(crate) struct Rules {
    /// The number of processes.
    pub processes: usize,
    pub network: Network,
    pub stops: Faults,
    pub recoveries: Faults,
    pub fair_recovery: bool,
    pub omissions: Faults,
    pub byzantine: Faults,
    pub timing: Timing,
    /// The number of times that each timer of each process may fire.
    pub firings: Limit,
    pub explicit: Explicit,
    pub fairness: Stated,
    /// Whether a liveness property is stated: then every fate of a message is a step, even one that changes nothing.
    pub live: bool,
    /// Whether a `finally` property can read the messages in flight, so that it must wait for every one that is sent.
    pub awaits_messages: bool,
    /// Whether a loss is a step even where a message that stays in flight is as good as lost: properties may read the
    /// messages in flight.
    pub losses_are_steps: bool,
    /// Whether messages to a process that is down wait for its recovery, even where nothing else is lost. Messages of a
    /// process that is down then arrive like any other.
    pub letters_wait: bool,
    /// The messages that the checker may drop. The rules themselves never do.
    pub dead: Option<DeadMessages>,
    /// Whether the checker may leave out states and steps that no property can tell from others.
    pub reduces: bool,
    /// Whether a simulation makes soak runs by default.
    pub soak: bool,
    /// Whether a process's messages to itself cross the network.
    pub delays_self_messages: bool,
    pub assertions: Assertions,
    pub restrictions: Restrictions,
}

impl Rules {
    /// Creates the rules of a system without faults.
    pub fn new(processes: usize) -> Self {
        Rules {
            processes,
            network: Network::unordered(),
            stops: Faults::none(),
            recoveries: Faults::none(),
            fair_recovery: false,
            omissions: Faults::none(),
            byzantine: Faults::none(),
            timing: Timing::Asynchronous,
            firings: Limit::Unlimited,
            explicit: Explicit::default(),
            fairness: Stated::default(),
            live: false,
            awaits_messages: false,
            losses_are_steps: false,
            letters_wait: false,
            dead: None,
            reduces: true,
            soak: false,
            delays_self_messages: false,
            assertions: Assertions::default(),
            restrictions: Restrictions::default(),
        }
    }

    pub fn crashes(&self, kind: CrashKind) -> &Faults {
        match kind {
            CrashKind::Stop => &self.stops,
            CrashKind::Recovery => &self.recoveries,
        }
    }

    /// Returns whether processes may crash or turn Byzantine.
    pub fn anyone_may_fail(&self) -> bool {
        self.stops.possible() || self.recoveries.possible() || self.byzantine.possible()
    }

    /// Returns whether steps are local: each depends only on one process, its own message, the faults so far, and which
    /// processes are up. On a FIFO channel, a Byzantine message also removes those that it overtakes.
    pub fn has_local_steps(&self) -> bool {
        !(self.network.fifo && self.byzantine.possible()) && self.timing == Timing::Asynchronous
    }

    /// Returns whether, after these faults, a message in flight has no step unless its receiver is up and reacts to it,
    /// or [consumes](Rules::consumes_ignored) it.
    pub fn only_reactions_are_steps(&self, spent: &Spent) -> bool {
        let disappears = self.may_be_lost(spent) || self.may_be_omitted(spent);
        !self.live && !self.ignoring_is_a_step(spent.stable) && !disappears
    }

    /// Returns whether messages may be lost after these faults, by steps of their own.
    pub fn may_be_lost(&self, spent: &Spent) -> bool {
        self.loss_takes_steps() && self.network.loss.allows(spent.losses)
    }

    /// Returns whether messages of or to a faulty process may be omitted after these faults, by steps of their own.
    pub fn may_be_omitted(&self, spent: &Spent) -> bool {
        let needs_step = self.omissions.total != Limit::Unlimited || !self.staying_is_losing();
        needs_step && self.omissions.total.allows(spent.omissions)
    }

    /// Returns whether a message that is sent repeatedly must eventually arrive, although any copy may be lost.
    pub fn has_fair_loss(&self) -> bool {
        self.network.fair
    }

    /// Returns whether a message that merely stays in flight is as good as lost. For liveness properties it is not:
    /// fairness would deliver it eventually, and as long as it stays it can be delivered.
    pub fn staying_is_losing(&self) -> bool {
        !self.live && !self.network.fifo && self.timing == Timing::Asynchronous
    }

    /// Returns whether a message takes a step even where its receiver ignores it, since something waits for that: the
    /// next message of a FIFO channel, or time.
    pub fn ignoring_is_a_step(&self, stable: bool) -> bool {
        self.network.fifo || self.timing.in_step(stable) || self.timing.is_in_ticks()
    }

    /// Returns whether a delivery that its receiver ignores removes the message, although nothing waits for that. A set
    /// of messages only grows. And where a message that stays in flight stands for a lost one, it stands for this too.
    pub fn consumes_ignored(&self) -> bool {
        let stands_for_lost = self.network.may_lose_all() && self.staying_is_losing();
        !self.network.is_set() && !stands_for_lost
    }

    pub fn loss_takes_steps(&self) -> bool {
        self.losses_are_steps || self.network.loss != Limit::Unlimited || !self.staying_is_losing()
    }

    /// Returns whether every message between two processes may be omitted by one of them.
    pub fn may_omit_for_ever(&self, from: usize, to: usize) -> bool {
        let omissions = &self.omissions;
        omissions.total == Limit::Unlimited && (omissions.may_strike(from) || omissions.may_strike(to))
    }

    /// Returns the contradiction between parts of the rules, if there is one, in a line that says what to change.
    pub fn contradiction(&self) -> Option<&'static str> {
        if self.recoveries.possible() && self.network.loss != Limit::Unlimited && !self.letters_wait {
            return Some("crash-recovery loses messages to crashed processes: set .loss(Limit::Unlimited)");
        }
        let never_quiet = self.timing != Timing::Asynchronous && self.network.is_set();
        never_quiet.then_some(
            "unlimited duplication requires asynchronous timing, because endless deliveries block timers: \
             limit the duplication",
        )
    }
}

impl Rules {
    /// Returns the fairness of steps of this sort, as stated, or else as `finally` counts on them.
    pub(crate) fn fairness(&self, what: Fair) -> Fairness {
        let otherwise = || match what {
            Fair::Deliveries if self.network.fair => Fairness::Strong,
            Fair::Deliveries if self.network.loss == Limit::Unlimited => Fairness::None,
            Fair::Recovery if !self.fair_recovery => Fairness::None,
            _ => Fairness::Weak,
        };
        self.fairness[what as usize].unwrap_or_else(otherwise)
    }

    fn fairness_of_delivery(&self, from: Id, to: Id) -> Fairness {
        if self.may_omit_for_ever(from.into(), to.into()) { Fairness::None } else { self.fairness(Fair::Deliveries) }
    }

    /// Returns the fair action that a step takes, given whether a message that arrives in it comes from a process that
    /// is up.
    pub(crate) fn fair_action(&self, step: &FairStep, from_up: bool) -> Option<(FairAction, Fairness)> {
        let (action, fairness) = match step {
            Step::Deliver { envelope, kept: false, death: None } if from_up => {
                let (from, to) = (envelope.from, envelope.to);
                let fairness = self.fairness_of_delivery(from, to);
                let is_fair_loss = self.network.fair && fairness == Fairness::Strong;
                if self.network.fifo && !is_fair_loss {
                    (FairAction::DeliverHead { from, to }, fairness)
                } else {
                    (FairAction::Deliver(envelope.message), fairness)
                }
            }
            Step::Act { process, local, death: None } => {
                let (action, what) = match local {
                    Local::Request(_) => (FairAction::Request(*process), Fair::Requests),
                    Local::Timeout(timer) => (FairAction::Fire(*process, *timer), Fair::Timers),
                    Local::Random(key, _) => (FairAction::Choose(*process, key.clone()), Fair::Choices),
                    Local::Recover => (FairAction::Recover(*process), Fair::Recovery),
                };
                (action, self.fairness(what))
            }
            Step::Heal if !self.network.lasting => (FairAction::Heal, Fairness::Weak),
            Step::Stabilise => (FairAction::Stabilise, Fairness::Weak),
            Step::Tick => (FairAction::Tick, Fairness::Strong),
            _ => return None,
        };
        (fairness != Fairness::None).then_some((action, fairness))
    }

    /// Returns the stated fairness in words.
    pub(super) fn describe_fairness(&self) -> String {
        let words = Fair::ALL.map(|what| format!("{} {}", what.name(), self.fairness(what).name()));
        format!("fairness: {}", words.join(", "))
    }
}
