//! The problems that algorithms solve, with the guarantees and interfaces in which algorithms of one problem differ.

/// A problem. It determines the types of an actor's requests and indications.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Problem {
    /// Point-to-point links.
    Link {
        /// Whether an incarnation delivers a message at most once.
        once: bool,
        /// [`Order::None`] or [`Order::Fifo`].
        order: Order,
    },
    /// Opening connections.
    Handshake,
    /// Connections that carry data and are closed: [`synod::link::tcp`].
    Stream,
    /// Local jobs: [`synod::service::job_handler`].
    Jobs,
    /// Broadcast.
    Broadcast {
        /// The order of deliveries.
        order: Order,
        /// The processes that deliver a message.
        reach: Reach,
        /// Whether the interface is that of [`synod::broadcast::durable_causal`].
        logged: bool,
    },
    /// Consensus on one value.
    Consensus {
        /// Whether the values are `bool`.
        binary: bool,
        /// Whether the application must propose again until a value is decided.
        retried: bool,
    },
    /// A linearizable [`Ledger`](crate::application::Ledger).
    StateMachine(Machine),
    /// The Byzantine generals.
    Generals,
    /// A register, or a shared memory of several.
    Memory(Cells, Consistency),
    /// A memory with locks, with the interface of [`synod::shared_memory::release`].
    ReleaseConsistency,
    /// Atomic commitment.
    Commit,
    /// Strictly serializable transactions.
    Transaction {
        /// Whether the interface is that of [`synod::transaction::commit_wait`].
        clocked: bool,
    },
    /// Interactive transactions, with the interface of [`synod::transaction::spanner`].
    Spanner {
        /// The number of servers. The other processes are clients.
        servers: usize,
    },
    /// Failure detection.
    Detector {
        /// Whether only crashed processes are suspected.
        perfect: bool,
    },
    /// Leader election.
    Election {
        /// Whether a leader is replaced only after it has crashed.
        orderly: bool,
    },
    /// Mutual exclusion.
    Mutex,
    /// Clock synchronization. The first [`TIME_CLIENTS`] processes are clients, and the others are servers.
    Time,
    /// A lease, which process [`SERVER`] grants.
    Lease,
    /// A key-value store whose concurrent writes become siblings.
    Siblings {
        /// Whether a read sees every completed write.
        fresh: bool,
    },
    /// Replicated data that converges.
    Crdt(Crdt),
    /// Consistent snapshots of [`Counting`](crate::application::Counting).
    Snapshot,
    /// Batch jobs, with the coordinator at process [`SERVER`].
    Batch,
    /// Record appends to a file, with the master at process [`SERVER`] and the client at the last process.
    Appends,
}

/// The order in which messages are delivered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Order {
    /// Any order.
    None,
    /// The messages of a sender in the order of sending.
    Fifo,
    /// Causal order, which includes FIFO order.
    Causal,
    /// The same order at all processes.
    Total,
    /// Both total and causal order.
    TotalCausal,
}

/// The processes that eventually deliver a broadcast.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reach {
    /// The sender, and probably others.
    Probable,
    /// All correct processes, if the sender is correct.
    Validity,
    /// Also all correct processes, if a correct process delivers it.
    Agreement,
    /// Also all correct processes, if any process delivers it.
    Uniform,
}

/// The interface of a state machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Machine {
    /// That of [`synod::consensus::raft`].
    Log,
    /// That of [`synod::replication::view`].
    Views,
    /// That of [`synod::link::rpc`], with the machine at process [`SERVER`].
    Calls,
}

/// The process that has a special role where there is one: the server, the primary, or the only writer.
pub const SERVER: usize = 0;

/// The number of clients in [`Problem::Time`].
pub const TIME_CLIENTS: usize = 2;

/// The shape and the interface of a memory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cells {
    /// A register that only process [`SERVER`] writes.
    OneWriter,
    /// A register of one byte that only process [`SERVER`] writes. A read may mix the bits of several values.
    Bits,
    /// A register that all processes write.
    ManyWriters,
    /// A register for each key.
    Keyed,
    /// A cell for each process; a read returns all of them.
    Scanned,
}

/// The guarantee of a register.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Consistency {
    /// A read that overlaps no write returns the last value.
    Safe,
    /// A read returns the last value, or that of a concurrent write.
    Regular,
    /// Operations are linearizable.
    Atomic,
}

/// A replicated data type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Crdt {
    /// [`synod::crdt::last_writer::LastWriter`].
    LastWriter,
    /// [`synod::crdt::multi_value::MultiValue`].
    MultiValue,
    /// [`synod::crdt::text::Text`].
    Text,
    /// [`synod::crdt::transformation::Transformed`].
    Transformed,
    /// [`synod::crdt::counter::PnCounter`].
    Counter,
    /// [`synod::crdt::or_set::OrSet`].
    OrSet,
}
