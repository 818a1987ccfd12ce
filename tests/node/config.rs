//! The configuration file and its error messages.

use std::path::Path;
use std::time::Duration;
use synod::runtime::Config;

const LEAST: &str = "cluster = \"orders\"\nid = 1\naddresses = [\"10.0.0.1:7400\", \"[::1]:7400\"]\n";

#[test]
fn omitted_keys_get_their_defaults() {
    let config = Config::from_toml(LEAST).unwrap();
    let mut expected = Config::new(1, ["10.0.0.1:7400", "[::1]:7400"]);
    expected.cluster = "orders".to_string();
    assert_eq!(config, expected);
}

#[test]
fn a_full_configuration_parses_and_round_trips() {
    let all = "cluster = \"orders\"\nid = 0\naddresses = [\"a:1\", \"\", \"c:3\"]\ndata = \"/data\"\nseed = 7\n\
               batch = 10\n\
               listen = \"0.0.0.0:1\"\n[queues]\nmessages = 1\nrequests = 2\nindications = 3\n[timers]\nscale = 2.5\n\
               [record]\ndirectory = \"/record\"\nmax_files = 4\n[transport]\n\
               frame_limit = 1000\nidle_timeout = 2500\n";
    let config = Config::from_toml(all).unwrap();
    let queues = &config.queues;
    assert_eq!((queues.messages.get(), queues.requests.get(), queues.indications.get()), (1, 2, 3));
    assert_eq!((config.data.as_deref(), config.seed, config.batch.get()), (Some(Path::new("/data")), Some(7), 10));
    assert_eq!((config.listen.as_deref(), config.timers.scale), (Some("0.0.0.0:1"), 2.5));
    assert_eq!((config.transport.frame_limit, config.transport.idle_timeout), (1000, Duration::from_millis(2500)));
    assert_eq!((config.record.directory.as_deref(), config.record.max_files.get()), (Some(Path::new("/record")), 4));
    assert_eq!(Config::from_toml(&toml::to_string(&config).unwrap()).unwrap(), config);
}

#[test]
fn an_unknown_key_is_refused_with_the_keys_of_its_table() {
    for (table, unknown, known) in [
        ("record", "folder", "directory"),
        ("transport", "silence", "idle_timeout"),
        ("transport.tls", "authorities", "ca"),
    ] {
        let error = Config::from_toml(&format!("{LEAST}[{table}]\n{unknown} = 1\n")).unwrap_err().to_string();
        let (place, keys) = error.split_once(", expected one of ").expect(&error);
        assert_eq!(place, format!("configuration, line 5, {table}.{unknown}: unknown field `{unknown}`"));
        assert!(keys.contains(&format!("`{known}`")) && !keys.contains(unknown) && !keys.contains('\n'), "{keys}");
    }
}

#[test]
fn errors_that_are_found_after_parsing_name_the_key() {
    let error = |text: &str| Config::from_toml(&format!("{LEAST}{text}")).unwrap_err().to_string();
    let path = error("[record]\ndirectory = \"~/r\"");
    assert!(path.starts_with("configuration, line 5, record.directory: "), "{path}");
    let idle = error("[transport]\nidle_timeout = 500");
    assert!(idle.contains("idle_timeout must be longer than keep_alive, found 500ms and 1s; "), "{idle}");
}

#[test]
fn errors_name_the_line_and_the_key() {
    let wrong = [
        ("batch = 0", "configuration, line 4, batch: invalid value: integer `0`, expected a whole number, 1 or more"),
        (
            "batch = \"many\"",
            "configuration, line 4, batch: invalid type: string \"many\", expected a whole number, 1 or more",
        ),
        (
            "found = false",
            "configuration, line 4, found: remove this setting: an empty directory founds a cluster only after init",
        ),
        (
            "bacth = 1",
            "configuration, line 4, bacth: unknown field `bacth`, expected one of `cluster`, `id`, `addresses`, \
                       `data`, `encoding`, `seed`, `batch`, `listen`, `queues`, `timers`, `record`, \
                       `transport`, `application`",
        ),
        (
            "\n[queues]\nrequests = -1",
            "configuration, line 6, queues.requests: invalid value: integer `-1`, expected a whole number, 1 or more",
        ),
        (
            "[queues]\nletters = 1",
            "configuration, line 5, queues.letters: unknown field `letters`, expected one of `messages`, \
                                   `requests`, `indications`",
        ),
        (
            "[timers]\nscale = 0.0",
            "configuration, line 5, timers.scale: 0 must be a finite number greater than 0; the default is 1.0",
        ),
        ("seed = \"7\"", "configuration, line 4, seed: invalid type: string \"7\", expected a whole number, 0 or more"),
        (
            "batch = \", expected u64\"",
            "configuration, line 4, batch: invalid type: string \", expected u64\", expected a whole number, 1 or more",
        ),
        ("data = 1", "configuration, line 4, data: invalid type: integer `1`, expected a path in quotes"),
        ("timers = 1", "configuration, line 4, timers: invalid type: integer `1`, expected a table"),
        (
            "[timers]\nscale = \"1\"",
            "configuration, line 5, timers.scale: invalid type: string \"1\", expected a number",
        ),
        (
            "[timers]\nscale = nan",
            "configuration, line 5, timers.scale: NaN must be a finite number greater than 0; the default is 1.0",
        ),
        ("id = 1", "configuration, line 4: duplicate key"),
        ("seed = ", "configuration, line 4: string values must be quoted, expected literal string"),
        (
            "[queues]\n\"a\\nb\\u001b\" = 1",
            "configuration, line 5, queues.a\\nb\\u{1b}: unknown field `a, b\\u{1b}`, expected one of `messages`, \
                                                        `requests`, `indications`",
        ),
    ];
    for (text, expected) in wrong {
        let error = Config::from_toml(&format!("{LEAST}{text}\n")).unwrap_err();
        assert_eq!(error.to_string(), expected);
    }
}

#[test]
fn missing_and_inconsistent_values_are_reported() {
    let wrong = [
        ("", "configuration, line 1: missing field `cluster`"),
        ("cluster = \"c\"\nid = 0\n", "configuration, line 1: missing field `addresses`"),
        (
            "cluster = \"c\"\nid = 2\naddresses = [\"a:1\"]",
            "configuration, line 2, id: 2 must be less than the number of addresses (1); IDs start at 0",
        ),
        (
            "cluster = \"c\"\nid = 0\naddresses = [\"\"]",
            "configuration, line 2, id: 0 has an empty address, which marks a removed process; use another ID",
        ),
        (
            "cluster = \"c\"\nid = 0\naddresses = [\"a\"]",
            "configuration, line 3, addresses: \"a\" is not of the form host:port",
        ),
    ];
    for (text, expected) in wrong {
        assert_eq!(Config::from_toml(text).unwrap_err().to_string(), expected);
    }
}

/// Each of these mistakes would otherwise be detected late or never.
#[test]
fn implausible_addresses_names_and_paths_are_refused() {
    let of = |cluster: &str, addresses: &str, more: &str| {
        Config::from_toml(&format!("cluster = \"{cluster}\"\nid = 0\naddresses = [{addresses}]\n{more}"))
    };
    let form = |address: &str, hint: &str| {
        format!("configuration, line 3, addresses: \"{address}\" is not of the form host:port{hint}")
    };
    let twice = |ids: &str, address: &str| {
        format!(
            "configuration, line 3, addresses: processes {ids} have the same address, \"{address}\"; \
             give each its own"
        )
    };
    let bare = "; put an IPv6 address in brackets, as in [::1]:7400";
    let wrong = [
        ("\"http://a:1\"", form("http://a:1", "; remove http://")),
        ("\"a:1\", \"::1:7400\"", form("::1:7400", bare)),
        ("\"[::1:7400\"", form("[::1:7400", bare)),
        ("\"a:1/\"", form("a:1/", "")),
        ("\"a b:1\"", form("a b:1", "")),
        ("\"a:65536\"", form("a:65536", "")),
        ("\"a:1\", \"b:1\", \"a:1\"", twice("0 and 2", "a:1")),
        ("\"a:1\", \"A:01\"", twice("0 and 1", "A:01")),
        ("\"[::1]:1\", \"[0:0:0:0:0:0:0:1]:1\"", twice("0 and 1", "[0:0:0:0:0:0:0:1]:1")),
    ];
    for (addresses, expected) in wrong {
        assert_eq!(of("c", addresses, "").unwrap_err().to_string(), expected);
    }
    for fine in ["\"a:1\", \"\", \"\"", "\"a:0\", \"a:0\"", "\"a:1\", \"a:2\"", "\"a_b.c-d:1\", \"[fe80::1]:1\""] {
        assert!(of("c", fine, "").is_ok(), "{fine}");
    }

    let name = "configuration, line 1, cluster: \" \" must not be blank; choose a name that no other cluster uses";
    assert_eq!(of(" ", "\"a:1\"", "").unwrap_err().to_string(), name);
    let home = "configuration, line 4, data: ~ is not expanded in \"~/data\"; write the full path, \
                or ./~/data for that name";
    assert_eq!(of("c", "\"a:1\"", "data = \"~/data\"\n").unwrap_err().to_string(), home);
    let variable =
        of("c", "\"a:1\"", "\n[record]\nmax_files = 2\ndirectory = \"$HOME/record\"\n").unwrap_err().to_string();
    assert!(variable.starts_with("configuration, line 7, record.directory: $HOME is not expanded"), "{variable}");
    for fine in ["./~/data", "/home/~", "~data", "data"] {
        assert!(of("c", "\"a:1\"", &format!("data = \"{fine}\"\n")).is_ok(), "{fine}");
    }
    let listen = of("c", "\"a:1\"", "listen = \":7400\"\n").unwrap_err().to_string();
    assert_eq!(listen, "configuration, line 4, listen: \":7400\" is not of the form host:port");
}

/// Editors differ in encoding, byte order mark and line endings.
#[test]
fn utf8_and_utf16_files_are_accepted() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("node.toml");
    let load = |bytes: &[u8]| {
        std::fs::write(&file, bytes).unwrap();
        Config::load(&file).map_err(|error| error.to_string())
    };
    let expected = Ok(Config::from_toml(LEAST).unwrap());
    let lines = format!("\n\n{}\n\n", LEAST.replace('\n', "\r\n"));
    let wide =
        |bytes: fn(u16) -> [u8; 2]| format!("\u{feff}{lines}").encode_utf16().flat_map(bytes).collect::<Vec<_>>();
    for saved in
        [lines.as_bytes(), format!("\u{feff}{lines}").as_bytes(), &wide(u16::to_le_bytes), &wide(u16::to_be_bytes)]
    {
        assert_eq!(load(saved), expected, "{saved:?}");
    }
    let error = load(format!("\u{feff}{}batch = 0", LEAST.replace('\n', "\r\n")).as_bytes()).unwrap_err();
    assert!(error.contains("node.toml, line 4, batch: "), "{error}");

    let says = |bytes: &[u8], what: &str| {
        let error = load(bytes).unwrap_err();
        assert!(error == format!("cannot read {}: {what}", file.display()), "{error}");
    };
    says(b"cluster = \"caf\xe9\"", "the file is not valid UTF-8; save it as UTF-8");
    says(&[0xFF, 0xFE, b'c'], "the file is not valid UTF-16LE; save it as UTF-8");
    says(&vec![b'\n'; (1 << 20) + 1], "the file exceeds the limit of 1048576 bytes; check the path");
    let unmarked = load(&wide(u16::to_le_bytes)[2..]).unwrap_err();
    assert!(unmarked.contains("node.toml, line ") && !unmarked.contains(char::is_control), "{unmarked}");
}

#[test]
fn errors_name_the_file() {
    let directory = std::env::temp_dir().join(format!("synod-config-{}", std::process::id()));
    std::fs::create_dir_all(&directory).unwrap();
    let file = directory.join("node.toml");
    std::fs::write(&file, format!("{LEAST}batch = 0\n")).unwrap();
    let error = Config::load(&file).unwrap_err().to_string();
    assert!(error.starts_with(&format!("{}, line 4, batch: ", file.display())), "{error}");
    let absent = Config::load(directory.join("absent.toml")).unwrap_err().to_string();
    assert!(absent.starts_with("cannot read ") && absent.contains("absent.toml: "), "{absent}");
    std::fs::remove_dir_all(&directory).unwrap();
}

#[test]
fn the_documented_example_parses_and_shows_the_defaults() {
    let page = include_str!("../../src/runtime/node/config.rs");
    let lines = page.lines().skip_while(|line| *line != "//! ```toml").skip(1).take_while(|line| *line != "//! ```");
    let text: String = lines.map(|line| format!("{}\n", line.trim_start_matches("//!").trim())).collect();
    let config = Config::from_toml(&text).unwrap();
    let mut expected = Config::new(0, config.addresses.clone());
    (expected.cluster, expected.data, expected.seed) = ("orders".to_string(), Some("/var/lib/orders".into()), Some(7));
    expected.listen = Some("0.0.0.0:7400".to_string());
    expected.encoding = Some(synod::runtime::Encoding::Cbor);
    expected.record.directory = Some("/var/log/orders".into());
    expected.transport.secret_file = Some("/etc/orders/secret".into());
    assert_eq!(config, expected);
}

#[test]
fn backslashes_and_pasted_characters_are_refused_with_their_line() {
    for (line, cause) in [
        (r#"data = "data\node0""#, "a backslash starts an escape"),
        (r#"data = "C:\Users\me""#, "unicode"),
        (r#"record.directory = "D:\records""#, "a backslash starts an escape"),
        ("batch\u{a0}= 1", "invalid unquoted key"),
        ("data = “node”", "must be quoted"),
    ] {
        let error = Config::from_toml(&format!("{LEAST}{line}\n")).unwrap_err().to_string();
        assert!(error.contains("line 4") && error.contains(cause) && error.lines().count() == 1, "{line}: {error}");
    }
    assert_eq!(Config::from_toml(&format!(r"{LEAST}data = 'data\node0'")).unwrap().data, Some(r"data\node0".into()));
}
