//! The soak system of NTP. Processes 0 and 1 are clients, 2 to 4 are correct servers, and 5 and 6 are falsetickers.

use std::collections::{BTreeMap, VecDeque};
use std::ops::Range;
use std::time::Duration;
use synod::stack::Either::{self, First, Second};
use synod::stack::Role;
use synod::stateright::actor::Id;
use synod::system::{Faults, LocalStep, Script, System};
use synod::time::clock::Reading;
use synod::time::ntp::client::{Sample, State};
use synod::time::ntp::{Arrival, Client, Indication, Query, Request, Server, ServerTime, Time, Unsynchronized};
use synod_models_common::true_time::{Application, RequestOf, Timed};
use synod_testkit::soak;

const CORRECT: Range<usize> = 2..5;

const fn millis(count: u64) -> Duration {
    Duration::from_millis(count)
}

/// The servers, poll interval and drift in parts per million of each client.
const CLIENTS: [(Range<usize>, Duration, u32); 2] = [(2..7, millis(5_000), 200), (2..6, millis(400), 100_000)];

fn shifted(time: Duration, nanoseconds: i128) -> Duration {
    Duration::from_nanos((time.as_nanos() as i128 + nanoseconds).max(0) as u64)
}

#[derive(Clone)]
pub(super) struct Host {
    actor: Role<Client, Server>,
    /// The drift of a client's clock.
    drift: Option<u32>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Input {
    /// A client's clock has not drifted, or a server responds with the true time.
    #[default]
    Exact,
    /// A client's clock has drifted by its maximum in this direction. At its first reading, it is off by these seconds.
    Drift(i8, i16),
    /// A client's clock goes back for one reading.
    Backward,
    /// A server responds with a time that is ahead by these milliseconds, this stated error, and this stratum.
    Respond(i16, u64, u8),
    /// A server responds to the other client, or as if to a query from the future.
    Misdirect,
    Anticipate,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Memory {
    /// The true time and the local time of a client's last reading.
    read: Option<(Duration, Duration)>,
    arrivals: VecDeque<Arrival>,
    queries: VecDeque<Query>,
    /// The last response to a reading that did not go back.
    response: Option<Result<Time, Unsynchronized>>,
    /// The local time and the disciplined clock of the last successful response.
    shown: Option<(Duration, Duration)>,
}

impl Application for Host {
    type Actor = Role<Client, Server>;
    type Input = Input;
    type Report = Result<Time, Unsynchronized>;
    type Memory = Memory;

    const PERIOD: Duration = millis(50);

    fn actor(&self) -> &Self::Actor {
        &self.actor
    }

    fn request(&self, memory: &mut Memory, now: Duration, input: Input) -> Option<RequestOf<Self>> {
        let Some(drift) = self.drift else { return Some(Second(respond(memory.queries.pop_front()?, now, input))) };
        let mut request =
            |local| First(memory.arrivals.pop_front().map_or(Request::Read(local), |it| Request::Timestamp(it, local)));
        let (direction, offset) = match input {
            Input::Backward => return Some(request(memory.read?.1 - millis(1))),
            Input::Drift(direction, offset) => (i128::from(direction), i128::from(offset)),
            _ => (0, 0),
        };
        let (then, local) = memory.read.unwrap_or((now, shifted(now, offset * 1_000_000_000)));
        // The drift is relative to the time that the clock measures.
        let (elapsed, drift) = (now - then, direction * i128::from(drift));
        let local = shifted(local + elapsed, elapsed.as_nanos() as i128 * drift / (1_000_000 - drift));
        memory.read = Some((now, local));
        Some(request(local))
    }

    fn on_indication(&self, memory: &mut Memory, indication: Either<Indication, Query>) -> Option<Self::Report> {
        match &indication {
            // Full socket buffers drop packets.
            First(Indication::Arrived(arrival)) if memory.arrivals.len() < 5 => memory.arrivals.push_back(*arrival),
            Second(query) if memory.queries.len() < 3 => memory.queries.push_back(*query),
            First(Indication::Time(response)) if *response != Err(Unsynchronized::ClockWentBack) => {
                let shown = memory.read.zip(response.as_ref().ok()).map(|((_, local), time)| (local, time.clock));
                (memory.shown, memory.response) = (shown.or(memory.shown), Some(response.clone()));
            }
            _ => {}
        }
        if let First(Indication::Time(response)) = indication { Some(response) } else { None }
    }
}

fn respond(mut query: Query, now: Duration, input: Input) -> (Query, ServerTime) {
    match input {
        Input::Respond(offset, error, stratum) => {
            let time = ServerTime::new(shifted(now, i128::from(offset) * 1_000_000), stratum);
            return (query, time.with_root(millis(error) / 2, millis(error) * 3 / 4));
        }
        Input::Misdirect => query.client = Id::from(1 - usize::from(query.client)),
        Input::Anticipate => query.origin.asked += millis(60_000),
        _ => {}
    }
    (query, ServerTime::new(now, 2))
}

fn inputs(id: usize) -> Vec<(Duration, Input)> {
    use Input::{Anticipate, Backward, Drift, Misdirect, Respond};
    if id < CLIENTS.len() {
        let drifts = [(1, Drift(1, 0)), (0, Drift(-1, 3)), (300, Drift(1, -3)), (300, Drift(-1, 0)), (0, Backward)];
        let pauses = [(4_000, Drift(1, 2_000)), (4_000, Drift(-1, 0))];
        return drifts.into_iter().chain(pauses).map(|(elapsed, input)| (millis(elapsed), input)).collect();
    }
    let mut inputs = vec![Respond(40, 40, 1), Respond(-40, 40, 3), Respond(400, 400, 14), Respond(-4, 4, 2)];
    inputs.extend([0, 15].map(|stratum| Respond(-9_000, 0, stratum)));
    if !CORRECT.contains(&id) {
        inputs.extend([Respond(150, 4, 1), Respond(-500, 40, 1), Respond(9_000, 0, 1), Misdirect, Anticipate]);
    }
    inputs.into_iter().map(|input| (millis(1), input)).collect()
}

pub(super) fn system() -> System<Timed<Host>> {
    let hosts = Vec::from_iter((0..7).map(|id| match CLIENTS.get(id) {
        Some((.., drift)) => Timed(Host { actor: Role::First(client(id)), drift: Some(*drift) }),
        None => Timed(Host { actor: Role::Second(Server), drift: None }),
    }));
    let system = soak::restarting(System::new(hosts)).crash_stop(Faults::at_most(2).among([5, 6]));
    soak::scripted(system, |id| Script::choosing(vec![inputs(id); 60]))
        .assert_steps(check_step)
        .eventually_always("the clients get synchronized, unless their clocks are too far off")
        .processes(|all| {
            let mut clients = all.states().take(CLIENTS.len()).map(|(_, state)| &state.memory.response);
            clients.all(|response| matches!(response, Some(Ok(_) | Err(Unsynchronized::Panic(_)))))
        })
        .sometimes("a falseticker is outvoted")
        .processes(|all| {
            all.states().any(|(_, it)| matches!(&it.memory.response, Some(Ok(time)) if !time.falsetickers.is_empty()))
        })
        .sometimes("a client refuses to step its clock")
        .processes(|all| all.states().any(|(_, it)| matches!(it.memory.response, Some(Err(Unsynchronized::Panic(_))))))
}

fn client(id: usize) -> Client {
    let (servers, poll, drift) = CLIENTS[id].clone();
    Client::new(servers.map(Id::from)).poll(poll).drift(drift)
}

/// Returns the bounds on the true time that a sample of a client gives at a local time.
fn bounds(client: usize, sample: &Sample, local: Duration) -> Reading {
    let drifted = ((local - sample.asked).as_nanos() * u128::from(CLIENTS[client].2)).div_ceil(1_000_000);
    Reading::around(shifted(local, sample.estimate.skew), shifted(sample.estimate.error, drifted as i128))
}

fn check_step(step: &LocalStep<'_, Timed<Host>>) {
    let (Some(earlier), later) = (step.before(), step.after()) else { return };
    let (First(before), First(after), Some(First(request))) = (&earlier.actor, &later.actor, &later.request) else {
        return;
    };
    // The mutants compile this file in one crate with the enum, where no other variant can exist.
    #[allow(irrefutable_let_patterns)]
    let (Request::Read(local) | Request::Timestamp(_, local)) = *request else { return };
    let (_, response) = step.indications().last().expect("a request must get a response");
    let (id, went_back) = (usize::from(step.process()), earlier.memory.read.is_some_and(|(_, last)| local < last));
    assert_eq!(
        *response == Err(Unsynchronized::ClockWentBack),
        went_back,
        "exactly an earlier local time must be refused"
    );
    if went_back {
        return assert_eq!(before, after, "a refused request must have no effect");
    }
    check_polling(id, after);
    match request {
        Request::Timestamp(arrival, _) => check_filter(id, before, after, arrival),
        _ => assert_eq!(before.samples, after.samples, "only a response may change the samples"),
    }
    check_selection(id, after, later.now, response);
    if let Ok(time) = response {
        let (then, shown) = earlier.memory.shown.unwrap_or((local, local));
        let (correction, slew) =
            (time.clock.abs_diff(shown + (local - then)), (local - then) / 2_000 + Duration::from_nanos(2));
        let is_allowed = if time.stepped { correction + slew >= millis(125) } else { correction <= slew };
        assert!(is_allowed, "the clock must slew by at most 500 ppm, or step by at least 125 ms");
        assert!(correction < millis(1_000_000), "the clock must not step by 1,000 s");
        assert!(time.reading.overlaps(Reading::around(time.clock, millis(125))), "the clock must follow the interval");
    }
}

/// Probes a copy of the client with two further readings.
fn check_polling(id: usize, state: &State) {
    let (servers, poll, _) = CLIENTS[id].clone();
    let queries = |local| {
        let input = synod::step::Input::Request(Request::Read(local));
        synod::step::react(&client(id), id.into(), 7, state, input).map(|(_, effects)| effects.sent.len()).ok()
    };
    assert_eq!(queries(state.local), Some(0), "a client must not poll twice at the same time");
    assert_eq!(queries(state.local + poll), Some(servers.len()), "a client must poll all servers in each interval");
}

fn check_filter(id: usize, before: &State, after: &State, &Arrival { server, origin, time, .. }: &Arrival) {
    let (servers, poll, drift) = CLIENTS[id].clone();
    let is_own_query = origin.incarnation == after.incarnation && origin.asked <= after.local;
    if !(servers.contains(&server.into()) && is_own_query && (1..15).contains(&time.stratum)) {
        return assert_eq!(before.samples, after.samples, "an invalid response must be ignored");
    }
    let delay = after.local - origin.asked;
    let error = (delay + time.root_delay) / 2 + time.root_dispersion + delay * drift / 1_000_000;
    // The margin allows for rounding.
    let offered = Reading::around(time.time + delay / 2, error + Duration::from_nanos(4));
    let sample = after.samples.get(&server).expect("a valid response must leave a sample");
    let kept = bounds(id, sample, after.local);
    assert!(kept.overlaps(offered) && kept.error() <= offered.error(), "a better or conflicting response must be used");
    assert!(origin.asked < sample.asked + 8 * poll, "a sample must be replaced after eight polls");
    if let Some(old) = before.samples.get(&server).filter(|old| origin.asked < old.asked + 8 * poll) {
        let old = bounds(id, old, after.local);
        assert!(
            !old.overlaps(kept) || kept.error() <= old.error(),
            "a worse response must not replace a recent sample"
        );
    }
}

/// Removes a margin for rounding.
fn narrowed(bounds: &Reading) -> Reading {
    Reading { earliest: shifted(bounds.earliest, 4), latest: shifted(bounds.latest, -4) }
}

fn check_selection(id: usize, state: &State, now: Duration, response: &Result<Time, Unsynchronized>) {
    let all = BTreeMap::from_iter(state.samples.iter().map(|(server, it)| (*server, bounds(id, it, state.local))));
    let is_true = |server: &Id| all[server].contains(now);
    assert!(
        all.keys().filter(|it| CORRECT.contains(&usize::from(**it))).all(is_true),
        "a correct server's sample must be true"
    );
    let has_majority = 2 * all.keys().filter(|server| is_true(server)).count() > CLIENTS[id].0.len();
    match response {
        Ok(time) => {
            assert!(time.reading.contains(now), "the interval must contain the true time");
            let silent = CLIENTS[id].0.len() - all.len();
            let is_possible = |time: &Duration| {
                2 * (silent + all.values().filter(|it| narrowed(it).contains(*time)).count()) > CLIENTS[id].0.len()
            };
            let mut possible = all.values().map(narrowed).flat_map(|it| [it.earliest, it.latest]).filter(is_possible);
            assert!(possible.all(|it| time.reading.contains(it)), "the interval must have each time of any majority");
            assert!(!(has_majority && time.falsetickers.iter().any(is_true)), "a correct server must not be outvoted");
            let agreeing = Vec::from_iter(all.keys().filter(|server| !time.falsetickers.contains(server)));
            assert!(2 * agreeing.len() > CLIENTS[id].0.len(), "an interval needs a majority");
            assert!(agreeing.iter().all(|server| all[server].overlaps(time.reading)), "a falseticker must be reported");
            let lowest = agreeing.iter().map(|server| state.samples[server].stratum).min();
            assert_eq!(Some(time.stratum - 1), lowest, "the stratum must follow from the servers that agree");
        }
        Err(Unsynchronized::NoMajority { responded, .. }) => {
            assert!(!has_majority && *responded == all.len(), "a correct majority must synchronize the client");
        }
        Err(_) => assert!(state.local.abs_diff(now) > millis(900_000), "only a clock that is far off may be refused"),
    }
}
