//! Client sessions.

use super::*;

const SESSION: u64 = 2;

fn once(number: u64, serial: u64, command: u8) -> Request<u8> {
    Request::ProposeOnce { number, session: SESSION, serial, command }
}

/// Returns three servers with one session, opened at the leader, server 0.
fn opened() -> Servers {
    let mut three = Servers::of(3, |server| server.sessions(2), &[None, None, None]).led();
    three.request(0, Request::Open { number: 1 });
    three.deliver_all();
    assert_eq!(three.told, [(0, Indication::Opened { number: 1, session: SESSION })]);
    three
}

/// Rudder, definition 3.17: the client gets no response because its server has crashed, and retries at another.
#[test]
fn a_retried_command_is_applied_once() {
    let mut three = opened();
    three.request(0, once(2, 1, 70));
    three.deliver_among(&[0, 1]);
    three.crash(0);
    three.lose_all();
    three.elect(1, &[2]);
    three.request(2, once(9, 1, 70));
    three.deliver_all();
    assert_eq!(three.told[1..], [(0, applied(2, 3, 1)), (2, applied(9, 3, 1))]);
    assert_eq!(three.state(1).machine, Journal(vec![70]));
}

#[test]
fn the_next_command_of_a_session_is_applied() {
    let mut three = opened();
    for (number, serial) in [(2, 1), (3, 1), (4, 5), (5, 1)] {
        three.request(1, once(number, serial, serial as u8));
        three.deliver_all();
    }
    let late = Indication::Refused { number: 5, reason: Refusal::Superseded };
    assert_eq!(three.told[1..], [(1, applied(2, 3, 1)), (1, applied(3, 3, 1)), (1, applied(4, 5, 2)), (1, late)]);
}

/// The client retries without waiting for a response, so the command is appended twice.
#[test]
fn a_command_that_is_in_the_log_twice_is_applied_once() {
    let mut three = opened();
    three.request(1, once(2, 1, 70));
    three.request(2, once(3, 1, 70));
    three.deliver_all();
    assert_eq!(log_of(&three, 0).len(), 4);
    assert_eq!(three.state(0).machine, Journal(vec![70]));
    assert_eq!(three.told.iter().filter(|(_, told)| matches!(told, Indication::Applied { index: 3, .. })).count(), 2);
}

/// Sessions are rebuilt from the log, like the state machine.
#[test]
fn sessions_survive_a_restart() {
    let mut three = opened();
    three.request(0, once(2, 1, 70));
    three.deliver_all();
    (0..3).for_each(|server| three.crash(server));
    (0..3).for_each(|server| three.recover(server));
    three.elect(2, &[1]);
    three.request(2, once(9, 1, 70));
    three.deliver_all();
    assert_eq!(three.told.last(), Some(&(2, applied(9, 3, 1))));
    assert_eq!(three.state(2).machine, Journal(vec![70]));
}

#[test]
fn an_evicted_session_is_refused() {
    let mut three = opened();
    three.request(0, once(2, 1, 70));
    three.request(1, Request::Open { number: 1 });
    three.request(1, Request::Open { number: 2 });
    three.deliver_all();
    three.request(0, once(3, 1, 70));
    three.deliver_all();
    assert_eq!(three.told.last(), Some(&(0, Indication::Refused { number: 3, reason: Refusal::NoSession })));
    assert_eq!(three.state(0).machine, Journal(vec![70]));
    assert_eq!(three.state(0).clients.iter().len(), 2);
}
