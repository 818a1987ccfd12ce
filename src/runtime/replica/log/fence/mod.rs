//! Keeps apart the replicas that hold one ID in turn, so that Raft can take each of them for a new server.
//!
//! An ID is reused only after a committed configuration has dropped its former holder, and the entry that assigns it
//! gives the new holder a higher *generation*. That entry precedes every configuration with the new holder, so a log
//! says which holder each ID of its configuration means. Every message of the engine names the generations of its
//! sender and its receiver, and the rules are:
//!
//! 1. A replica ignores what is meant for another holder of its ID. The new holder, which has forgotten the former's
//!    promises, therefore never votes in an outdated configuration, and the former never votes in a current one.
//! 2. It ignores a sender that its log has replaced, whose late acknowledgment would count for the new holder.
//! 3. It addresses the holder that its log means, except that a response goes to the holder that has asked.
//! 4. A new holder does not campaign until its log has its assignment. Earlier entries may list its ID as a voter.
//! 5. Its incarnations follow all of the former holder's, or its proposals would count as duplicates.
//!
//! These rules need neither the host nor the transport, which learn of a new holder later than the log does.

#[cfg(all(test, feature = "check"))]
mod model;
mod rules;

pub(crate) use rules::{Fence, Holders, first_incarnation};
