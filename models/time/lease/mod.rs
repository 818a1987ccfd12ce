//! The systems of [`synod::time::lease`]. Process 0 is the grantor.

use crate::TICK;
use clocks::{DOWNTIME, Host, Use};
use std::collections::BTreeSet;
use std::ops::Range;
use synod::stack::Stack;
use synod::stateright::actor::Id;
use synod::system::{Faults, Limit, Network, Observation, System, Timing, View};
use synod::time::lease::{Fence, Leases};
use synod_models_common::pictures::configured;
use synod_testkit::Algorithm;
use synod_testkit::view::Picture;

pub mod clocks;
mod soak;
pub mod spec;

/// Returns the registry entry for leases.
pub fn algorithm() -> Algorithm {
    let algorithm = Algorithm::new("lease")
        .family("time")
        .summary("leases: a lock that expires by clocks with bounded error, with fencing tokens")
        .cases(Systems::all())
        .conformance("Lease.tla", spec::suite)
        .known_as("leases with fencing tokens", &["leases", "fencing"]);
    let grantor = |system: &str| usize::from(system == "soak");
    configured(algorithm, grantor, |p, grantor| {
        if p.id() == grantor {
            Picture::new("grantor").rows(p, &["granted", "waiting", "held"])
        } else {
            Picture::new(if p.get("held").is_empty() { "client" } else { "holder" }).rows(p, &["lease=held"])
        }
    })
}

systems! {
    /// two processes besides the grantor want the lease
    two_contenders: verified(8_687, served(2, alternating(system(4, 12, [IDLE, wants(0..3), EAGER]))));
    /// the grantor holds the lease and releases it, and the other process gets it
    handover: verified(250, served(1, alternating(system(4, 10, [wants(0..3), EAGER]))));
    /// the lower bounds of both clocks are a tick behind
    lagging_clocks: verified(300, alternating(system(4, 8, [lagging(LATE), lagging(wants(0..4))])));
    /// the holder renews in time, and so keeps the lease although the grantor wants it too
    renewal: verified(752, uninterrupted(served(1, system(9, 13, [LATE, EAGER]))));
    /// the holder may crash, and the grantor's own application takes over
    holder_crashes: verified(1_321, served(0, alternating(crashing(1, system(3, 10, [LATE, wants(0..3)])))));
    /// a message is lost, and one is duplicated
    message_loss: verified(10_067, served(1, alternating(system(4, 15, [wants(0..3), EAGER]).network(lossy()))));
    /// any message may be lost, so a lease may expire although its holder wants it; safety only
    renewals_lost: verified(1_283, alternating(system(4, 7, [leading(LATE), lagging(EAGER)]).network(any_loss())));
    /// the grantor restarts while it or the other process holds the lease
    grantor_restarts: verified(4_955, restarting(0, alternating(system(4, 8, [LATE, wants(0..3)]))));
    /// the holder restarts
    holder_restarts: verified(17_367, restarting(1, alternating(system(3, 6, [LATE, EAGER]))));
    /// two processes wait while the grantor holds the lease: the one that has waited longer gets it
    two_waiters: verified(863, in_order(system(4, 10, [wants(0..3), EAGER, LATE])));
    /// the grantor's readings become invalid while the other process holds the lease
    grantor_clock_fails: verified(161, served(1, holding(system(5, 6, [Host { broken: 3, ..LATE }, EAGER]))));
    /// the holder's readings become invalid, and the grantor's own application takes over
    holder_clock_fails: verified(381, served(0, alternating(system(5, 12, [LATE, Host { broken: 4, ..wants(0..9) }]))));
    /// the holder's clock is further behind than it says: expects two holders
    two_holders_with_wrong_clock: violated(91, EXCLUSION, 16, system(3, 6, [LATE, Host { hidden_lag: 3, ..EAGER }]));
    /// a holder pauses before it acts: expects that it acts after its successor, so the resource needs a fence
    stale_action_without_fencing: violated(167, "actions follow fencing token order", 26,
        unfenced(system(3, 8, [pausing(wants(0..3)), pausing(EAGER)])));
    /// the holder keeps renewing: expects that the grantor's own application never gets the lease
    starvation: violated(752, SERVED, 48, served(0, system(9, 13, [LATE, EAGER])));
    /// the grantor crashes: expects that no process gets the lease
    grantor_crash_blocks: violated(582, SERVED, 11, served(1, crashing(0, system(4, 5, [IDLE, EAGER]))));
    /// two processes besides the grantor want the lease, and the first holder may crash
    three_processes_crash: verified(
        25_105, served(2, alternating(crashing(1, system(4, 12, [IDLE, wants(0..3), LATE])))),
    );
    /// four processes acquire and release at random, while their clock errors grow and shrink, with all faults
    soak: soak(soak::system());
}

const EXCLUSION: &str = "at most one process holds the lease";
const SERVED: &str = "the waiting process gets the lease";

const IDLE: Host = wants(0..0);
const EAGER: Host = wants(0..u32::MAX);
/// It asks after any request of tick 0 has arrived.
const LATE: Host = wants(2..u32::MAX);

/// A process with its clock.
pub type Process = Stack<Host, Leases>;

/// The type of all systems.
pub type Lease = System<Process, History>;

/// What the applications have seen.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct History {
    holding: BTreeSet<Id>,
    have_held: BTreeSet<Id>,
    /// The token and the process of the last indication that the lease is held.
    last: Option<(u64, Id)>,
    is_token_stale: bool,
    fence: Fence,
    is_fenced_off: bool,
}

impl History {
    fn observe(&mut self, seen: &Observation<(), Use>) {
        match *seen {
            Observation::Indication { process, indication: Use::Holds(token) } => {
                let last = self.last.replace((token, process));
                self.is_token_stale |= last.is_some_and(|last| last != (token, process) && last.0 >= token);
                self.holding.insert(process);
                self.have_held.insert(process);
            }
            Observation::Indication { indication: Use::Acts(token), .. } => {
                self.is_fenced_off |= !self.fence.admit(token);
            }
            Observation::Indication { process, .. } | Observation::Crash { process } => {
                self.holding.remove(&process);
            }
            _ => {}
        }
    }
}

/// Returns an application that asks for the lease during these ticks.
const fn wants(ticks: Range<u32>) -> Host {
    let (acquire, release) = (ticks.start, ticks.end);
    Host { horizon: 0, acquire, release, lag: 0, lead: 0, hidden_lag: 0, pause: 0, broken: u32::MAX }
}

fn lagging(host: Host) -> Host {
    Host { lag: 1, ..host }
}

fn leading(host: Host) -> Host {
    Host { lead: 1, ..host }
}

fn pausing(host: Host) -> Host {
    Host { pause: 4, ..host }
}

/// Returns a system with the safety properties. `term` and `horizon` are in ticks.
fn system(term: u32, horizon: u32, hosts: impl IntoIterator<Item = Host>) -> Lease {
    let process = |host| Stack::new(Host { horizon, ..host }, Leases::new(Id::from(0), term * TICK));
    let hosts = Vec::from_iter(hosts);
    System::new(hosts.iter().copied().map(process))
        .timing(Timing::Ticks { unit: TICK })
        .observing(History::default(), |history: &mut History, seen| history.observe(seen))
        .always(EXCLUSION)
        .history(|history| history.holding.len() <= 1)
        .always("fencing tokens increase")
        .history(|history| !history.is_token_stale)
        .durable(|state, saved| state.below.granted == saved.and_then(|saved| saved.below.as_deref().copied()))
        .always("the last saved grant covers every received grant")
        .processes(|processes| {
            let saved = processes.get(Id::from(0)).storage.as_ref().and_then(|saved| saved.below.as_deref());
            processes.states().all(|(id, state)| {
                state.below.received.is_none_or(|received| {
                    saved.is_none_or(|(holder, last)| {
                        received.lease <= last.lease
                            && (received.token < last.token || (id, received.token) == (*holder, last.token))
                    })
                })
            })
        })
        .always("a lease ends at most a term after its grant")
        .everything(move |view| {
            let mut grants = view.processes.states().filter_map(|(_, state)| state.below.granted);
            grants.all(|(_, grant)| grant.lease.expires() <= (now(&view) + term) * TICK)
        })
        .always("only the grantor queues requests, without duplicates")
        .processes(|processes| {
            processes.states().all(|(id, state)| {
                let waiting = &state.below.waiting;
                waiting.len() == if id == Id::from(0) { BTreeSet::from_iter(waiting).len() } else { 0 }
            })
        })
        .always("a process holds the lease only while it wants it")
        .processes(move |processes| {
            processes.states().all(|(id, state)| {
                let Host { acquire, release, .. } = hosts[usize::from(id)];
                state.below.held.is_none() || (acquire..release).contains(&state.layer.ticks)
            })
        })
}

fn holding(system: Lease) -> Lease {
    system.sometimes("a process holds the lease").history(|history| !history.holding.is_empty())
}

fn in_order(system: Lease) -> Lease {
    served(1, alternating(system))
        .always("the process that has waited longest gets the lease")
        .history(|history| !history.have_held.contains(&Id::from(2)))
}

fn alternating(system: Lease) -> Lease {
    system.sometimes("two processes hold the lease in turn").history(|history| history.have_held.len() == 2)
}

fn served(process: usize, system: Lease) -> Lease {
    system.eventually(SERVED).history(move |history| history.have_held.contains(&Id::from(process)))
}

fn uninterrupted(system: Lease) -> Lease {
    holding(system).always("a running holder keeps the lease and its token").everything(|view| {
        let is_running = view.processes.get(Id::from(1)).timers.iter().next().is_some();
        view.history
            .last
            .is_none_or(|(token, holder)| token == 1 && view.history.holding.contains(&holder) == is_running)
    })
}

fn unfenced(system: Lease) -> Lease {
    system.always("actions follow fencing token order").history(|history| !history.is_fenced_off)
}

/// Returns the true time: the largest number of ticks that a process has counted.
fn now(view: &View<'_, Process, History>) -> u32 {
    view.processes.iter().map(|(_, process)| ticks(process)).max().unwrap_or(0)
}

fn ticks(process: &synod::system::Process<Process>) -> u32 {
    process.storage.as_ref().and_then(|saved| saved.layer.as_deref().copied()).unwrap_or(0)
}

fn crashing(process: usize, system: Lease) -> Lease {
    system.crash_stop(Faults::at_most(1).among([process]))
}

fn restarting(process: usize, system: Lease) -> Lease {
    let process = Id::from(process);
    system
        .network(any_loss())
        .crash_recovery(Faults::at_most(1).among([usize::from(process)]))
        .explore_while("a restart is as short as the clock's error bound assumes")
        .everything(move |view| now(&view) <= ticks(view.processes.get(process)) + 1 + DOWNTIME)
        .sometimes("the process holds the lease after its restart")
        .everything(move |view| {
            let state = view.processes.get(process).state();
            view.history.holding.contains(&process) && state.is_some_and(|state| state.layer.missed > 0)
        })
}

fn any_loss() -> Network {
    Network::unordered().loss(Limit::Unlimited)
}

fn lossy() -> Network {
    Network::unordered().loss(1).duplication(1)
}
