//! The shared secret, and the addresses that a transport without one may use.

use super::common::*;
use std::fs;
use std::path::Path;
use synod::runtime::transport::counters::Refusal;
use synod::runtime::transport::tcp::{Error, Settings, Tcp, TlsFiles};
use synod::runtime::transport::{Addresses, Identity, Transport};
use synod_test_support::secrets::{SECRETS, as_remote};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpListener;
use tokio::sync::{mpsc, watch};

fn with_file(directory: &Path, name: &str, contents: impl AsRef<[u8]>) -> Settings {
    let file = directory.join(name);
    fs::write(&file, contents).unwrap();
    Settings { secret_file: Some(file), ..quick() }
}

fn insecure(settings: Settings) -> Settings {
    Settings { insecure: true, ..settings }
}

/// Starts two nodes that do not regard each other's addresses as loopback.
async fn apart(zero: &Settings, one: &Settings) -> (Node, Node) {
    let zero = port(zero.clone()).await;
    let one = port(one.clone()).await;
    let all = addresses([zero.address(), one.address()].map(as_remote));
    (Node::start(zero, 0, 1, all.clone()).await, Node::start(one, 1, 1, all).await)
}

async fn assert_connected(zero: &Settings, one: &Settings) {
    let (mut zero, mut one) = apart(zero, one).await;
    zero.exchange(&mut one, "milk").await;
}

async fn assert_refused(zero: &Settings, one: &Settings) {
    let (mut zero, mut one) = apart(zero, one).await;
    zero.send_now(1, "milk");
    one.send_now(0, "tea");
    until(|| zero.refused(Refusal::Identity) > 1 && zero.with(1).failed_dials > 1 && one.with(0).failed_dials > 1)
        .await;
    assert_eq!((zero.with(1).received.messages, one.with(0).received.messages), (0, 0));
}

async fn start(tcp: Tcp, cluster: &str, addresses: Addresses) -> Result<(), Error> {
    let identity = Identity { cluster: cluster.into(), node: 0.into(), incarnation: 1 };
    let (inbox, _letters) = mpsc::channel::<synod::runtime::transport::Inbound<String>>(1);
    tcp.start(identity, watch::Sender::new(addresses).subscribe(), inbox).await.map(drop)
}

#[tokio::test]
async fn a_secret_works_however_its_file_was_saved() {
    let directory = tempfile::tempdir().unwrap();
    let secret = SECRETS[0];
    let bare = with_file(directory.path(), "bare", secret);
    let utf16 = Vec::from_iter(format!("\u{feff}{secret}\r\n").encode_utf16().flat_map(u16::to_le_bytes));
    let texts = [format!("{secret}\n"), format!("\u{feff}{secret}\r\n"), format!("\n {} \n\n", secret.to_uppercase())];
    for contents in texts.map(String::into_bytes).into_iter().chain([utf16]) {
        assert_connected(&bare, &with_file(directory.path(), "saved", contents)).await;
    }
}

#[tokio::test]
async fn a_peer_with_another_secret_or_none_is_refused() {
    let directory = tempfile::tempdir().unwrap();
    let ours = with_file(directory.path(), "ours", SECRETS[0]);
    let theirs = with_file(directory.path(), "theirs", SECRETS[1]);
    assert_refused(&ours, &theirs).await;
    assert_refused(&ours, &insecure(quick())).await;
    // It trusts our certificates, so only the check of its own can stop it.
    assert_refused(&ours, &with_file(directory.path(), "both", format!("{}\n{}", SECRETS[1], SECRETS[0]))).await;
    assert_refused(&insecure(ours), &insecure(theirs)).await;
}

#[tokio::test]
async fn a_running_cluster_can_adopt_a_secret_and_then_replace_it() {
    let directory = tempfile::tempdir().unwrap();
    let [old, new] = SECRETS;
    let steps = [
        insecure(quick()),
        insecure(with_file(directory.path(), "optional", old)),
        with_file(directory.path(), "required", old),
        with_file(directory.path(), "added", format!("{old}\n{new}\n")),
        with_file(directory.path(), "swapped", format!("{new}\n{old}\n")),
        with_file(directory.path(), "removed", new),
    ];
    for [before, after] in steps.array_windows() {
        assert_connected(before, before).await;
        assert_connected(before, after).await;
        assert_connected(after, before).await;
    }
}

#[tokio::test]
async fn a_corrected_file_takes_effect_without_a_restart() {
    let directory = tempfile::tempdir().unwrap();
    let right = with_file(directory.path(), "zero", SECRETS[0]);
    let (mut zero, mut one) = apart(&right, &with_file(directory.path(), "one", SECRETS[1])).await;
    until(|| zero.refused(Refusal::Identity) > 0).await;
    with_file(directory.path(), "one", SECRETS[0]);
    zero.exchange(&mut one, "milk").await;
}

#[tokio::test]
async fn a_node_with_a_secret_speaks_only_tls() {
    let directory = tempfile::tempdir().unwrap();
    let zero = port(with_file(directory.path(), "secret", SECRETS[0])).await;
    let target = zero.address();
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let zero = Node::start(zero, 0, 1, addresses([target, listener.local_addr().unwrap()])).await;
    // A node that fell back to plaintext would do so on its second connection.
    for _ in 0..2 {
        let (mut stream, _) = soon(listener.accept()).await.unwrap();
        assert_eq!(stream.read_u8().await.unwrap(), 0x16, "a TLS handshake");
    }
    let mut hand = Hand::dial(target).await;
    hand.0.write_all(&hello(CLUSTER, 1, 0, 9)).await.unwrap();
    hand.hung_up().await;
    until(|| zero.refused(Refusal::Identity) > 0).await;
}

#[tokio::test]
async fn a_secret_allows_any_cluster_name() {
    let directory = tempfile::tempdir().unwrap();
    let tcp = port(with_file(directory.path(), "secret", SECRETS[0])).await;
    start(tcp, "Müller & Sons", Addresses::new()).await.unwrap();
}

#[tokio::test]
async fn a_weak_secret_is_refused_with_a_command_and_is_never_quoted() {
    let directory = tempfile::tempdir().unwrap();
    let good = SECRETS[0];
    let digits = "line 1 must have at least 64 hexadecimal digits";
    for (contents, cause) in [
        (" \r\n".to_string(), "the file is empty"),
        (good[1..].to_string(), digits),
        (format!("secret={good}"), digits),
        ("a passphrase that is rather long, but that a dictionary would give away".to_string(), digits),
        ("0".repeat(64), "line 1 repeats a pattern"),
        ("0123456789abcdef".repeat(4), "line 1 repeats a pattern"),
        (format!("{good}\n\n{}", &good[..32]), "line 3 must have"),
        (format!("{good}\n").repeat(100), "exceeds the limit of 4096 bytes"),
    ] {
        let tcp = port(with_file(directory.path(), "weak", &contents)).await;
        let error = start(tcp, CLUSTER, Addresses::new()).await.unwrap_err();
        let line = error.to_string();
        assert!(line.contains("weak: ") && line.contains(cause) && line.contains("openssl rand -hex 32"), "{line}");
        let shown = format!("{line} {error:?}");
        assert!(!shown.contains('\n') && !shown.contains(&good[8..24]) && !shown.contains("dictionary"), "{shown}");
    }
}

#[tokio::test]
async fn mistaken_settings_are_refused() {
    let directory = tempfile::tempdir().unwrap();
    let good = with_file(directory.path(), "secret", SECRETS[0]);
    let files = TlsFiles { ca: "ca".into(), certificate: "certificate".into(), key: "key".into() };
    for (settings, cause) in [
        (Settings { secret_file: Some(directory.path().join("absent")), ..quick() }, "absent: "),
        (Settings { secret_file: Some(SECRETS[0].into()), ..quick() }, "must be the path of a file"),
        (Settings { tls: Some(files), ..good }, "only one of secret_file and tls"),
    ] {
        let line = start(port(settings).await, CLUSTER, Addresses::new()).await.unwrap_err().to_string();
        assert!(line.contains(cause) && !line.contains(SECRETS[0]), "{line}");
    }
}

#[tokio::test]
async fn without_credentials_a_transport_starts_only_on_loopback() {
    let everywhere = Tcp::bind("0.0.0.0:0").await.unwrap();
    let own = everywhere.address().to_string();
    let peer = as_remote(vacant().await);
    for (tcp, all, culprit) in
        [(everywhere, addresses(["-"]), &own), (port(quick()).await, addresses(["-", &peer]), &peer)]
    {
        let line = start(tcp, CLUSTER, all).await.unwrap_err().to_string();
        assert!(line.starts_with(&format!("{culprit} is not a loopback address")), "{line}");
        assert!(line.contains("secret_file") && line.contains("insecure = true"), "{line}");
    }
}

#[tokio::test]
async fn without_credentials_an_address_that_is_learned_later_is_not_dialed() {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    listener.set_nonblocking(true).unwrap();
    let zero = Node::start(port(quick()).await, 0, 1, Addresses::new()).await;
    zero.addresses.send_replace(addresses(["-".to_string(), as_remote(listener.local_addr().unwrap())]));
    until(|| zero.with(1).failed_dials > 1).await;
    assert_eq!(listener.accept().unwrap_err().kind(), std::io::ErrorKind::WouldBlock);
}
