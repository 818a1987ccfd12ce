//! Mutual TLS between nodes.

use crate::http::Client;
use crate::nodes::{Engine, Nodes, done, is_healthy, refused, synod};
use crate::until;
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, IsCa, KeyPair, date_time_ymd};
use std::fs;
use std::path::Path;
use synod::runtime::transport::tcp::tls::certificate_name;

/// A certificate authority.
struct Authority(CertifiedIssuer<'static, KeyPair>, i32);

impl Authority {
    /// Creates a CA that expires at the start of this year. What it signs expires a year earlier.
    fn new(year: i32) -> Self {
        let mut params = CertificateParams::new(Vec::new()).expect("no names are fine");
        params.not_after = date_time_ymd(year, 1, 1);
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        Authority(
            CertifiedIssuer::self_signed(params, KeyPair::generate().expect("a key")).expect("a certificate"),
            year,
        )
    }

    /// Issues a node's certificate, writes the files to `directory`, and returns the TOML table that names them.
    fn table(&self, directory: &Path, node: usize, trusted: &Authority) -> String {
        let key = KeyPair::generate().expect("a key");
        let mut params = CertificateParams::new([certificate_name("test", node.into())]).expect("a name of DNS");
        params.not_after = date_time_ymd(self.1 - 1, 1, 1);
        let certificate = params.signed_by(&key, &self.0).expect("it signs").pem();
        let file = |kind: &str, content: &str| {
            let path = directory.join(format!("{node}.{kind}"));
            fs::write(&path, crate::access::utf16(content)).expect("a file");
            path
        };
        let (ca, certificate) = (file("ca", &trusted.0.pem()), file("certificate", &certificate));
        let key = file("key", &key.serialize_pem());
        format!("[transport.tls]\nca = {ca:?}\ncertificate = {certificate:?}\nkey = {key:?}\n")
    }
}

#[test]
fn a_tls_cluster_rejects_a_certificate_from_another_ca() {
    let (directory, ours, theirs) =
        (tempfile::tempdir().expect("a directory"), Authority::new(2100), Authority::new(2100));
    // Node 2 trusts our CA, but its own certificate is from another CA.
    let table = |id: usize| match id {
        2 => theirs.table(directory.path(), id, &ours),
        _ => ours.table(directory.path(), id, &ours),
    };
    let mut nodes = Nodes::configured(Engine::Raft, 3, table);
    let [zero, one, two] = [0, 1, 2].map(|id| nodes.address(id));
    for address in [zero, one] {
        until("two of three are a majority", || is_healthy(address).then_some(()));
    }
    let mut client = Client::connect(zero).expect("it serves");
    assert_eq!(client.put("/kv/milk", b"2 pints").expect("an answer").status, 200);
    let mut other = Client::connect(one).expect("it serves");
    assert_eq!(other.get("/kv/milk").expect("an answer").text(), "2 pints");
    until("the stranger is refused", || {
        let status = other.get("/status").expect("an answer").json();
        status["refused"]["identity"].as_u64().filter(|times| *times > 0)
    });
    let alone = Client::connect(two).and_then(|mut client| client.get("/healthz")).expect("an answer");
    assert_eq!(alone.status, 503);
}

#[test]
fn a_bad_file_gives_a_one_line_error_that_names_it() {
    let (directory, authority) = (tempfile::tempdir().expect("a directory"), Authority::new(2100));
    let (config, data) = (directory.path().join("node.toml"), directory.path().join("data"));
    let good = format!(
        "cluster = \"test\"\nid = 0\naddresses = [\"127.0.0.1:0\"]\ndata = {data:?}\n\
         [application]\nhttp = \"127.0.0.1:0\"\n{}",
        authority.table(directory.path(), 0, &authority)
    );
    fs::write(&config, &good).expect("a file");
    done(synod(["init", "--config"]).arg(&config));
    authority.table(directory.path(), 1, &authority);
    fs::write(directory.path().join("empty"), "").expect("a file");
    let wrong = [
        (good.replace("0.key", "absent.key"), "absent.key", "No such file"),
        (good.replace("0.ca", "empty"), "empty", "no items found"),
        (good.replace("0.certificate", "1.certificate"), "1.certificate", "is not valid for node-0.test"),
        (good.replace("0.key", "1.key"), "1.key", "may not be consistent"),
        (good.replace("key = ", "kee = "), "kee", "unknown field"),
    ];
    for (text, name, reason) in wrong {
        fs::write(&config, text).expect("a file");
        let line = refused(synod(["serve", "--config"]).arg(&config));
        assert!(line.contains(name) && line.contains(reason), "{line}");
    }
}

#[test]
fn renewed_certificates_are_loaded_and_their_expiry_is_exported() {
    let (directory, old, new) = (tempfile::tempdir().expect("a directory"), Authority::new(2090), Authority::new(2100));
    let mut nodes = Nodes::configured(Engine::Raft, 2, |id| old.table(directory.path(), id, &old));
    let first = nodes.addresses()[0];
    let expiry = |usage: &str| {
        let metrics = Client::connect(first).and_then(|mut client| client.get("/metrics")).expect("an answer").text();
        let label = format!("certificate=\"{usage}\"");
        let line =
            metrics.lines().find(|line| line.starts_with("synod_certificate_expiry") && line.contains(&label))?;
        line.rsplit(' ').next()?.parse::<i64>().ok()
    };
    let both = || [expiry("peer"), expiry("peer_ca")];
    let in_years = |years: [i32; 2]| years.map(|year| Some(date_time_ymd(year, 1, 1).unix_timestamp()));
    assert_eq!(both(), in_years([2089, 2090]));

    fs::write(directory.path().join("0.key"), "half a key").expect("a file");
    nodes.tell(&[0], "the previous certificates stay in use");
    nodes.kill(1);
    let second = nodes.resume(1);
    until("the old certificates still work", || is_healthy(second).then_some(()));

    nodes.kill(1);
    (0..2).for_each(|id| _ = new.table(directory.path(), id, &new));
    until("the new expiry is exported", || (both() == in_years([2099, 2100])).then_some(()));
    let second = nodes.resume(1);
    until("node 0 uses the new certificates without a restart", || is_healthy(second).then_some(()));
}
