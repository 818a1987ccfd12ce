//! Lets an algorithm declare that it assumes crash-stop processes, so that a node refuses to restart it.
//!
//! A crash-stop algorithm keeps its state in memory. A process that restarts has forgotten its promises, while its
//! peers still rely on them: a lock server grants its lock twice, and a broadcast reuses its sequence numbers.
//!
//! A node refuses a restart that its store shows. If the store is new too, the peers that have met the earlier run
//! refuse the new one. [`Core::start`](crate::runtime::Core::start) refuses a start from a saved value.
//!
//! The checker ignores the declaration: a system may still restart such an algorithm, to show what goes wrong.

use crate::declaration::{Declaration, Declarations};
use stateright::actor::{Actor, Id, Out};

/// Declares that the algorithm with this name is incorrect if a process restarts. Call it in `on_start`.
///
/// A layer calls [`Outputs::assume_crash_stop`](crate::stack::Outputs::assume_crash_stop) instead.
pub fn assume<A: Actor>(algorithm: &str, out: &mut Out<A>) {
    Declaration::CrashStop(algorithm).send(out);
}

/// Returns the name of a crash-stop algorithm that `actor` is or contains, if there is one.
///
/// ```
/// use synod::link::perfect::PerfectLinks;
/// use synod::{crash_stop, mutex::central::Central, stack::linked};
///
/// let mutex = linked(Central::new(), PerfectLinks::new());
/// assert_eq!(crash_stop::assumed_by(&mutex, 0.into()).as_deref(), Some("central"));
/// assert_eq!(crash_stop::assumed_by(&PerfectLinks::<u8>::new(), 0.into()), None);
/// ```
pub fn assumed_by<A: Actor>(actor: &A, id: Id) -> Option<String> {
    Declarations::of(actor, id).crash_stop().map(str::to_string)
}
