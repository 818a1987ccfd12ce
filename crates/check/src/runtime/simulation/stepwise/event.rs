//! What the scheduler knows about an enabled step.

use super::cache::{Cache, State, fold};
use crate::system::{Cells, CrashKind, Enabled, Sort, Step};

/// The kind of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Class {
    Delivery,
    Request,
    Timeout,
    Choice,
    Recovery,
    Loss,
    Duplication,
    Stop,
    Crash,
    Corruption,
    Lie,
    Partition,
    Heal,
    Stabilization,
    Tick,
}

/// The number of classes.
pub(super) const CLASSES: usize = Class::Tick as usize + 1;

/// An enabled step, without its values.
#[derive(Clone, Copy, Debug)]
pub(super) struct Event {
    pub class: Class,
    /// The process that takes the step, or the receiver of a lost message.
    pub process: Option<usize>,
    /// The sender of the message.
    pub sender: Option<usize>,
    /// The crash during the step.
    pub crash: Option<Class>,
    /// Whether the step sends no message.
    pub is_silent: bool,
    /// Whether the process ignores the step.
    pub is_ignored: bool,
    /// Identifies the value of a request, timer or choice, at whichever process.
    pub value: Option<u64>,
    /// Identifies the message, timer, request or fault for as long as it is pending.
    pub key: u64,
    /// Identifies the step together with the local state in which it is taken.
    pub transition: u64,
}

impl Event {
    pub fn of<'a>(step: &Enabled<Cache<'a>>, state: &State<'a>, cache: &mut Cache<'a>) -> Self {
        let crash = |kind| if kind == CrashKind::Stop { Class::Stop } else { Class::Crash };
        let ends = step.step.envelope().map(|envelope| cache.ends(envelope));
        let (class, actor, content) = match &step.step {
            Step::Deliver { envelope, kept: false, .. } => (Class::Delivery, None, envelope.digest()),
            Step::Deliver { envelope, kept: true, .. } => (Class::Duplication, None, envelope.digest()),
            Step::Lose(envelope) | Step::Omit(envelope) => (Class::Loss, None, envelope.digest()),
            Step::Lie { envelope, .. } => (Class::Lie, None, envelope.digest()),
            Step::Act { process, local, .. } => {
                let id = usize::from(*process);
                let offers = cache.offers(id, &state.processes[id]);
                let class = match offers.iter().find(|(offered, _)| offered == local).map(|(_, sort)| sort) {
                    Some(Sort::Request) => Class::Request,
                    Some(Sort::Timeout(_)) => Class::Timeout,
                    Some(Sort::Random) => Class::Choice,
                    Some(Sort::Recover) | None => Class::Recovery,
                };
                (class, Some(id), local.digest())
            }
            Step::Crash(process, kind) => (crash(*kind), Some(usize::from(*process)), crash(*kind) as u64),
            Step::Corrupt(process) => (Class::Corruption, Some(usize::from(*process)), Class::Corruption as u64),
            Step::Cut(partition) => (Class::Partition, None, fold(Class::Partition as u64, u64::from(*partition))),
            Step::Heal => (Class::Heal, None, Class::Heal as u64),
            Step::Stabilise => (Class::Stabilization, None, Class::Stabilization as u64),
            Step::Tick => (Class::Tick, None, Class::Tick as u64),
        };
        let process = actor.or(ends.map(|(_, to)| to)).filter(|id| *id < state.processes.len());
        let key = actor.map_or(content, |id| fold(content, id as u64));
        let local_state = process.map_or(0, |id| state.processes[id].digest());
        Event {
            class,
            process,
            sender: ends.map(|(from, _)| from),
            crash: step.step.death().map(|death| crash(death.kind())),
            is_silent: step.reaction.as_ref().is_none_or(|(reaction, which)| reaction[*which].sent.is_empty()),
            is_ignored: step.reaction.as_ref().is_some_and(|(reaction, which)| reaction[*which].ignored),
            value: step.step.local().map(|local| local.digest()),
            key,
            transition: fold(fold(key, class as u64), local_state),
        }
    }
}
