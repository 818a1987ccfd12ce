//! Accepts client connections.

use crate::tally::{REMINDER, Tally};
use std::io;
use std::time::Duration;
use tokio::net::{TcpListener, TcpStream};
use tokio::time::sleep;

/// The delay after a failed `accept`, which usually means that file descriptors have run out.
const BREATH: Duration = Duration::from_millis(100);

/// The most connections that are taken from the backlog at shutdown, while clients keep connecting.
const BACKLOG: usize = 4096;

pub struct Acceptor {
    web: TcpListener,
    failures: Tally<io::Error>,
}

impl Acceptor {
    pub fn new(web: TcpListener) -> Self {
        Acceptor { web, failures: Tally::default() }
    }

    /// Accepts the next connection.
    pub async fn next(&self) -> TcpStream {
        loop {
            match self.web.accept().await {
                Ok((stream, _)) => {
                    // Responses are small and written at once, so Nagle's algorithm would only delay them.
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

    /// Closes the port, and returns the connections in its backlog, which would otherwise be reset. It asks the kernel,
    /// because the runtime may not have heard of the latest.
    pub fn close(self) -> Vec<TcpStream> {
        let Ok(web) = self.web.into_std() else { return Vec::new() };
        let backlog = Vec::from_iter(web.incoming().map_while(Result::ok).take(BACKLOG));
        drop(web);
        let adopt = |stream: std::net::TcpStream| {
            stream.set_nonblocking(true).and(stream.set_nodelay(true)).and_then(|()| TcpStream::from_std(stream)).ok()
        };
        backlog.into_iter().filter_map(adopt).collect()
    }

    /// Periodically logs why `accept` has failed.
    pub async fn tell_of_failures(&self) {
        let tell = |times, error| {
            tracing::warn!("cannot accept client connections: {error} (failures since the last report: {times})");
        };
        self.failures.tell(REMINDER, tell).await;
    }
}
