//! What the models of failure detectors and of leader election share.

use std::time::Duration;
use synod::detector::{Indication, Request};
use synod::event::Module;

/// An actor that implements a failure detector: one of the library's, or a mutant.
pub trait Detecting: Module<Request = Request, Indication = Indication> {}
impl<A: Module<Request = Request, Indication = Indication>> Detecting for A {}

/// The maximum message delay, which is one tick.
pub const DELAY: Duration = Duration::from_secs(1);
