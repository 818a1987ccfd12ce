//! Lets an algorithm declare that it assumes crash-stop processes, so that a node refuses to restart it.
//!
//! A crash-stop algorithm keeps its state in memory. A process that restarts has forgotten its promises, while its
//! peers still rely on them: a lock server grants its lock twice, and a broadcast reuses its sequence numbers.
//! A node recognizes a restart by its store, so it needs one that outlives it.
//!
//! The declaration travels among the outputs of `on_start`, as the withdrawal of a random choice under a reserved key.
//! So it passes through every composition of actors, and has no effect on a driver that does not know it. The checker
//! ignores it: a system may still restart such an algorithm, to show what goes wrong.
//!
//! It is not a method of `Module`, because that trait has a blanket implementation.

use stateright::actor::{Actor, Command, Id, Out};

/// Precedes the algorithm's name in the key. Compositions put their own prefixes before it.
const MARK: &str = "\0crash-stop ";

/// Declares that the algorithm with this name is incorrect if a process restarts. Call it in `on_start`.
///
/// A layer calls [`Outputs::assume_crash_stop`](crate::stack::Outputs::assume_crash_stop) instead.
pub fn assume<A: Actor>(algorithm: &str, out: &mut Out<A>) {
    out.choose_random(key(algorithm), Vec::new());
}

#[doc(hidden)]
pub fn key(algorithm: &str) -> String {
    [MARK, algorithm].concat()
}

/// Returns the name of the algorithm, if this key of a random choice is a declaration.
#[doc(hidden)]
pub fn declared(key: &str) -> Option<&str> {
    key.split_once(MARK).map(|(_, algorithm)| algorithm)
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
    let mut out = Out::new();
    actor.on_start(id, &None, &mut out);
    out.into_iter().find_map(|command| match command {
        Command::ChooseRandom(key, _) => declared(&key).map(str::to_string),
        _ => None,
    })
}
