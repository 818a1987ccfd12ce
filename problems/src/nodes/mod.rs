//! Workloads for running nodes.
//!
//! A [`Workload`] plays the applications of all nodes. A [`Driver`] runs it on node handles, with any transport and
//! storage, and fails if operations stop completing. [`InMemory`] starts nodes for a test. Both need the
//! default feature `nodes`.
//!
//! ```
//! use synod::broadcast::eager::Eager as MyBroadcast;
//! use synod_problems::broadcast::{DeliveryOrder, NodeWorkload, Oracle, Reliability};
//! use synod_problems::nodes::{Driver, InMemory};
//! use synod_testkit::replay::Replayer;
//!
//! # #[tokio::main(flavor = "current_thread")]
//! # async fn main() -> Result<(), Box<dyn std::error::Error>> {
//! let directory = tempfile::tempdir()?;
//! let cluster = InMemory::new("my_broadcast", 3, MyBroadcast::<u64>::new, directory.path());
//! let mut driver = Driver::new(cluster.start_all().await?, NodeWorkload::new(Reliability::Reliable));
//! assert_eq!(driver.run(100).await?, 100);
//! driver.shutdown().await?;
//!
//! let replayer = Replayer::new("my_broadcast", MyBroadcast::<u64>::new).with_oracle(Oracle::new(DeliveryOrder::Any));
//! replayer.replay([directory.path()])?.assert_passed();
//! # Ok(())
//! # }
//! ```

mod clients;
#[cfg(feature = "nodes")]
mod driver;
#[cfg(feature = "nodes")]
mod in_memory;

pub use clients::{Clients, Operation, Status};
#[cfg(feature = "nodes")]
pub use driver::{Driver, Error};
#[cfg(feature = "nodes")]
pub use in_memory::InMemory;

/// The applications of all nodes, for actors with requests `R` and indications `I`.
///
/// A workload performs no I/O: it tracks its operations in [`Clients`], and returns the requests to make.
pub trait Workload<R, I> {
    /// Begins an operation at `node` and returns its request, unless the node has none to begin now.
    fn offer(&mut self, clients: &mut Clients, node: usize) -> Option<R>;

    /// Handles an indication at `node`, and returns the request with which the application responds, if any.
    fn on_indication(&mut self, clients: &mut Clients, node: usize, indication: &I) -> Option<R>;

    /// Is called about every 10 ms. Returns a node and a request to make there, such as a retry.
    fn on_tick(&mut self, _clients: &mut Clients) -> Option<(usize, R)> {
        None
    }

    /// Is called when `node` has stopped.
    fn on_stop(&mut self, _node: usize) {}

    /// Is called when `node` has restarted.
    fn on_restart(&mut self, _node: usize) {}

    /// Describes what must still happen although no operation is pending, such as a node that has yet to catch up.
    fn lag(&self, _clients: &Clients) -> Option<String> {
        None
    }
}

/// An application value that carries the number of its operation.
pub trait Numbered {
    /// Creates the value for operation `number`. A type of variable size pads it to `bytes` bytes.
    fn numbered(number: u64, bytes: usize) -> Self;

    /// Returns the number that the value was created with.
    fn number(&self) -> u64;
}

impl Numbered for u64 {
    fn numbered(number: u64, _bytes: usize) -> Self {
        number
    }

    fn number(&self) -> u64 {
        *self
    }
}

/// For actors that only have the model checker's value type. A workload panics at its 256th operation.
impl Numbered for u8 {
    fn numbered(number: u64, _bytes: usize) -> Self {
        u8::try_from(number).unwrap_or_else(|_| panic!("u8 values allow at most 255 operations: use u64 or String"))
    }

    fn number(&self) -> u64 {
        u64::from(*self)
    }
}

impl Numbered for String {
    fn numbered(number: u64, bytes: usize) -> Self {
        let digits = number.to_string();
        let padding = ".".repeat(bytes.saturating_sub(digits.len()));
        digits + &padding
    }

    fn number(&self) -> u64 {
        self.split('.').next().and_then(|digits| digits.parse().ok()).unwrap_or_default()
    }
}
