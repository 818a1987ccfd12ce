//! The formats of histories, and the errors in them.

use super::super::input::{Format, Options, parse, read};
use super::super::value::Value;
use super::consecutive;
use std::io::{self, Read};

const EDN: &str = "\
{:process 0, :type :invoke, :f :write, :value 3}
{:process 1, :type :invoke, :f :cas, :value [3 4]}
{:process :nemesis, :type :info, :f :start, :value nil}
{:process 0, :type :ok, :f :write, :value 3}
{:process 1, :type :info, :f :cas, :value [3 4]}
{:process 2, :type :invoke, :f :read, :value nil}
{:process 2, :type :ok, :f :read, :value \"😀\"}
";

const TABLE: &str = "\
0\t:invoke\t:write\t3
1   :invoke :cas    [3 4]
:nemesis\t:info\t:start\tCut off {:n1 [
0\t:ok\t:write\t3
1\t:info\t:cas\t[3 4]\tindeterminate: \"Read timed out
2\t:invoke\t:read\tnil
2\t:ok\t:read\t\"😀\"
";

const JSON: &str = r#"[{"process": 0, "type": "invoke", "f": "write", "value": 3},
{ "process":1,"type":"invoke","f":"cas","value":[3,4]},
{"process": "nemesis", "type": "info", "f": "start", "value": {"a": [1.5e3, true]}},
{"process": 0, "type": "ok", "f": "write", "value": 3},
{"process": 1, "type": "info", "f": "cas", "value": [3, 4], "error": "a;b"},
{"process": 2, "type": "invoke", "f": "read", "value": null},
{"process": 2, "type": "ok", "f": "read", "value": "\ud83d\ude00"}]"#;

/// Returns the operations with their lines, or the error.
fn operations(input: impl Read) -> Result<Vec<String>, String> {
    let history = read(input, &Options::default())?;
    let describe = |index: usize| format!("{} {:?}", history.describe(index), history.operations[index].lines);
    Ok((0..history.operations.len()).map(describe).collect())
}

#[test]
fn a_history_is_the_same_in_every_format() {
    let expected = ["write 3 (1, Some(4))", "cas 3 4 (2, Some(5))", "read: \"😀\" (6, Some(7))"];
    let wide = |unit: fn(u16) -> [u8; 2]| "\u{feff}".encode_utf16().chain(EDN.encode_utf16()).flat_map(unit).collect();
    let logged = |prefix: &str| String::from_iter(TABLE.lines().map(|row| format!("{prefix}{row}\n"))).into_bytes();
    let extras = r#"{:n 12N, :d 1.5M, :r 1/2, :x 0x1F, :c [\a \newline \) \;], :i ##-Inf, :s #{a/b}, #_ :gone #_ #_ 1 2
        :t #inst "2020", :o #object[java.lang.Object 0x5 "o"], :m #:a{:b 1}, :p #"\d", :v #'jepsen.util/f, :process"#;
    let files: [Vec<u8>; 18] = [
        EDN.into(),
        format!("\u{feff}{EDN}").into(),
        wide(u16::to_le_bytes),
        wide(u16::to_be_bytes),
        EDN.replace('\n', "\r\n").into(),
        EDN.replace(":ok", ":OK").replace(":write", ":Write").into(),
        EDN.replace("{:p", "#jepsen.history.Op{:index 1, :time 1.5, :p").into(),
        EDN.replace("{:process", &extras.replace('\n', "")).into(),
        format!("[{EDN}]; the end").into(),
        format!("({})", EDN.replace('\n', " ; a comment }\n")).into(),
        JSON.into(),
        TABLE.into(),
        TABLE.replace('\n', "\r").into(),
        EDN.replace('\n', &format!(" ;{}\r", " long".repeat(5_000))).into(),
        logged("INFO  jepsen.util - "),
        logged("[2025-02-03 09:15:01,000] INFO [worker 0] jepsen.print: "),
        logged("2025-02-03 09:15:01,000{GMT}\tINFO\t[jepsen worker 0] jepsen.util: "),
        [&logged("INFO jepsen.util: ")[..], b"\xff\xfe\n\tat jepsen.util$await_fn.invoke(util.clj:10)\n :type :ok\n"]
            .concat(),
    ];
    for file in files {
        assert_eq!(operations(&file[..]), Ok(expected.map(String::from).into()), "{}", String::from_utf8_lossy(&file));
    }
    assert_eq!(operations(JSON.replace(',', ",\n  ").replace('{', "\n{\n").as_bytes()).map(|all| all.len()), Ok(3));
    let as_log = Options { format: Some(Format::Log), ..Options::default() };
    let refusal = "the history has no operations; lines that are not events: 7 (the first on line 1)";
    assert_eq!(read(EDN.as_bytes(), &as_log).err().as_deref(), Some(refusal));
}

#[test]
fn ignored_input_is_counted() {
    let text = format!("{TABLE}\tat Client.java:7\n3 :invoke :write 1\n3 :fail :write 1\n:clock :info :skew 5\n");
    let ignored = read(text.as_bytes(), &Options::default()).expect("a history").ignored;
    let counts = Vec::from_iter(ignored.iter().map(|(what, ignored)| (*what, ignored.count, ignored.first_line)));
    let expected = [
        ("events of failed operations, which had no effect", 2, 9),
        ("info events of named processes that invoke nothing", 1, 11),
        ("lines that are not events", 1, 8),
        ("nemesis events", 1, 3),
    ];
    assert_eq!(counts, expected);
}

#[test]
fn values_are_equal_only_if_they_mean_the_same() {
    let value = |text: &[u8]| parse(text).expect("a value");
    assert_ne!(value(b"\"\xe9\""), value(b"\"\xe8\""));
    assert_ne!(value(br#""\ud800""#), value(br#""\ud801""#));
    assert_eq!(value(b"{:a #{1 2}, :b 3N}"), value(b"{:b 3 :a #{2 1}}"));
    assert_eq!(value(br#""a\n\"\\""#), Value::Text("a\n\"\\".into()));
}

#[test]
fn invalid_utf16_is_refused_wherever_it_could_merge_two_values() {
    // Each `?` becomes an unpaired surrogate.
    let damaged = |text: &str| {
        let units = "\u{feff}".encode_utf16().chain(text.encode_utf16());
        let units = units.map(|unit| if unit == u16::from(b'?') { 0xD800 } else { unit });
        operations(&Vec::from_iter(units.flat_map(u16::to_le_bytes))[..])
    };
    for event in [
        r#"{:process 0 :type :invoke :f :write :value "?"}"#,
        r#"{:process 0 :type :invoke :f :write :value [1 {:a #{:b?}}]}"#,
        r#"{"process": 0, "type": "invoke", "f": "write", "key": "?", "value": 1}"#,
        r#"{:process "?" :type :invoke :f :write :value 1}"#,
        r#"0 :invoke :write "?""#,
    ] {
        let error = damaged(event).expect_err(event);
        assert!(error.starts_with("line 1: the event has U+FFFD"), "{error}");
    }
    let elsewhere = r#"{:process 0 :type :invoke :f :write :value 1 :error "?"} ; ?"#;
    assert_eq!(damaged(elsewhere), Ok(vec!["write 1 (1, None)".to_string()]));
}

#[test]
fn an_error_names_its_line_and_cause() {
    let write = "{:process 0, :type :invoke, :f :write, :value 3}\n";
    let keyed = "{:process 0, :type :invoke, :f :read, :value [1 nil]}\n";
    let txn = "{:process 0, :type :invoke, :value [[:append 1 2]]}\n{:process 0, :type :ok, :value ";
    let other = "line 2: the completion has another f or key than its invocation on line 1";
    let cases = [
        (String::new(), "the history has no operations"),
        (format!("{write}\nhello"), "line 3: an event must be a map with process, type, f and value"),
        (write.repeat(2), "line 2: process 0 still has an operation pending from line 1"),
        (write.replace("invoke", "ok"), "line 1: process 0 completes an operation that it never invoked"),
        (format!("{write}{{:process 0, :type :ok, :f"), "line 2: unexpected end of input"),
        (format!("[{write}"), "line 2: unexpected end of input"),
        (format!("{write}{{:process 0, :type :ok, :f :read, :value 3}}"), other),
        (format!("{write}{{:process 0, :type :fail, :f :write, :key 2}}"), other),
        (format!("{keyed}{{:process 0, :type :ok, :f :read, :value [2 3]}}"), other),
        (format!("{keyed}{{:process 0, :type :info, :f :read, :value [2 nil]}}"), other),
        (format!("{txn}[[:append 2 2]]}}"), other),
        (format!("{txn}[[:append 1 3]]}}"), "line 2: the completion has another value than its invocation on line 1"),
        (format!("{keyed}{}", write.replace('0', "1")), "line 2: the value must be [key value], as on line 1, not 3"),
        (
            format!("{keyed}{{:process 0, :type :ok, :f :read, :value [1 2 3]}}"),
            "line 2: the value must be [key value], as on line 1, not [1 2 3]",
        ),
        (consecutive("0 ok read {0 10, 1 10}"), "line 2: unknown object: a read returns a map"),
        (write.replace("write", "transfer"), "line 1: unknown f \"transfer\"; expected read, write,"),
        (write.replace("invoke", "began"), "line 1: unknown event type \"began\"; expected invoke, ok, fail or info"),
        (write.replace("write", "cas"), "line 1: a cas value must be [expected, new], not 3"),
        (write.replace('}', " :value 4}"), "line 1: the event has the field value twice"),
        ("{\"process\": zero}".to_string(), "line 1: invalid JSON: \"zero\""),
        ("[".repeat(100_000), "line 1: values are nested more than 100 levels deep"),
        ("#a ".repeat(100_000), "line 1: values are nested more than 100 levels deep"),
        ("#_".repeat(100_000), "line 1: values are nested more than 100 levels deep"),
    ];
    for (text, expected) in cases {
        let error = operations(text.as_bytes()).expect_err(expected);
        assert!(error.starts_with(expected), "{error}");
    }
}

#[test]
fn endless_input_is_refused() {
    for start in ["{:value \"", "no newline"] {
        let error = operations(start.as_bytes().chain(io::repeat(b'x')));
        assert_eq!(error, Err("line 1: an event or line is larger than 16 MiB".to_string()));
    }
}
