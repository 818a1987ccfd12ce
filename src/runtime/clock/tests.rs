//! The clock source against mock servers on loopback. `tests/chrony.rs` has a real one.

use super::machine::{Clocks, system_time};
use super::*;
use crate::runtime::{Node, store::Memory};
use crate::time::leap;
use crate::time::lease::{self, Leases};
use std::cell::Cell;
use std::sync::Mutex;
use synod_test_support::wait::until_some;
use tokio::net::UdpSocket;

const MS: Duration = Duration::from_millis(1);
const SECOND: Duration = Duration::from_secs(1);
const NTP_EPOCH: u64 = 2_208_988_800;
/// An offset of 37 s since 2017, and no further leap second until the year 9000.
const TABLE: &str = "3644697600 36\n3692217600 37\n#@ 224054000000";

/// What a mock server responds.
#[derive(Clone, Copy, Default)]
struct Behavior {
    ahead: Duration,
    /// Makes the stratum 0.
    kiss: Option<[u8; 4]>,
    leap_indicator: u8,
    root_delay_seconds: u8,
    truncates: bool,
    queries: usize,
}

struct Mock {
    address: SocketAddr,
    behavior: Arc<Mutex<Behavior>>,
}

async fn mock(behavior: Behavior) -> Mock {
    let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
    let mock = Mock { address: socket.local_addr().unwrap(), behavior: Arc::new(Mutex::new(behavior)) };
    let shared = mock.behavior.clone();
    tokio::spawn(async move {
        let mut query = [0; 48];
        while let Ok((_, client)) = socket.recv_from(&mut query).await {
            shared.lock().unwrap().queries += 1;
            let behavior = *shared.lock().unwrap();
            let now = system_time() + behavior.ahead;
            let timestamp =
                ((now.as_secs() + NTP_EPOCH) << 32) | ((u64::from(now.subsec_nanos()) << 32) / 1_000_000_000);
            let mut packet = [0; 48];
            packet[..4].copy_from_slice(&[
                behavior.leap_indicator << 6 | 0x24,
                behavior.kiss.is_none().into(),
                0,
                0xec,
            ]);
            packet[5] = behavior.root_delay_seconds;
            packet[12..16].copy_from_slice(&behavior.kiss.unwrap_or(*b"MOCK"));
            packet[24..32].copy_from_slice(&query[40..]);
            packet[32..].copy_from_slice(&[timestamp.to_be_bytes(); 2].concat());
            _ = socket.send_to(&packet[..if behavior.truncates { 47 } else { 48 }], client).await;
        }
    });
    mock
}

fn config<'a>(mocks: impl IntoIterator<Item = &'a Mock>) -> NtpConfig {
    NtpConfig::new(mocks.into_iter().map(|mock| mock.address)).poll(20 * MS)
}

async fn until_refused_with(clock: &ClockSource, text: &str) -> Error {
    until_some(|| clock.now().err().filter(|error| error.to_string().contains(text))).await
}

/// Asserts that the clock's reading contains the system time plus `ahead`.
fn assert_follows(clock: &ClockSource, ahead: Duration) {
    let (earliest, now, latest) = (system_time() + ahead, clock.now().unwrap(), system_time() + ahead);
    assert!(now.overlaps(Reading { earliest, latest }), "{now:?} misses {earliest:?}..{latest:?}");
}

#[tokio::test]
async fn the_system_clock_can_be_skewed_and_waited_for() {
    let clock = ClockSource::system(5 * MS).max_error(5 * MS);
    assert_follows(&clock.clone().ahead(60 * SECOND), 60 * SECOND);
    assert!(clock.clone().behind(3_600 * SECOND).now().unwrap().latest < system_time() - 3_000 * SECOND);
    let stamp = clock.now().unwrap().latest;
    assert!(clock.wait_until_past(stamp).await.earliest > stamp);
}

#[tokio::test]
async fn two_servers_outvote_a_third() {
    let right = Behavior { ahead: 300 * SECOND, ..Behavior::default() };
    let mocks = [mock(right).await, mock(Behavior::default()).await, mock(right).await];
    let clock = ClockSource::ntp(config(&mocks)).unwrap();
    assert!(matches!(clock.now(), Err(Error::Unsynchronized { .. })));
    let status = until_some(|| clock.status().ok().filter(|status| !status.falsetickers.is_empty())).await;
    assert_eq!((status.stratum, status.falsetickers), (Some(2), vec![mocks[1].address]));
    assert!(status.time > system_time() + 200 * SECOND, "the node's clock was stepped");
    assert_follows(&clock, 300 * SECOND);
    let outvoted = format!("{}: disagrees with the majority", mocks[1].address);
    until_refused_with(&clock.max_error(Duration::ZERO), &outvoted).await;
}

#[tokio::test]
async fn a_refusal_names_each_server_and_its_problem() {
    let cases = [
        (Behavior { kiss: Some(*b"INIT"), ..Behavior::default() }, "is not synchronized (stratum 0)"),
        (Behavior { leap_indicator: 3, ..Behavior::default() }, "is not synchronized"),
        (Behavior { truncates: true, ..Behavior::default() }, "sent an invalid response"),
        (Behavior { kiss: Some(*b"RATE"), ..Behavior::default() }, "limits the rate"),
        (Behavior { kiss: Some(*b"DENY"), ..Behavior::default() }, "denies access"),
    ];
    let mut mocks = Vec::new();
    for (behavior, _) in cases {
        mocks.push(mock(behavior).await);
    }
    let clock = ClockSource::ntp(config(&mocks)).unwrap();
    for (mock, (_, problem)) in mocks.iter().zip(cases) {
        until_refused_with(&clock, &format!("; {}: {problem}", mock.address)).await;
    }
    let queries = |index: usize| mocks[index].behavior.lock().unwrap().queries;
    until_some(|| (queries(0) > 5).then_some(())).await;
    assert_eq!(queries(4), 1, "a server that denies access is not asked again");
    assert!(queries(3) < queries(0), "a server that limits the rate is asked less often");
}

#[test]
fn only_a_local_server_may_be_polled_more_often_than_every_15_seconds() {
    let shortest = |server: &str, poll| NtpConfig::new([]).poll(poll).pace(&server.parse().unwrap()).shortest.as_secs();
    assert_eq!(["127.0.0.1:1", "10.0.0.1:1", "[fd00::1]:1"].map(|server| shortest(server, SECOND)), [0; 3]);
    assert_eq!([shortest("192.0.2.1:1", SECOND), shortest("127.0.0.1:1", 30 * SECOND)], [15; 2]);
}

#[tokio::test]
async fn work_is_refused_while_the_error_exceeds_the_limit() {
    let server = mock(Behavior { root_delay_seconds: 20, ..Behavior::default() }).await;
    let clock = ClockSource::ntp(config([&server])).unwrap().max_error(10 * SECOND);
    until_refused_with(&clock, "exceeds max_error (10s)").await;
    server.behavior.lock().unwrap().root_delay_seconds = 0;
    clock.ready().await;
    assert_follows(&clock, Duration::ZERO);
}

#[tokio::test]
async fn a_node_gives_up_its_lease_while_its_clock_is_inaccurate() {
    let server = mock(Behavior::default()).await;
    let clock = ClockSource::ntp(config([&server])).unwrap().max_error(10 * SECOND);
    let builder = Node::builder(Leases::new(0.into(), 3_600 * SECOND)).addresses(["127.0.0.1:0"]);
    let node = builder.store(Memory::new()).start().await.unwrap();
    let supplier = tokio::spawn({
        let node = node.clone();
        async move { clock.supply(&node, MS).await }
    });
    node.request(lease::Request::Acquire).await.unwrap();
    let mut indications = node.indications();
    for (root_delay_seconds, is_held) in [(0, true), (20, false), (0, true)] {
        server.behavior.lock().unwrap().root_delay_seconds = root_delay_seconds;
        until_some(|| indications.try_next().filter(|told| matches!(told, lease::Indication::Held(_)) == is_held))
            .await;
    }
    node.shutdown().await.unwrap();
    supplier.await.unwrap();
}

#[tokio::test]
async fn an_announced_leap_second_widens_the_bounds_unless_there_is_a_table() {
    let server = mock(Behavior { leap_indicator: 1, ..Behavior::default() }).await;
    let unix = ClockSource::ntp(config([&server])).unwrap().max_error(SECOND);
    until_refused_with(&unix, "announces a leap second").await;
    let tai = ClockSource::ntp(config([&server]).in_tai(TABLE.parse().unwrap(), None)).unwrap().max_error(SECOND);
    tai.ready().await;
    assert_follows(&tai, 37 * SECOND);
    assert_follows(&ClockSource::system_in_tai(MS, TABLE.parse().unwrap(), Some(10 * SECOND)), 37 * SECOND);
}

#[test]
fn bounds_in_tai_hold_while_unix_time_repeats_a_second() {
    let table: LeapSeconds = TABLE.parse().unwrap();
    let midnight = table.tai(Duration::from_secs(1_483_228_800)).unwrap();
    let timescale = Timescale::Tai(Arc::new(table.clone()), None);
    for now in (0..50).map(|tenths| midnight - 3 * SECOND + tenths * 100 * MS) {
        let shown = table.unix(now).unwrap();
        for off in [shown - 300 * MS, shown, shown + 300 * MS] {
            assert!(timescale.reading(Reading::around(off, 300 * MS)).unwrap().contains(now), "{now:?}, {off:?}");
        }
    }
}

thread_local! {
    /// The time that only the system clock has counted.
    static SUSPENDED: Cell<Duration> = const { Cell::new(Duration::ZERO) };
}

#[tokio::test]
async fn after_a_suspend_there_is_no_time_until_the_servers_respond_again() {
    let server = mock(Behavior::default()).await;
    let read = || {
        let clocks = machine::read();
        Clocks { system: clocks.system + SUSPENDED.get(), ..clocks }
    };
    let clock = ClockSource::of(Source::Ntp(Synchronizer::start(config([&server]), read).unwrap()));
    clock.ready().await;
    SUSPENDED.set(7_200 * SECOND);
    server.behavior.lock().unwrap().ahead = 7_200 * SECOND;
    assert!(matches!(clock.now(), Err(Error::Unsynchronized { .. })));
    clock.ready().await;
    assert_follows(&clock, 7_200 * SECOND);
}

#[tokio::test]
async fn the_tasks_end_with_the_last_clone() {
    let server = mock(Behavior::default()).await;
    let clock = ClockSource::ntp(config([&server])).unwrap();
    clock.clone().ready().await;
    drop(clock);
    until_some(|| (tokio::runtime::Handle::current().metrics().num_alive_tasks() == 1).then_some(())).await;
}

/// There is no runtime, so none of these can send a packet.
#[test]
fn invalid_configurations_are_refused() {
    let servers = |all: &[&str]| NtpConfig::new(all.iter().map(|server| server.parse().unwrap()));
    let one = || servers(&["127.0.0.1:1"]);
    let cases = [
        (servers(&[]), "the number of NTP servers (0) must be 1 to 16"),
        (servers(&["127.0.0.1:1"; 17]), "(17) must be 1 to 16"),
        (servers(&["127.0.0.1:1", "[::ffff:127.0.0.1]:1"]), "is listed twice"),
        (servers(&["127.0.0.1:0"]), "must be the address and port of one host"),
        (one().poll(MS), "the NTP poll interval (1ms) must be at least 10ms"),
        (one().in_tai(TABLE.parse().unwrap(), Some(MS)), "smear window (1ms)"),
        (one(), "inside a tokio runtime"),
    ];
    for (config, message) in cases {
        let error = ClockSource::ntp(config).unwrap_err().to_string();
        assert!(error.contains(message), "{error}");
    }
    let expired = ClockSource::system_in_tai(MS, "3644697600 36\n#@ 3692217600".parse().unwrap(), None);
    assert!(matches!(expired.now(), Err(Error::LeapSeconds(leap::Error::NotCovered { .. }))));
}
