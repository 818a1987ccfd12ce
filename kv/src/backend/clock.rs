//! Expires leases on the leader.
//!
//! A lease's TTL counts from the later of two moments: when this node saw its last renewal, and when this node became
//! leader. A leader change therefore never expires a lease early. The proposed expiry takes effect only if the lease
//! has not been renewed in the meantime.

use super::Standing;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;
use synod::consensus::raft::{Indication, Request};
use synod::runtime::Handle;
use synod::service::key_value::keyspace::{Action, Keyspace, Reply};
use tokio::sync::watch;
use tokio::time::{Instant, sleep, sleep_until};

/// How long to wait before leases are looked at again: many may be renewed meanwhile.
const PAUSE: Duration = Duration::from_millis(50);

/// How long to wait before the end of a lease is proposed again.
const AGAIN: Duration = Duration::from_secs(1);

/// When leases end, by what this node has seen of them.
#[derive(Default)]
struct Ends(BTreeMap<u64, End>);

struct End {
    /// How often the lease had been renewed.
    renewals: u64,
    due: Instant,
}

impl Ends {
    /// Looks at the leases that last; gives those that are over by now, each with the number of its renewals.
    fn look(&mut self, store: &Keyspace, now: Instant) -> Vec<(u64, u64)> {
        self.0.retain(|lease, _| store.lease(*lease).is_some());
        let mut over = Vec::new();
        for (number, lease) in store.leases() {
            let due = now + Duration::from_millis(lease.ttl);
            let end = self.0.entry(number).or_insert(End { renewals: lease.renewals, due });
            if end.renewals != lease.renewals {
                *end = End { renewals: lease.renewals, due };
            }
            if end.due <= now {
                end.due = now + AGAIN;
                over.push((number, end.renewals));
            }
        }
        over
    }

    /// When the next one is over.
    fn next(&self) -> Option<Instant> {
        self.0.values().map(|end| end.due).min()
    }
}

/// Works until the node stops.
pub async fn run(
    node: Handle<Request<Action>, Indication<Reply>>,
    mut standing: watch::Receiver<Standing>,
    requests: Arc<AtomicU64>,
) {
    let mut ends = Ends::default();
    loop {
        let next = ends.next();
        tokio::select! {
            changed = standing.changed() => if changed.is_err() { return },
            () = async { sleep_until(next.expect("polled only if there is one")).await }, if next.is_some() => {}
        }
        let replicated = standing.borrow_and_update().replicated.clone();
        match replicated.filter(|replicated| replicated.leads) {
            None => ends = Ends::default(),
            Some(replicated) => {
                for (lease, renewals) in ends.look(&replicated.machine, Instant::now()) {
                    let command = Action::End { lease, renewals: Some(renewals) };
                    let (node, number) = (node.clone(), requests.fetch_add(1, Relaxed));
                    tokio::spawn(async move {
                        // If it comes to nothing, the lease is still there, and over.
                        let _ = node.call(Request::Propose { number, command }, Request::is_answered_by).await;
                    });
                }
            }
        }
        sleep(PAUSE).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use synod::consensus::raft::StateMachine;

    #[test]
    fn a_lease_is_over_when_its_time_has_passed_since_this_node_saw_it_renewed() {
        let (mut store, mut ends, start) = (Keyspace::default(), Ends::default(), Instant::now());
        let at = |seconds| start + Duration::from_secs(seconds);
        store.apply(&Action::Grant { identity: None, ttl: 10_000 });
        assert_eq!((ends.look(&store, at(5)), ends.next()), (vec![], Some(at(15))));
        store.apply(&Action::Renew { lease: 1 });
        assert_eq!((ends.look(&store, at(14)), ends.next()), (vec![], Some(at(24))));
        assert_eq!(ends.look(&store, at(23)), []);
        assert_eq!((ends.look(&store, at(24)), ends.next()), (vec![(1, 1)], Some(at(25))));
        assert_eq!(ends.look(&store, at(25)), [(1, 1)], "it is proposed until it has ended");
        assert_eq!(Ends::default().look(&store, at(26)), [], "who has just begun to lead gives it all its time");
        store.apply(&Action::End { lease: 1, renewals: Some(1) });
        assert_eq!((ends.look(&store, at(30)), ends.next()), (vec![], None));
    }
}
