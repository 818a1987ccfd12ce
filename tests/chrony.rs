//! The clock source against chrony, on loopback. `chronyd` runs with `-x`, so it never adjusts the machine's clock, and
//! its configuration names no other server.
//!
//! `SYNOD_CHRONYD` is the path of `chronyd`, if it is not on the `PATH`.

#![cfg(unix)]

use std::net::{SocketAddr, UdpSocket};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, SystemTime, UNIX_EPOCH};
use synod::runtime::clock::{ClockSource, Error, NtpConfig};
use synod::time::clock::Reading;
use tempfile::TempDir;

const POLL: Duration = Duration::from_millis(50);
/// Serves the machine's clock.
const SYNCHRONIZED: &str = "local stratum 3";

/// A chrony server, which is killed on drop.
struct Chrony {
    child: Child,
    address: SocketAddr,
    directory: TempDir,
}

impl Chrony {
    fn start(source: &str) -> Self {
        let address = UdpSocket::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        let directory = tempfile::tempdir().unwrap();
        let [config, pid, log] = ["chrony.conf", "pid", "log"].map(|name| directory.path().join(name));
        let (port, pid) = (address.port(), pid.display());
        let lines = "bindaddress 127.0.0.1\nallow 127.0.0.1\ncmdport 0\nbindcmdaddress /";
        std::fs::write(&config, format!("port {port}\npidfile {pid}\n{lines}\n{source}\n")).unwrap();
        let user = Command::new("id").arg("-un").output().unwrap().stdout;
        let program = std::env::var("SYNOD_CHRONYD").unwrap_or_else(|_| "chronyd".to_string());
        let child = Command::new(&program)
            .args(["-x", "-d", "-4", "-U", "-t", "300", "-u", String::from_utf8_lossy(&user).trim(), "-f"])
            .arg(config)
            .stdout(Stdio::null())
            .stderr(std::fs::File::create(log).unwrap())
            .spawn()
            .unwrap_or_else(|error| panic!("cannot start {program}: {error}; set SYNOD_CHRONYD to chronyd's path"));
        Chrony { child, address, directory }
    }
}

impl Drop for Chrony {
    fn drop(&mut self) {
        _ = self.child.kill().and_then(|()| self.child.wait());
        if std::thread::panicking() {
            eprintln!("{}", std::fs::read_to_string(self.directory.path().join("log")).unwrap_or_default());
        }
    }
}

fn config(servers: &[Chrony]) -> NtpConfig {
    NtpConfig::new(servers.iter().map(|server| server.address)).poll(POLL)
}

/// Waits for the first result of the clock that satisfies `condition`.
async fn until(clock: &ClockSource, condition: impl Fn(&Result<Reading, Error>) -> bool) -> Result<Reading, Error> {
    for _ in 0..6_000 {
        let now = clock.now();
        if condition(&now) {
            return now;
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    panic!("after a minute the clock still gives {:?}", clock.now());
}

/// The servers serve the machine's clock, so that is the true time.
async fn assert_true_time(clock: &ClockSource) {
    let system = || SystemTime::now().duration_since(UNIX_EPOCH).unwrap();
    for _ in 0..200 {
        let (earliest, now, latest) = (system(), clock.now().unwrap(), system());
        assert!(now.overlaps(Reading { earliest, latest }), "{now:?} misses {earliest:?}..{latest:?}");
        tokio::time::sleep(Duration::from_millis(1)).await;
    }
}

#[tokio::test]
async fn readings_contain_the_true_time_while_a_server_has_none() {
    let servers = [SYNCHRONIZED, "", SYNCHRONIZED].map(Chrony::start);
    let clock = ClockSource::ntp(config(&servers)).unwrap();
    until(&clock, |now| now.as_ref().is_ok_and(|now| now.error() < Duration::from_millis(100))).await.unwrap();
    assert_true_time(&clock).await;
    let status = clock.status().unwrap();
    println!("error: {:?}", status.reading.error());
    assert_eq!((status.stratum, status.falsetickers), (Some(4), vec![]));
}

#[tokio::test]
async fn an_unsynchronized_server_gives_no_time() {
    let servers = [Chrony::start("")];
    let clock = ClockSource::ntp(config(&servers)).unwrap();
    let problem = format!("{}: is not synchronized (stratum 0)", servers[0].address);
    let refusal = until(&clock, |now| now.as_ref().is_err_and(|error| error.to_string().contains(&problem))).await;
    assert!(matches!(refusal, Err(Error::Unsynchronized { .. })), "{refusal:?}");
}

#[tokio::test]
async fn without_its_server_the_error_grows_until_the_clock_refuses() {
    let mut servers = [Chrony::start(SYNCHRONIZED)];
    let clock = ClockSource::ntp(config(&servers).drift(100_000)).unwrap();
    let limited = clock.clone().max_error(Duration::from_millis(100));
    until(&limited, Result::is_ok).await.unwrap();
    servers[0].child.kill().unwrap();
    let address = servers[0].address.to_string();
    let refusal = until(&limited, |now| now.as_ref().is_err_and(|error| error.to_string().contains(&address))).await;
    assert!(matches!(refusal, Err(Error::Inaccurate { .. })), "{refusal:?}");
    println!("{}", refusal.unwrap_err());
    assert_true_time(&clock).await;
}
