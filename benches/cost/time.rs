//! NTP and leases.

use crate::workloads::{Clients, Workload};
use std::time::Duration;
use synod::stack::{Either, Role, Stack};
use synod::time::clock::Clock;
use synod::time::lease::{self, Leases};
use synod::time::ntp::{self, Client, Query, Server, ServerTime};

type Request = Either<ntp::Request, (Query, ServerTime)>;

const POLL: Duration = Duration::from_secs(1);
const TICK: Duration = Duration::from_millis(1);

pub(crate) fn ntp_process(id: usize) -> Role<Client, Server> {
    if id == 0 { Role::First(Client::new([1.into(), 2.into()]).poll(POLL)) } else { Role::Second(Server) }
}

/// An operation is one poll of two servers.
#[derive(Default)]
pub(crate) struct Polls {
    now: Duration,
    unanswered: usize,
}

impl Workload<Request, Either<ntp::Indication, Query>> for Polls {
    fn start(&mut self, _number: u64, clients: &mut Clients<Request>) {
        // Three responses are expected: one to this request, and one to the timestamp of each server's reply.
        (self.now, self.unanswered) = (self.now + POLL, 3);
        clients.requests.push_back((0, Either::First(ntp::Request::Read(self.now))));
    }

    fn indicated(&mut self, id: usize, indication: Either<ntp::Indication, Query>, clients: &mut Clients<Request>) {
        let request = match indication {
            Either::Second(query) => Either::Second((query, ServerTime::new(self.now, 1))),
            Either::First(ntp::Indication::Arrived(arrival)) => {
                Either::First(ntp::Request::Timestamp(arrival, self.now))
            }
            Either::First(_) => {
                self.unanswered -= 1;
                clients.finished += u64::from(self.unanswered == 0);
                return;
            }
        };
        clients.requests.push_back((id, request));
    }

    fn concurrency(&self, _up: usize) -> u64 {
        1
    }
}

pub(crate) fn lease_process(_id: usize) -> Stack<Clock<lease::Request, lease::Indication>, Leases> {
    Stack::new(Clock::new(TICK..TICK, u32::MAX), Leases::new(0.into(), 6 * TICK))
}

/// An operation is one renewal. Its cost includes all processes' clock readings since the previous renewal.
pub(crate) struct Renewals;

impl Workload<lease::Request, lease::Indication> for Renewals {
    fn start(&mut self, _number: u64, clients: &mut Clients<lease::Request>) {
        clients.requests.push_back((1, lease::Request::Acquire));
    }

    fn indicated(&mut self, _id: usize, indication: lease::Indication, clients: &mut Clients<lease::Request>) {
        clients.finished += u64::from(matches!(indication, lease::Indication::Held(_)));
    }

    fn concurrency(&self, _up: usize) -> u64 {
        1
    }
}
