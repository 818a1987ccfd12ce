use super::*;
use crate::consensus::replicated_log::client_sessions::Clients;
use crate::consensus::replicated_log::operations::covered;

#[test]
fn a_session_command_that_a_snapshot_covers_gets_the_response_of_a_retry() {
    let mut clients = Clients::default();
    clients.open(3, 1);
    clients.once(3, 2, 7, || 'x').unwrap();
    let response = |session, serial| {
        covered(&clients, Waiting { number: 9, command: Operation::ApplyOnce { session, serial, command: () } })
    };
    assert_eq!(response(3, 2), Indication::Applied { number: 9, index: 7, output: 'x' });
    assert_eq!(response(3, 1), Indication::Refused { number: 9, reason: Refusal::Superseded });
    assert_eq!(
        [response(3, 3), response(4, 1)],
        [const { Indication::Refused { number: 9, reason: Refusal::NoSession } }; 2]
    );
}

#[test]
fn a_covered_command_with_serial_zero_is_refused_as_it_was_in_the_log() {
    let mut clients = Clients::default();
    clients.open(3, 1);
    let reason = clients.once(3, 0, 4, || ()).unwrap_err();
    let command = Operation::ApplyOnce { session: 3, serial: 0, command: () };
    assert_eq!(covered(&clients, Waiting { number: 9, command }), Indication::Refused { number: 9, reason });
}
