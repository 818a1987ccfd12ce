//! Errors of `init` and `serve`: each is one line, and nothing is modified.

use crate::nodes::{Engine, Nodes, Running, free_port, refused, synod, tail};
use crate::until;
use std::fs;
use synod::runtime::Config;

#[test]
fn storage_is_created_once_and_only_by_init() {
    let mut nodes = Nodes::start(Engine::Raft, 1);
    nodes.addresses();
    let serve = |config| refused(synod(["serve", "--config"]).arg(config));
    let init = |config| refused(synod(["init", "--config"]).arg(config));
    let config = nodes.config(0);
    let data = config.parent().expect("it is in a directory").join("data-0");

    // Another process has the store open.
    serve(&config);
    nodes.stop(0);
    // The store already exists.
    assert!(init(&config).contains("data-0"));
    // The store is missing.
    fs::remove_dir_all(&data).expect("it was there");
    let text = serve(&config);
    assert!(text.contains("synod-kv init --config"), "{text}");
    assert!(!data.exists());
}

#[test]
fn swapped_peer_addresses_are_logged() {
    let [zero, one, two] = [free_port(), free_port(), free_port()];
    let right = vec![zero, one, two];
    let mut nodes = Nodes::start_with(Engine::Raft, &[vec![zero, two, one], right.clone(), right], 1.0);
    nodes.kill(0);
    // Restart at the default log level.
    let _node = Running::start(synod(["serve", "--config"]).arg(nodes.config(0)), &nodes.log(0));
    let said = format!("127.0.0.1:{two} is node 2, not 1: compare the IDs and addresses in the configurations");
    until("the log says it", || tail(&nodes.log(0)).contains(&said).then_some(()));
}

#[test]
fn a_store_that_the_other_engine_has_written_is_refused() {
    for (engine, other) in [(Engine::Raft, Engine::Abd), (Engine::Abd, Engine::Raft)] {
        let mut nodes = Nodes::start(engine, 1);
        nodes.addresses();
        nodes.stop(0);
        let config = nodes.config(0);
        let text = fs::read_to_string(&config).expect("it was written");
        fs::write(&config, text.replace(engine.name(), other.name())).expect("a file");
        let line = refused(synod(["serve", "--config"]).arg(&config));
        let (engine, other) = (engine.name(), other.name());
        let said = format!("was written by the engine {engine}, which {other} cannot read: select {engine} again");
        assert!(line.contains(&said), "{line}");
    }
}

#[test]
fn a_configuration_error_names_the_key() {
    let directory = tempfile::tempdir().expect("a directory");
    let (config, data) = (directory.path().join("node.toml"), directory.path().join("data"));
    let good = "cluster = \"c\"\nid = 0\naddresses = [\"127.0.0.1:0\"]\ndata = \"data\"\n[application]\nhttp = \
     \"127.0.0.1:0\"\n";
    let wrong = [
        (good.replace("id = 0", "id = 7"), "id"),
        (good.replace("data = \"data\"\n", ""), "data"),
        (good.replace("http = \"127.0.0.1:0\"\n", ""), "http"),
        (format!("{good}timeout = -1.0\n"), "timeout"),
        (format!("{good}timeout = 1e19\n"), "from 0.001 to 1000000000, not 1e19"),
        (format!("{good}[timers]\nscale = 1e18\n"), "timers.scale: must be from 0.001 to 10000, not 1e18"),
        (format!("{good}timeout = nan\n"), "timeout"),
        (format!("{good}client_timeout = 1e-9\n"), "client_timeout"),
        (format!("{good}buffer_bytes = 64\n"), "buffer_bytes: must be at least"),
        (format!("{good}engine = \"chain\"\n"), "expected one of `raft`, `abd`, `paxos`"),
        (format!("{good}[transport]\nframe_limit = 1000000\n"), "transport.frame_limit"),
        (format!("{good}connections = 0\n"), "connections"),
        (format!("{good}patience = 0.0\n"), "`connections`, `client_timeout`, "),
        (format!("{good}client_timeout = 0.0\n"), "client_timeout: must be a positive"),
        (format!("{good}quota_bytes = 0\n"), "quota_bytes"),
        (format!("{good}idempotency_bytes = 0\n"), "idempotency_bytes"),
        (format!("{good}idempotency_retention = 0.5\n"), "idempotency_retention: must be from 1 to"),
        (format!("{good}history_bytes = 64\n"), "history_bytes: must be at least"),
        (format!("{good}hosts = [\"kv.example:8000\"]\n"), "application.hosts"),
        (format!("{good}origins = [\"https://shop.example/\"]\n"), "application.origins"),
        (format!("{good}token_file = \"secrets\\token\"\n"), "a backslash starts an escape"),
        (format!("{good}tiemout = 1.0\n"), "tiemout"),
        (good.replace("cluster", "clutser"), "clutser"),
    ];
    for (text, key) in wrong {
        fs::write(&config, text).expect("a file");
        let line = refused(synod(["init", "--config"]).arg(&config));
        assert!(line.contains("node.toml") && line.contains(key), "{key}: {line}");
    }
    let record = format!("{}[record]\ndirectory = {config:?}\n", good.replace("\"data\"", &format!("{data:?}")));
    fs::write(&config, record).expect("a file");
    assert!(synod(["init", "--config"]).arg(&config).output().expect("the program starts").status.success());
    let line = refused(synod(["serve", "--config"]).arg(&config));
    assert!(line.contains("cannot start recording: ") && line.contains("node.toml: "), "{line}");
    fs::remove_file(&config).expect("it was there");
    assert!(refused(synod(["serve", "--config"]).arg(&config)).contains("node.toml"));
}

/// The configuration that the help shows is valid, and lists every key.
#[test]
fn the_help_shows_a_configuration_with_every_key() {
    let help = synod(["serve", "--help"]).output().expect("the program starts");
    let help = String::from_utf8(help.stdout).expect("text");
    let lines = help.lines().skip_while(|line| *line != "  cluster = \"orders\"");
    let file: String = lines.take_while(|line| !line.starts_with("Prints")).map(|line| format!("{line}\n")).collect();
    let config = Config::from_toml(&file).expect("a configuration");
    let said = serde_json::to_value(&config).expect("it can be written");
    let mut tables = vec![("", &said)];
    let mut keys = 0;
    while let Some((table, value)) = tables.pop() {
        for (key, value) in value.as_object().into_iter().flatten() {
            let is_shown = file.contains(&format!("{key} = ")) || file.contains(&format!("{key}]"));
            assert!(is_shown && !value.is_null(), "{table}.{key}");
            tables.push((key, value));
            keys += 1;
        }
    }
    assert!(keys > 30, "{said}");

    let mut usual = Config::new(0, config.addresses.clone());
    (usual.cluster, usual.data, usual.seed) = (config.cluster.clone(), config.data.clone(), config.seed);
    (usual.listen, usual.record.directory) = (config.listen.clone(), config.record.directory.clone());
    usual.transport.secret_file = Some("cluster.secret".into());
    usual.application = config.application.clone();
    assert_eq!(config, usual, "what may be left out is as it is then");
}
