//! Asks the NTP servers that are given as arguments for the time: `ntp HOST:PORT...`. It sets no clock.

use std::error::Error;
use std::net::ToSocketAddrs;
use std::time::Duration;
use synod::runtime::clock::{ClockSource, NtpConfig};

#[tokio::main(flavor = "current_thread")]
async fn main() -> std::process::ExitCode {
    commit_wait().await.inspect_err(|error| eprintln!("ntp: {error}")).map_or(1, |()| 0).into()
}

async fn commit_wait() -> Result<(), Box<dyn Error>> {
    let mut servers = Vec::new();
    for name in std::env::args().skip(1) {
        servers.extend(name.to_socket_addrs().map_err(|error| format!("{name} must be HOST:PORT: {error}"))?.next());
    }
    let clock = ClockSource::ntp(NtpConfig::new(servers))?.max_error(Duration::from_millis(250));
    // If there is no time after ten seconds, `now` says why.
    _ = tokio::time::timeout(Duration::from_secs(10), clock.ready()).await;
    let now = clock.now()?;
    println!("the Unix time is {:?} ± {:?}", now.midpoint(), now.error());
    clock.wait_until_past(now.latest).await;
    println!("{:?} has certainly passed", now.latest);
    Ok(())
}
