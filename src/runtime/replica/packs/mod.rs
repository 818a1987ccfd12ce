//! The calls that arrive together form a *pack*, which is the unit from the handle to the answer.
//!
//! 1. A caller takes a [slot](slots) in the open pack of the [intake].
//! 2. The driver takes the [pack] once there is room for it, and submits it as one request. Its commands are
//!    [one entry](super::log::packed) of the log.
//! 3. The machine's thread applies the commands, and fills the slots with their outputs.
//!
//! Each call keeps its own result, [timeout](timeouts) and cancellation. The key-value server has its machine within
//! its actor, and so needs only a [proposer] instead of the driver and the machine's thread.
//!
//! - **Thread:** all. The intake's lock is taken before that of a pack, and neither is held across a wait.
//! - **Invariant:** a call reports that its command was not applied only if it has left its slot while the pack was not
//!   submitted.
//! - **Invariant:** a pack holds its room until the machine has applied it, even if its callers have left.

pub mod intake;
pub mod pack;
pub mod proposer;
mod slots;
#[cfg(test)]
mod tests;
pub mod timeouts;

use super::error::Error;
use super::shared::call::Kind;

/// What a call asks for.
pub(crate) trait Packable: Send + 'static {
    type Reply: Send + 'static;

    fn kind(&self) -> Kind;

    /// Returns `false` if the engine must answer this call on its own.
    fn may_share_request(&self) -> bool;

    /// Returns the bytes that the call counts for while it is in flight.
    fn weight(&self) -> u64;

    fn failed(error: Error) -> Self::Reply;
}
