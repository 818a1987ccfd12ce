//! One client: its cache, its timers, and responses that come late.

use super::super::client::{Request, Timer};
use super::*;
use crate::step::{Change, Effects};

fn client() -> Process<Client> {
    Process::new(Client::new(0.into(), 0, settings()).unwrap(), 2, 3)
}

fn ticket(sequence: u64) -> Ticket {
    Ticket { incarnation: 1, sequence }
}

fn attempt(sequence: u64, number: u32) -> Attempt {
    Attempt { client: 2.into(), ticket: ticket(sequence), number }
}

fn start(client: &mut Process<Client>, operation: Operation) -> Effects<Client> {
    client.request(Request::Start(0, operation))
}

fn locate(client: &mut Process<Client>, sequence: u64, index: u32) -> Effects<Client> {
    let location = Location { index, handle: index.into(), version: 1, replicas: vec![1.into()], lease: None };
    client.receive(0, Message::Reply(ticket(sequence), Ok(Answer::Chunk(location))))
}

fn sets(effects: &Effects<Client>, timer: Timer) -> bool {
    effects.changes.iter().any(|change| matches!(change, Change::SetTimer(set, _) if *set == timer))
}

fn transfers(effects: &Effects<Client>) -> bool {
    matches!(effects.indications[..], [Indication::Transfer(..)])
}

fn asks(effects: &Effects<Client>) -> bool {
    matches!(effects.sent[..], [(_, Message::Ask { .. })]) && effects.indications.is_empty()
}

#[test]
fn the_floor_is_the_oldest_open_change_and_tickets_survive_a_restart() {
    let mut client = client();
    let floor = |client: &mut Process<Client>, query| match start(client, Operation::Query(query)).sent[..] {
        [(_, Message::Ask { floor, .. })] => floor,
        _ => panic!("no query"),
    };
    floor(&mut client, Query::Stat(1));
    assert_eq!([0, 1].map(|_| floor(&mut client, Query::Delete(path("/a")))), [ticket(1); 2]);
    client.restart();
    assert_eq!(floor(&mut client, Query::Delete(path("/a"))), Ticket { incarnation: 2, sequence: 0 });
}

#[test]
fn the_cache_serves_one_chunk_to_reads_and_the_last_to_appends_until_it_is_cleared() {
    let mut client = client();
    assert!(sets(&start(&mut client, Operation::Read(1, 3)), Timer::Deadline(ticket(0))));
    assert!(sets(&locate(&mut client, 0, 3), Timer::Cache));
    assert!(asks(&start(&mut client, Operation::Read(1, 2))) && asks(&start(&mut client, Operation::Append(1, 1))));
    assert!(!sets(&locate(&mut client, 2, 3), Timer::Cache), "use must not postpone the expiry");
    assert!(!asks(&start(&mut client, Operation::Append(1, 1))) && !asks(&start(&mut client, Operation::Read(1, 3))));
    start(&mut client, Operation::Query(Query::Stat(1)));
    let file = Metadata { id: 1, owner: 0, others: Access::Read, chunks: 4 };
    let ended = client.receive(0, Message::Reply(ticket(5), Ok(Answer::File(file))));
    assert!(ended.changes.contains(&Change::CancelTimer(Timer::Deadline(ticket(5)))));
    assert!(asks(&start(&mut client, Operation::Read(1, 3))));
}

#[test]
fn a_failed_read_asks_the_master_and_pauses_after_a_second_failure() {
    let mut client = client();
    start(&mut client, Operation::Read(1, 0));
    locate(&mut client, 0, 0);
    assert!(asks(&client.request(Request::Transferred(attempt(0, 0), false))));
    assert!(asks(&start(&mut client, Operation::Read(1, 0))), "the location has left the cache");
    locate(&mut client, 1, 0);
    assert!(asks(&client.step(Input::Timeout(Timer::Retry(ticket(1))))));
    assert!(transfers(&locate(&mut client, 0, 0)));
    assert_eq!(client.request(Request::Transferred(attempt(0, 0), true)).indications, []);
    let paused = client.request(Request::Transferred(attempt(0, 1), false));
    assert!(paused.sent.is_empty() && sets(&paused, Timer::Retry(ticket(0))));
    locate(&mut client, 1, 0);
    assert_eq!(client.step(Input::Timeout(Timer::Retry(ticket(0)))).sent.len(), 1, "it distrusts the cache");
}

#[test]
fn after_padding_an_append_takes_a_new_attempt_in_a_later_chunk() {
    let mut client = client();
    start(&mut client, Operation::Query(Query::Stat(1)));
    client.step(Input::Timeout(Timer::Retry(ticket(0))));
    assert!(asks(&start(&mut client, Operation::Append(1, 2))), "a shadow grants no lease");
    locate(&mut client, 1, 0);
    client.request(Request::Transferred(attempt(1, 0), true));
    assert!(asks(&client.receive(1, Message::Written(attempt(1, 0), Ok(place(1, 2, 2))))));
    assert_eq!(locate(&mut client, 1, 0).indications, []);
    assert!(matches!(
        locate(&mut client, 1, 1).indications[..],
        [Indication::Transfer(_, Attempt { number: 1, .. }, _)]
    ));
}

#[test]
fn a_retried_append_ignores_its_failed_lease_and_the_result_of_its_earlier_attempt() {
    for (handle, version, is_new) in [(1, 1, false), (1, 2, false), (1, 3, true), (2, 1, true)] {
        let lease = |handle, version| {
            let location = Location { index: 0, handle, version, replicas: vec![1.into()], lease: None };
            Message::Reply(ticket(0), Ok(Answer::Chunk(location)))
        };
        let mut client = client();
        start(&mut client, Operation::Append(1, 1));
        client.receive(0, lease(1, 2));
        client.request(Request::Transferred(attempt(0, 0), false));
        assert_eq!(transfers(&client.receive(0, lease(handle, version))), is_new);
        client.request(Request::Transferred(attempt(0, 1), true));
        assert_eq!(client.receive(1, Message::Written(attempt(0, 0), Ok(place(0, 1, 2)))).indications, []);
    }
}

#[test]
fn progress_restarts_the_timeout_renews_the_lease_and_extends_only_the_first_attempt() {
    let (mut client, Settings { timeout, deadline, .. }) = (client(), settings());
    let timers = [(Timer::Retry(ticket(0)), timeout), (Timer::Deadline(ticket(0)), deadline)];
    let timers = timers.map(|(timer, after)| Change::SetTimer(timer, after..after));
    start(&mut client, Operation::Append(1, 1));
    for number in 0..2 {
        let location = Location {
            index: 0,
            handle: 1,
            version: 1 + u64::from(number),
            replicas: vec![1.into()],
            lease: Some(Lease::default()),
        };
        client.receive(0, Message::Reply(ticket(0), Ok(Answer::Chunk(location.clone()))));
        assert_eq!(client.request(Request::Progress(attempt(0, 7))).changes, []);
        let effects = client.request(Request::Progress(attempt(0, number)));
        assert_eq!(effects.changes, timers[..2 - number as usize]);
        assert_eq!(effects.sent, [(1.into(), Message::Renew(1, location.version))]);
        client.request(Request::Transferred(attempt(0, number), false));
    }
    start(&mut client, Operation::Read(1, 0));
    locate(&mut client, 1, 0);
    assert_eq!(client.request(Request::Progress(attempt(1, 0))).sent, [], "a read has no lease");
}

#[test]
fn full_disks_end_an_append_and_its_timers_after_a_retry_for_each_replica() {
    let mut client = Process::new(Client::new(0.into(), 0, Settings { min_replicas: 1, ..settings() }).unwrap(), 2, 3);
    start(&mut client, Operation::Append(1, 1));
    let [.., ended] = [0, 1, 2].map(|number| {
        locate(&mut client, 0, number);
        client.request(Request::Transferred(attempt(0, number), true));
        client.receive(1, Message::Written(attempt(0, number), Err(Failure::Full)))
    });
    assert_eq!(ended.indications, [Indication::Ended(0, Err(Error::Full))]);
    assert_eq!(ended.changes, [Timer::Retry(ticket(0)), Timer::Deadline(ticket(0))].map(Change::CancelTimer));
}

#[test]
fn neither_a_pause_nor_a_slow_lease_sends_a_read_to_a_shadow() {
    let (mut client, pause) = (client(), settings().heartbeat);
    start(&mut client, Operation::Read(1, 0));
    let paused = client.receive(0, Message::Reply(ticket(0), Err(Error::Unavailable)));
    assert_eq!(paused.changes, [Change::SetTimer(Timer::Retry(ticket(0)), pause..pause)]);
    start(&mut client, Operation::Append(1, 1));
    for sequence in [1, 0] {
        assert!(asks(&client.step(Input::Timeout(Timer::Retry(ticket(sequence))))));
    }
}

#[test]
fn each_phase_of_an_append_has_its_own_timeout() {
    let [heartbeat, timeout, cache, deadline] = [1, 12, 30, 100].map(Duration::from_secs);
    let settings = Settings { heartbeat, timeout, cache, deadline, ..settings() };
    let mut client = Process::new(Client::new(0.into(), 0, settings).unwrap(), 2, 3);
    let set = |timer, after| Change::SetTimer(timer, after..after);
    let retry = |after| set(Timer::Retry(ticket(0)), after);
    let asked = start(&mut client, Operation::Append(1, 1));
    assert_eq!(asked.changes, [set(Timer::Deadline(ticket(0)), deadline), retry(timeout / 4)]);
    assert_eq!(locate(&mut client, 0, 0).changes, [set(Timer::Cache, cache), retry(timeout)]);
    assert_eq!(client.request(Request::Transferred(attempt(0, 0), true)).changes, [retry(timeout)]);
    client.receive(1, Message::Written(attempt(0, 0), Err(Failure::Refused)));
    locate(&mut client, 0, 1);
    assert_eq!(client.request(Request::Transferred(attempt(0, 1), false)).changes, [retry(heartbeat)]);
}

#[test]
fn padding_after_a_failure_does_not_repeat_the_number_of_an_attempt() {
    let mut client = client();
    start(&mut client, Operation::Append(1, 2));
    for (number, result) in (0..).zip([Err(Failure::Refused), Ok(place(1, 2, 2))]) {
        locate(&mut client, 0, number);
        client.request(Request::Transferred(attempt(0, number), true));
        client.receive(1, Message::Written(attempt(0, number), result));
    }
    let third = locate(&mut client, 0, 2).indications;
    assert!(matches!(third[..], [Indication::Transfer(_, Attempt { number: 2, .. }, _)]), "{third:?}");
}
