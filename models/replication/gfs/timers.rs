//! The timers that expire in a system.

use super::{Process, Setup};
use synod::event::{Data, Module};
use synod::replication::gfs::{client, master};
use synod::stack::Either::{First, Second};
use synod::stateright::actor::Actor;
use synod::system::System;

type Timer = <Process as Actor>::Timer;

/// The timers of a client that expire.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ClientTimers {
    None,
    Retries,
    AllButDeadlines,
    All,
}

impl Setup {
    /// Filters the timers of a system. `inner` returns the timer of GFS that one of the system stands for.
    pub(super) fn restrict<A: Module, H: Data>(
        self,
        mut system: System<A, H>,
        inner: fn(&A::Timer) -> Option<&Timer>,
    ) -> System<A, H> {
        let filters: [(bool, &str, fn(&Timer) -> bool); 5] = [
            (
                !self.has_timeouts,
                "the master times out only when its script says so",
                |timer| matches!(timer, First(Some(timer)) if *timer != master::Timer::Settled),
            ),
            (!self.has_heartbeats, "a server's heartbeat timer never fires", |timer| {
                matches!(timer, Second(First(())))
            }),
            (self.client_timers == ClientTimers::None, "no timer of a client fires", |timer| {
                matches!(timer, Second(Second(Some(_))))
            }),
            (
                self.client_timers == ClientTimers::Retries,
                "only the retry timers of clients fire",
                |timer| matches!(timer, Second(Second(Some(timer))) if !matches!(timer, client::Timer::Retry(_))),
            ),
            (self.client_timers == ClientTimers::AllButDeadlines, "no deadline of a client expires", |timer| {
                matches!(timer, Second(Second(Some(client::Timer::Deadline(_)))))
            }),
        ];
        for (_, description, is_excluded) in filters.into_iter().filter(|(applies, ..)| *applies) {
            system = system.filter_timers(description, move |_, timer| !inner(timer).is_some_and(is_excluded));
        }
        system
    }
}
