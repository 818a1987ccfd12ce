//! The consistency models and their names.

use super::graph::{Isolation, Order};
use synod::consistency::models::Model;

/// A consistency model that a history can be checked against.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Consistency {
    /// A model that is defined for every object.
    Ordered(Model),
    /// An isolation level below serializability.
    Isolated(Isolation, Order),
    Eventual,
}

/// The names of the models. The first of each is its usual one, and the others are Jepsen's.
pub const NAMES: [(&str, Consistency); 23] = {
    use Consistency::{Eventual, Isolated, Ordered};
    [
        ("linearizable", Ordered(Model::Linearizable)),
        ("strictly-serializable", Ordered(Model::StrictlySerializable)),
        ("strict-serializable", Ordered(Model::StrictlySerializable)),
        ("strong-serializable", Ordered(Model::StrictlySerializable)),
        ("strict-1sr", Ordered(Model::StrictlySerializable)),
        ("sequential", Ordered(Model::Sequential)),
        ("strong-session-serializable", Ordered(Model::Sequential)),
        ("serializable", Ordered(Model::Serializable)),
        // Without predicates, it forbids the same anomalies.
        ("repeatable-read", Ordered(Model::Serializable)),
        ("strong-snapshot-isolation", Isolated(Isolation::Snapshot, Order::RealTime)),
        ("strong-session-snapshot-isolation", Isolated(Isolation::Snapshot, Order::Process)),
        ("snapshot-isolation", Isolated(Isolation::Snapshot, Order::None)),
        ("read-committed", Isolated(Isolation::ReadCommitted, Order::None)),
        ("read-uncommitted", Isolated(Isolation::ReadUncommitted, Order::None)),
        ("causal", Ordered(Model::Causal)),
        ("causal-memory", Ordered(Model::Causal)),
        ("fifo", Ordered(Model::Fifo)),
        ("pram", Ordered(Model::Fifo)),
        ("read-your-writes", Ordered(Model::ReadYourWrites)),
        ("regular", Ordered(Model::Regular)),
        ("safe", Ordered(Model::Safe)),
        ("eventual", Eventual),
        ("eventually-consistent", Eventual),
    ]
};

impl Consistency {
    pub fn name(self) -> &'static str {
        NAMES.iter().find(|(_, model)| *model == self).expect("every model has a name").0
    }

    /// Returns the edges of the model's dependency graph.
    pub fn edges(self) -> (Isolation, Order) {
        let order = match self {
            Consistency::Isolated(isolation, order) => return (isolation, order),
            Consistency::Eventual => Order::Settled,
            Consistency::Ordered(Model::Serializable) => Order::None,
            Consistency::Ordered(Model::Sequential | Model::Fifo) => Order::Process,
            Consistency::Ordered(Model::Causal) => Order::Causal,
            Consistency::Ordered(Model::ReadYourWrites) => Order::OwnWrites,
            Consistency::Ordered(_) => Order::RealTime,
        };
        (Isolation::Serializable, order)
    }

    /// Returns whether the model has an order for each client or read, and not one for all operations.
    pub fn has_views(self) -> bool {
        use Model::{Causal, Fifo, ReadYourWrites, Regular, Safe};
        matches!(self, Consistency::Ordered(Causal | Fifo | ReadYourWrites | Regular | Safe) | Consistency::Eventual)
    }
}
