//! The refinement mapping to `tla/time/Ntp.tla`. Its times are milliseconds since the start of the run.

use super::clocks::EPOCH;
use super::{Ntp, Process, Setup, client, elapsed, last_read, restarting, time};
use std::time::Duration;
use synod::stack::Either;
use synod::stateright::actor::Id;
use synod::system::View;
use synod::time::clock::Reading;
use synod::time::ntp::{Message, Origin, ServerTime};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::{State, Value};

/// Returns a suite that checks a falseticker and a restart, and samples five servers with two falsetickers.
pub fn suite() -> Suite {
    const UNSEEN: &str = "readings of a server that has no query";
    let three = Setup { horizon: 1, ..Setup::new(&[40, -40, 150]) }.system();
    let restart = restarting(1, Setup { rate: 80, ..Setup::new(&[-40]) }.system());
    let offsets = [40, -40, 0, 150, 1_000];
    let five = conformance("MCNtp", Setup { rate: 120, ..Setup::new(&offsets) }.system())
        .constant("N", number(5))
        .constant("Offset", tuple(offsets.map(number)))
        .constant("Rate", number(120))
        .constant("Horizon", number(4));
    Suite {
        instances: vec![
            conformance("MCNtp", three).taking(453).besides(UNSEEN),
            conformance("MCNtpRestart", restart).taking(1_492).besides(UNSEEN),
        ],
        walks: 10,
        sampled: vec![five],
        mutants: Vec::new(),
    }
}

fn conformance(config: &'static str, system: Ntp) -> Conformance {
    Conformance::new("Ntp", config, system, |view| state(&view)).between(crate::tick_first)
}

fn millis(time: Duration) -> Value {
    number(time.as_millis() as i64 - EPOCH.as_millis() as i64)
}

fn bounds(reading: Reading) -> Value {
    record([("earliest", millis(reading.earliest)), ("latest", millis(reading.latest))])
}

fn response(server: Id, origin: Origin, time: ServerTime) -> Value {
    record([("server", process(server)), ("incarnation", number(origin.incarnation)), ("time", millis(time.time))])
}

fn state(view: &View<'_, Process, ()>) -> State {
    let by_server = |values: &dyn Fn(Id) -> Vec<Value>| {
        tuple((1..view.processes.count()).map(|server| set(values(Id::from(server)))))
    };
    let waiting = |server| {
        let queries = view.processes.get(server).state().into_iter().flat_map(|state| &state.layer.queries);
        queries.map(|query| number(query.origin.incarnation)).collect()
    };
    let sample = |server| {
        let sample = client(view).and_then(|(_, client)| client.samples.get(&server));
        Vec::from_iter(sample.map(|sample| bounds(sample.estimate.reading(EPOCH))))
    };
    let arrivals = client(view).into_iter().flat_map(|(host, _)| &host.arrivals);
    let (mut queries, mut responses) = (Vec::new(), Vec::new());
    for sent in view.messages.iter() {
        match sent.message {
            Message::Query(origin) => {
                queries.push(record([("server", process(sent.to)), ("incarnation", number(origin.incarnation))]));
            }
            Message::Response(origin, time) => responses.push(response(sent.from, origin, time)),
            _ => {}
        }
    }
    let ticks = view.processes.states().map(|(_, state)| state.layer.ticks).max();
    let up = client(view).zip(last_read(view));
    let up = up.map(|((host, _), read)| record([("started", number(read - host.ticks)), ("read", number(read))]));
    let saved = view.processes.get(Id::from(0)).storage.as_ref().and_then(|saved| saved.below.as_deref());
    variables([
        ("now", number(elapsed(view, 1).or(ticks).unwrap_or(0))),
        ("client", set(up)),
        ("incarnation", number(if let Some(Either::First(incarnation)) = saved { *incarnation } else { 0 })),
        ("waiting", by_server(&waiting)),
        ("arrived", set(arrivals.map(|arrival| response(arrival.server, arrival.origin, arrival.time)))),
        ("sample", by_server(&sample)),
        ("report", set(time(view).map(|time| bounds(time.reading)))),
        ("queries", set(queries)),
        ("responses", set(responses)),
    ])
}
