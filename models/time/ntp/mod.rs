//! The systems of [`synod::time::ntp`]. Process 0 is the client, and the others are servers.

use crate::TICK;
use clocks::{EPOCH, Host, Oscillator, server_time};
use std::time::Duration;
use synod::stack::{Either, Role, Stack};
use synod::stateright::actor::Id;
use synod::system::{Faults, Limit, Network, System, Timing, View};
use synod::time::clock::Reading;
use synod::time::ntp::{Client, Message, Origin, STEP, Server, Time, client};
use synod_testkit::Algorithm;

pub mod clocks;
mod picture;
mod soak;
pub mod spec;

/// Returns the registry entry for NTP.
pub fn algorithm() -> Algorithm {
    Algorithm::new("ntp")
        .family("time")
        .summary("NTP: a client bounds the true time by intersecting the intervals of several servers")
        .cases(Systems::all())
        .conformance("Ntp.tla", spec::suite)
        .known_as("Network Time Protocol (NTP)", &["network-time-protocol", "clock-synchronization"])
        .view(picture::draw)
}

systems! {
    /// the client's clock runs slow, and its server is ahead by all of the error that it states
    slow_clock: verified(8_807, live(Setup { rate: 80, ..Setup::repeating(&[40]) }.system()));
    /// the client's clock runs fast, and its server is behind
    fast_clock: verified(7_116, stepping(live(Setup { rate: 120, ..Setup::repeating(&[-40]) }.system())));
    /// one of three servers is a second ahead
    falseticker: verified(10_952, outvoting(live(Setup::new(&[40, -40, 1_000]).system())));
    /// one of three servers is wrong by so little that it agrees with a correct one
    falseticker_with_small_error: verified(3_024, Setup { horizon: 2, ..Setup::new(&[40, -40, 150]) }.system());
    /// two of five servers are wrong, and agree with each other
    two_falsetickers: verified(24_615, Setup { horizon: 1, ..Setup::new(&[40, -40, 0, 150, 150]) }.system());
    /// one of three servers may send either of two wrong times, at any moment
    byzantine: verified(26_424, lying(Setup { horizon: 2, ..Setup::new(&[40, -40, 0]) }.system()));
    /// one of three servers crashes
    server_crashes: verified(17_490, live(crashing(3, Setup::new(&[40, -40, 0]).system())));
    /// a message is lost, and one is duplicated
    message_loss: verified(15_325, live(Setup { poll: 3, horizon: 7, ..Setup::new(&[40]) }.system().network(lossy())));
    /// the server starts with a wrong time and stratum 0
    unsynchronized_server: verified(3_494, live(Setup { ready: 3, ..Setup::repeating(&[40]) }.system()));
    /// the client restarts, and its clock begins again; an earlier response may still arrive
    client_restarts: verified(943, restarting(1, Setup::new(&[-40]).system()));
    /// as `client_restarts`, with two restarts
    two_restarts: verified(6_557, restarting(2, Setup { horizon: 5, ..Setup::new(&[-40]) }.system()));
    /// two servers, so a majority is both of them
    two_servers: verified(942, live(Setup::new(&[40, -40]).system()));
    /// two of three servers are a second ahead: expects an interval without the true time
    falseticker_majority_wrong_time: violated(
        542, CONTAINED, 8, Setup { horizon: 2, ..Setup::new(&[0, 1_000, 1_000]) }.system(),
    );
    /// the client's clock drifts more than configured: expects an interval without the true time
    excessive_drift_wrong_time: violated(86, CONTAINED, 13, Setup { rate: 50, ..Setup::new(&[0]) }.system());
    /// the client's clock is stepped: expects that it runs backward
    clock_steps_backward: violated(23, "the clock never runs backward", 5, monotonic(Setup::new(&[-1_000]).bare()));
    /// one of two servers crashes: expects that the client never knows the time
    unsynchronized_without_majority: violated(1_504, SYNCHRONIZED, 15, live(crashing(2, Setup::new(&[0, 0]).system())));
    /// two clients with changing drift poll five servers, of which two are falsetickers, with all faults
    soak: soak(soak::system());
    /// a falseticker's sample ages until it overlaps a correct one, which steps the clock without a response
    aging_falseticker: verified(21_320, aging_falseticker());
}

/// The drift that a client allows for, in parts per million.
const DRIFT_PPM: u32 = 250_000;

const CONTAINED: &str = "the interval contains the true time";
const SYNCHRONIZED: &str = "the client gets synchronized";

/// A process: the client or a server, with its clock.
pub type Process = Stack<Host, Role<Client, Server>>;

/// The type of all systems.
pub type Ntp = System<Process>;

/// The parameters of a system.
#[derive(Clone, Copy, Debug)]
pub struct Setup<'a> {
    /// The milliseconds by which each server is ahead.
    offsets: &'a [i64],
    /// The milliseconds that the client's clock counts in a tick of 100. The configured drift allows 80 to 133.
    rate: u64,
    /// The ticks between polls.
    poll: u32,
    ready: u32,
    horizon: u32,
}

impl<'a> Setup<'a> {
    /// Returns a client that polls once. An exchange takes at most four ticks, as each side waits for its next reading.
    pub fn new(offsets: &'a [i64]) -> Self {
        Setup { offsets, rate: 100, poll: 100, ready: 0, horizon: 4 }
    }

    /// Returns a client that polls every other tick.
    pub fn repeating(offsets: &'a [i64]) -> Self {
        Setup { poll: 2, horizon: 8, ..Setup::new(offsets) }
    }

    fn bare(self) -> Ntp {
        let host = |oscillator| Host { oscillator, horizon: self.horizon };
        let poll = self.poll * Duration::from_millis(self.rate);
        let client = Client::new((1..=self.offsets.len()).map(Id::from)).poll(poll).drift(DRIFT_PPM);
        let mut processes = vec![Stack::new(host(Oscillator::Client(self.rate)), Role::First(client))];
        let server = |&offset| Stack::new(host(Oscillator::Server { offset, ready: self.ready }), Role::Second(Server));
        processes.extend(self.offsets.iter().map(server));
        System::new(processes).timing(Timing::Ticks { unit: TICK })
    }

    /// Returns the system, with the safety properties.
    pub fn system(self) -> Ntp {
        let servers = self.offsets.len();
        self.bare()
            .always(CONTAINED)
            .everything(|view| {
                time(&view).zip(last_read(&view)).is_none_or(|(time, at)| time.reading.contains(EPOCH + at * TICK))
            })
            .always("the clock runs backward only in a step")
            .processes(|processes| processes.states().all(|(_, state)| !state.layer.ran_backward))
            .durable(|state, saved| match (&state.below, saved.and_then(|saved| saved.below.as_deref())) {
                (Either::First(client), saved) => saved == Some(&Either::First(client.incarnation)),
                (Either::Second(()), _) => true,
            })
            .always("each start of the client has a new incarnation")
            .everything(|view| client(&view).is_none_or(|(_, it)| it.incarnation == u64::from(view.spent.crashes)))
            .always("an interval is based on samples from a majority")
            .everything(move |view| {
                client(&view).is_none_or(|(host, client)| host.time.is_none() || 2 * client.samples.len() > servers)
            })
            .always("the clock is within the step threshold of the interval")
            .everything(|view| time(&view).is_none_or(|time| time.reading.overlaps(Reading::around(time.clock, STEP))))
            .always("the client is one stratum below its servers")
            .everything(|view| time(&view).is_none_or(|time| time.stratum == 2))
            .sometimes("the client reports an interval")
            .everything(|view| time(&view).is_some())
    }
}

/// Returns the client's host and actor, while it is up.
fn client<'v>(view: &'v View<'_, Process, ()>) -> Option<(&'v clocks::State, &'v client::State)> {
    let state = view.processes.get(Id::from(0)).state()?;
    if let Either::First(client) = &state.below { Some((&state.layer, client)) } else { None }
}

fn time<'v>(view: &'v View<'_, Process, ()>) -> Option<&'v Time> {
    client(view)?.0.time.as_ref()
}

/// Returns the ticks of a process, including one whose timer has yet to fire. `None` once its clock has stopped.
fn elapsed(view: &View<'_, Process, ()>, id: usize) -> Option<u32> {
    let process = view.processes.get(Id::from(id));
    let (_, due) = process.timers.iter().next()?;
    Some(process.state()?.layer.ticks + 1 - u32::from(due.latest))
}

/// Returns the true tick at which the client last read its clock. After a restart, only the servers know it.
fn last_read(view: &View<'_, Process, ()>) -> Option<u32> {
    let (host, client) = client(view)?;
    let started = if client.incarnation == 0 { 0 } else { elapsed(view, 1)? - elapsed(view, 0)? };
    Some(started + host.ticks)
}

fn live(system: Ntp) -> Ntp {
    system.eventually_always(SYNCHRONIZED).everything(|view| time(&view).is_some())
}

fn stepping(system: Ntp) -> Ntp {
    system.sometimes("the clock is stepped").everything(|view| time(&view).is_some_and(|time| time.stepped))
}

/// The client has no earlier time to compare with at its first step, but its clock was the local one until then.
fn monotonic(system: Ntp) -> Ntp {
    system.always("the clock never runs backward").everything(|view| time(&view).is_none_or(|time| time.clock >= EPOCH))
}

fn outvoting(system: Ntp) -> Ntp {
    system
        .always("no correct server is outvoted")
        .everything(|view| time(&view).is_none_or(|time| time.falsetickers.iter().all(|id| *id == Id::from(3))))
        .eventually_always("the falseticker is outvoted")
        .everything(|view| time(&view).is_some_and(|time| !time.falsetickers.is_empty()))
}

fn aging_falseticker() -> Ntp {
    Setup { horizon: 7, ..Setup::new(&[40, -40, 600]) }.system().assert_steps(|step| {
        let (Some(before), after) = (step.before(), step.after()) else { return };
        let (Either::First(earlier), Either::First(now)) = (&before.below, &after.below) else { return };
        let (Some(last), Some(time)) = (&before.layer.time, &after.layer.time) else { return };
        let has_jumped = time.clock.abs_diff(last.clock + (now.local - earlier.local)) > STEP / 2;
        assert!(!has_jumped || time.stepped || earlier.samples != now.samples, "a jump must be reported as a step");
    })
}

fn lying(system: Ntp) -> Ntp {
    let lie = |offset| (Id::from(0), Message::Response(Origin::new(0, EPOCH), server_time(1, offset, 1)));
    system.byzantine(Faults::at_most(1).among([3]), move |_| Vec::from([-150, 150].map(lie)))
}

fn crashing(server: usize, system: Ntp) -> Ntp {
    system.crash_stop(Faults::at_most(1).among([server]))
}

fn lossy() -> Network {
    Network::unordered().loss(1).duplication(1)
}

fn restarting(restarts: u8, system: Ntp) -> Ntp {
    system
        .network(Network::unordered().loss(Limit::Unlimited))
        .crash_recovery(Faults::at_most(restarts).among([0]))
        .explore_while("no clock has reached the horizon")
        .everything(|view| view.processes.states().all(|(id, _)| elapsed(&view, id.into()).is_some()))
        .sometimes("the client reports an interval after its restart")
        .everything(move |view| view.spent.crashes == restarts && time(&view).is_some())
}
