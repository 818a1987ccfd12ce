//! Accepts client connections.

use crate::tally::{REMINDER, Tally};
use std::io;
use std::time::Duration;
use tokio::net::{TcpListener, TcpStream};
use tokio::time::sleep;

/// How long to wait when the operating system cannot accept a connection, for want of descriptors mostly.
const BREATH: Duration = Duration::from_millis(100);

/// Accepts clients.
pub struct Acceptor {
    web: TcpListener,
    failures: Tally<io::Error>,
}

impl Acceptor {
    pub fn new(web: TcpListener) -> Self {
        Acceptor { web, failures: Tally::default() }
    }

    /// The next client.
    pub async fn next(&self) -> TcpStream {
        loop {
            match self.web.accept().await {
                Ok((stream, _)) => {
                    // Answers are small and written at once: to wait for more would only delay them.
                    let _ = stream.set_nodelay(true);
                    return stream;
                }
                Err(error) => {
                    self.failures.add(error);
                    sleep(BREATH).await;
                }
            }
        }
    }

    /// Tells why clients could not be accepted, now and then.
    pub async fn tell_of_failures(&self) {
        let tell = |times, error| {
            tracing::warn!("cannot accept client connections: {error} (failures since the last report: {times})");
        };
        self.failures.tell(REMINDER, tell).await;
    }
}
