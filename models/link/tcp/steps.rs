//! The step assertions of the soak systems: retransmission timers, backoff and the sending window.

use super::TIMEOUT;
use std::time::Duration;
use synod::link::handshake;
use synod::link::tcp::{Message, Role, Socket, State, Tcp, Timer};
use synod::system::LocalStep;
use synod_testkit::view::Field;

/// The first timeout doubles once, and is then cut off at this one.
pub const MAX_TIMEOUT: Duration = TIMEOUT.saturating_mul(3);

type Step<'a> = LocalStep<'a, Tcp<u8>>;

pub fn check(step: &Step<'_>, window: usize) {
    let Some(before) = step.before() else { return };
    step.after().sockets().for_each(|socket| check_socket(step, before, socket, window));
    match (step.message(), step.timeout()) {
        (Some((from, Message::Segment { sequence, .. })), _) => {
            let is_response = |(to, sent): (_, &Message<u8>)| match sent {
                Message::Ack { socket, next } => {
                    to == from && (next > sequence || step.after().window(socket.opposite(from)).is_some())
                }
                other => to == from && matches!(other, Message::Reset(_)),
            };
            assert!(step.sent().any(is_response), "a segment must be acknowledged, even after its socket is released");
        }
        (Some((from, &Message::Handshake(handshake::Message::Agree(connection)))), _) => {
            let (socket, text) =
                (format!("{:?}", Socket::new(from, Role::Client, connection.asking)), format!("{connection:?}"));
            let is_its_end = |end: &Field<'_>| end.key() == socket && end.get("connection").text() == text;
            let is_open = Field::inspect(before, &|state| state.get("ends").items().iter().any(is_its_end));
            let confirmation = Message::Handshake(handshake::Message::Confirm(connection));
            assert!(!is_open || step.sent().eq([(from, &confirmation)]), "an open connection must be confirmed again");
        }
        (_, Some(timer @ Timer::Handshake(_))) => {
            let is_short = step.timer_set(timer).is_none_or(|duration| *duration == (TIMEOUT..TIMEOUT));
            assert!(is_short, "a handshake must be retransmitted after the first timeout");
        }
        _ => {}
    }
}

fn check_socket(step: &Step<'_>, before: &State<u8>, socket: Socket, window: usize) {
    let (Some(old), Some(new), timer) = (before.window(socket), step.after().window(socket), Timer::Segment(socket))
    else {
        return;
    };
    assert_eq!(step.is_timer_pending(&timer), new.in_flight > 0, "exactly the segments in flight must be timed");
    let duration = step.timer_set(&timer).map(|range| range.start);
    if step.timeout() == Some(&timer) {
        assert_eq!((new.size, new.in_flight), (1, 1), "a timeout must retransmit only the oldest segment");
        // Only a timeout shrinks the window to one segment, and the next acknowledgment opens it again.
        let expected = if old.size > 1 { 2 * TIMEOUT } else { MAX_TIMEOUT };
        return assert_eq!(duration, Some(expected), "a timeout must double, up to its maximum");
    }
    let acknowledged = (new.base - old.base) as usize;
    assert_eq!(new.size, window.min(old.size + acknowledged), "an acknowledgment must reopen the window");
    let restarts = new.in_flight > 0 && (acknowledged > 0 || old.in_flight == 0);
    assert_eq!(duration, restarts.then_some(TIMEOUT), "only progress must postpone a retransmission");
}
