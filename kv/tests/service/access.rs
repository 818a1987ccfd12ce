//! Access control: web pages, host names, tokens and TLS.

use crate::http::{Headers, ask};
use crate::nodes::{Engine, Nodes, done, refused, synod};
use crate::until;
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, IsCa, KeyPair};
use std::fs;
use std::path::Path;

#[test]
fn a_foreign_web_page_changes_nothing() {
    for engine in Engine::ALL {
        let mut nodes = Nodes::configured(engine, 1, |_| "origins = [\"http://shop.example\"]\n".to_string());
        let address = nodes.addresses()[0];
        assert_eq!(ask(address, "PUT", "/kv/a", &[("Origin", "http://shop.example")], "1").status, 200);
        for (method, path, body) in [
            ("POST", "/txn", r#"{"then": [{"delete": "a"}]}"#),
            ("POST", "/leases", r#"{"seconds": 5}"#),
            ("POST", "/members", "{}"),
            ("DELETE", "/kv/a", ""),
            ("GET", "/backup", ""),
        ] {
            let answer = ask(address, method, path, &[("Origin", "http://page.example")], body);
            assert_eq!((answer.status, answer.text().lines().count()), (403, 1), "{method} {path}");
        }
        assert_eq!(ask(address, "GET", "/kv/a", &[], "").text(), "1");
    }
}

#[test]
fn members_and_backups_need_the_admin_token() {
    let directory = tempfile::tempdir().expect("a directory");
    let [client, admin, backup] = ["client", "admin", "backup"].map(|name| directory.path().join(name));
    fs::write(&client, utf16("c\r\n")).and_then(|()| fs::write(&admin, "\u{feff}a\n")).expect("two files");
    let settings = format!("token_file = {client:?}\nadmin_token_file = {admin:?}\n");
    let mut nodes = Nodes::configured(Engine::Raft, 1, |_| settings.clone());
    let address = nodes.addresses()[0];
    let anonymous = ask(address, "PUT", "/kv/a", &[], "1");
    assert_eq!((anonymous.status, anonymous.headers["www-authenticate"].as_str()), (401, "Bearer"));
    let as_client: Headers<'_> = &[("Authorization", "Bearer c")];
    assert_eq!(ask(address, "PUT", "/kv/a", as_client, "1").status, 200);
    assert_eq!(ask(address, "DELETE", "/members/0", as_client, "").status, 403);

    let mut save = synod(["backup", "--endpoint", &address.to_string()]);
    assert!(refused(save.arg(&backup).env("SYNOD_TOKEN", "c")).contains("admin token"));
    assert!(done(save.env("SYNOD_TOKEN", "a")).contains("saved 1 keys"));

    nodes.stop(0);
    fs::write(&admin, "\n").expect("a file");
    let line = refused(synod(["serve", "--config"]).arg(nodes.config(0)));
    assert!(line.contains("application.admin_token_file"), "an empty file must not open the node: {line}");
}

/// Creates a CA, and writes its certificate to `ca`, and a node's files to `directory`.
fn issue(directory: &Path, ca: &Path) {
    let mut params = CertificateParams::default();
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    let issuer = CertifiedIssuer::self_signed(params, KeyPair::generate().expect("a key")).expect("a CA");
    let key = KeyPair::generate().expect("a key");
    let signed = CertificateParams::new(["127.0.0.1".to_string()]).and_then(|params| params.signed_by(&key, &issuer));
    fs::write(ca, format!("\u{feff}{}", issuer.pem())).expect("a file");
    fs::write(directory.join("key"), utf16(&key.serialize_pem())).expect("a file");
    fs::write(directory.join("certificate"), signed.expect("a certificate").pem()).expect("a file");
}

#[test]
fn commands_reach_a_node_over_tls_and_its_certificate_is_renewed() {
    let directory = tempfile::tempdir().expect("a directory");
    let [first, second, certificate, key] =
        ["first", "second", "certificate", "key"].map(|name| directory.path().join(name));
    issue(directory.path(), &first);
    let table = format!("[application.tls]\ncertificate = {certificate:?}\nkey = {key:?}\n");
    let mut nodes = Nodes::configured(Engine::Raft, 1, |_| table.clone());
    let url = nodes.node(0).line().expect("it prints its URL");
    let mut members = synod(["members", "--endpoint", &url]);
    assert!(refused(&mut members).contains("SYNOD_CA_FILE"));
    assert!(refused(&mut synod(["members", "--endpoint", &url.replace("https", "http")])).contains("cannot reach"));
    assert!(done(members.env("SYNOD_CA_FILE", &first)).contains("127.0.0.1"));

    issue(directory.path(), &second);
    members.env("SYNOD_CA_FILE", &second);
    until("the new certificate is used", || members.output().ok().filter(|output| output.status.success()));
    assert!(refused(members.env("SYNOD_CA_FILE", &first)).contains("certificate"));
}

/// Encodes a file as Windows PowerShell's `>` does.
pub fn utf16(text: &str) -> Vec<u8> {
    format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect()
}
