//! The founding under an orchestrator, in which a founder may return with an empty directory at any time.
//!
//! The founders agree on a *list* of their storage IDs before any of them takes a step:
//!
//! 1. A founder lists the storage with which each of the others has introduced itself.
//! 2. Once all are connected to one another, it *confirms* its list.
//! 3. Its founding is *complete* once all others have confirmed the same list, or one of them has completed with a list
//!    that has its storage. Only then is it admitted.
//!
//! Until then it lists a founder's new storage in place of the former one, unless that makes a majority that it has
//! replaced since its first confirmation. A founder that has completed never does, and so the new storage is admitted
//! only if no founder with intact storage has completed. The lost ones are no majority, so none of them has voted or
//! stored an entry. If a founder has completed, the others follow it, and the cluster replaces the lost founder under
//! another ID.
//!
//! A founder with other options, or of an earlier release, is in no list. It is never replaced under its ID.

mod exchange;
mod list;
#[cfg(all(test, feature = "check"))]
mod model;

pub(super) use exchange::{Hearing, Standing};
pub(in crate::runtime) use list::Founding;
