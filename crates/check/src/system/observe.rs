//! Observations: the events of a run that an observer sees, and may keep in the history.

use crate::event::Module;
use stateright::actor::Id;

/// An event that the observer sees: a request, an indication or a process fault.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Observation<R, I> {
    /// The application made a request.
    Request {
        /// The process to which the request is made.
        process: Id,
        /// The request.
        request: R,
    },
    /// The process made an indication to the application.
    Indication {
        /// The process that made the indication.
        process: Id,
        /// The indication.
        indication: I,
    },
    /// The process crashed, whether or not it can recover.
    Crash {
        /// The process that crashed.
        process: Id,
    },
    /// The process recovered.
    Recovery {
        /// The process that recovered.
        process: Id,
    },
    /// The process turned Byzantine.
    Corruption {
        /// The process that turned Byzantine.
        process: Id,
    },
}

/// An observation of processes of actor `A`.
pub type ObservationOf<A> = Observation<<A as Module>::Request, <A as Module>::Indication>;
