use super::*;
use crate::by_hand::Process;
use crate::event::processes;
use crate::time::clock::Reading;
use stateright::actor::Id;

/// The local time at which the tests begin, in milliseconds.
const START: u64 = 5_000_000;

fn ms(milliseconds: u64) -> Duration {
    Duration::from_millis(milliseconds)
}

fn bounds(earliest: u64, latest: u64) -> Reading {
    Reading { earliest: ms(START + earliest), latest: ms(START + latest) }
}

/// Returns a client of servers 0 to `servers - 1`, whose clock does not drift.
fn client(servers: usize) -> Process<Client> {
    Process::new(Client::new(processes(servers)).drift(0), 8, 10)
}

fn answer(client: &mut Process<Client>, request: Request) -> Result<Time, Unsynchronized> {
    let [Indication::Time(time)] = &client.request(request).indications[..] else { panic!("no single answer") };
    time.clone()
}

fn time(client: &mut Process<Client>, local: u64) -> Result<Time, Unsynchronized> {
    answer(client, Request::Read(ms(START + local)))
}

/// Delivers the response to a query of the first incarnation, and returns the answer to its timestamp.
fn exchange(
    client: &mut Process<Client>,
    server: usize,
    [asked, heard]: [u64; 2],
    time: ServerTime,
) -> Result<Time, Unsynchronized> {
    let effects = client.receive(server, Message::Response(Origin::new(0, ms(START + asked)), time));
    let [Indication::Arrived(arrival)] = effects.indications[..] else { panic!("no single arrival") };
    answer(client, Request::Timestamp(arrival, ms(START + heard)))
}

fn respond(client: &mut Process<Client>, server: usize, asked: u64, time: ServerTime) {
    _ = exchange(client, server, [asked; 2], time);
}

fn showing(time: u64, dispersion: u64) -> ServerTime {
    ServerTime::new(ms(START + time), 2).with_root(Duration::ZERO, ms(dispersion))
}

#[test]
fn the_bounds_cover_delay_root_distance_and_drift() {
    let mut client = Process::new(Client::new(processes(1)), 1, 2);
    exchange(&mut client, 0, [0, 20], ServerTime::new(ms(START + 50), 1).with_root(ms(6), ms(2))).unwrap();
    let drift = Duration::from_micros(4);
    assert_eq!(time(&mut client, 20).unwrap().reading, Reading::around(ms(START + 60), ms(10 + 3 + 2) + drift));
    assert_eq!(time(&mut client, 30_000).unwrap().reading, bounds(30_040 - 21, 30_040 + 21));
}

#[test]
fn a_majority_outvotes_a_falseticker() {
    let mut client = client(3);
    respond(&mut client, 0, 0, showing(100, 10));
    assert_eq!(time(&mut client, 0), Err(Unsynchronized::NoMajority { responded: 1, needed: 2 }));
    respond(&mut client, 1, 0, ServerTime { stratum: 1, ..showing(900, 1) });
    let refusal = time(&mut client, 0).unwrap_err();
    assert_eq!(refusal.to_string(), "the NTP servers disagree (2 have responded, and 2 must agree)");
    respond(&mut client, 2, 0, ServerTime { stratum: 4, ..showing(105, 10) });
    let Time { reading, stratum, falsetickers, .. } = time(&mut client, 0).unwrap();
    assert_eq!((reading, stratum, falsetickers), (bounds(95, 110), 3, vec![Id::from(1)]));
}

#[test]
fn while_a_server_is_silent_either_of_the_others_may_be_wrong() {
    let mut client = client(3);
    respond(&mut client, 0, 0, showing(100, 10));
    respond(&mut client, 1, 0, showing(105, 10));
    assert_eq!(time(&mut client, 0).unwrap().reading, bounds(90, 115));
}

#[test]
fn the_filter_keeps_the_tightest_sample_until_it_is_old_or_contradicted() {
    let mut client = client(1);
    let mut error_after = |local, offset, dispersion| {
        respond(&mut client, 0, local, showing(local + offset, dispersion));
        time(&mut client, local).unwrap().reading.error().as_millis()
    };
    assert_eq!([error_after(0, 0, 9), error_after(1_000, 0, 5), error_after(2_000, 0, 7)], [9, 5, 5]);
    assert_eq!([error_after(240_999, 0, 7), error_after(241_000, 0, 7)], [5, 7], "eight polls later");
    assert_eq!(error_after(242_000, 50, 8), 8);
    respond(&mut client, 0, 243_000, showing(243_051, 8));
    assert_eq!(time(&mut client, 243_000).unwrap().reading, bounds(243_043, 243_059), "the newer of two equals");
}

#[test]
fn invalid_responses_are_ignored() {
    let mut client = client(1);
    for stratum in [0, 15, 16] {
        respond(&mut client, 0, 0, ServerTime { stratum, ..showing(0, 0) });
        assert!(time(&mut client, 0).is_err(), "stratum {stratum}");
    }
    _ = exchange(&mut client, 0, [1, 0], showing(0, 0));
    respond(&mut client, 1, 0, showing(0, 0));
    assert!(time(&mut client, 0).is_err(), "a query from the future, and a process that is no server");
    client.restart();
    respond(&mut client, 0, 0, showing(0, 0));
    let refusal = time(&mut client, 5).unwrap_err();
    assert_eq!(refusal.to_string(), "too few NTP servers have responded (0, but 1 must agree)");
    assert_eq!(time(&mut client, 4), Err(Unsynchronized::ClockWentBack));
}

#[test]
fn extreme_values_of_a_falseticker_change_nothing() {
    for (shown, error) in [(Duration::MAX, Duration::ZERO), (Duration::MAX, Duration::MAX), (ms(0), Duration::MAX)] {
        let mut client = client(3);
        respond(&mut client, 0, 0, ServerTime::new(shown, 1).with_root(error, error));
        (1..3).for_each(|server| respond(&mut client, server, 0, showing(100, 10)));
        assert_eq!(time(&mut client, 0).unwrap().reading, bounds(90, 110));
    }
}

#[test]
fn a_small_skew_is_slewed_and_the_clock_never_runs_backward() {
    let mut client = client(1);
    respond(&mut client, 0, 1_000, showing(1_000 - 124, 0));
    let clock = Vec::from_iter((1..300).map(|seconds| time(&mut client, seconds * 1_000).unwrap()));
    assert!(clock.is_sorted_by_key(|time| time.clock) && clock.iter().all(|time| !time.stepped));
    assert_eq!([0, 100, 298].map(|at| clock[at].clock), [1_000, 101_000 - 50, 299_000 - 124].map(|at| ms(START + at)));
    // A new sample continues from the corrected clock.
    respond(&mut client, 0, 300_000, showing(300_000 - 114, 0));
    let clock = [300_000, 310_000, 400_000].map(|local| ms(START + local) - time(&mut client, local).unwrap().clock);
    assert_eq!(clock, [124, 119, 114].map(ms));
}

#[test]
fn frequent_requests_do_not_stall_a_slew() {
    let mut client = client(1);
    respond(&mut client, 0, 0, showing(100, 0));
    for microseconds in 0..2_000 {
        client.request(Request::Read(ms(START) + Duration::from_micros(microseconds)));
    }
    assert_eq!(time(&mut client, 2).unwrap().clock, ms(START + 2) + Duration::from_micros(1));
}

#[test]
fn a_large_skew_is_stepped_and_a_very_large_one_refused() {
    let mut client = client(1);
    respond(&mut client, 0, 0, showing(1_000_000, 0));
    let refusal = time(&mut client, 0).unwrap_err();
    assert_eq!(refusal, Unsynchronized::Panic(PANIC));
    assert!(refusal.to_string().starts_with("the local clock is 1000s off the NTP servers"), "{refusal}");
    let times = [exchange(&mut client, 0, [0, 0], showing(125, 0)).unwrap(), time(&mut client, 10).unwrap()];
    assert_eq!(times.map(|time| (time.clock, time.stepped)), [(ms(START + 125), true), (ms(START + 135), false)]);
}

#[test]
fn polls_begin_quickly_and_then_keep_the_interval() {
    let mut client = client(2);
    let polls = (0..100).filter(|seconds| client.request(Request::Read(ms(START + seconds * 1_000))).sent.len() == 2);
    assert_eq!(Vec::from_iter(polls), [0, 2, 6, 14, 30, 60, 90]);
}
