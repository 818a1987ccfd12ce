//! Runs of the catalog's systems in the Informal Trace Format.

use crate::{ended, synod};
use serde_json::{Value, json};

/// Returns the files that `trace --cover` writes.
fn cover(arguments: &str) -> Vec<String> {
    let directory = tempfile::tempdir().expect("a directory");
    let mut command = synod(&format!("trace {arguments} --threads 1 --cover"));
    let ended = ended(command.arg(directory.path()).output().expect("the program starts"));
    assert!(matches!(ended.code, Some(0 | 3)), "{}", ended.stderr);
    let files = std::fs::read_dir(directory.path()).expect("it exists");
    files.map(|file| std::fs::read_to_string(file.expect("a file").path()).expect("it is text")).collect()
}

#[test]
fn log_entries_and_positions_are_records() {
    let files = cover("raft/figure_8 --max-states 2000").concat();
    let number = |number: &str| json!({ "#bigint": number });
    let nothing = json!({ "tag": "Nothing", "value": { "#tup": [] } });
    let records: [Value; 2] = [
        json!({ "tag": "Entry", "value": { "term": number("1"), "payload": nothing } }),
        json!({ "tag": "Position", "value": { "term": number("0"), "index": number("0") } }),
    ];
    for record in records {
        assert!(files.contains(&record.to_string()), "{record}");
    }
    assert!(!files.contains("1:Nothing") && !files.contains("\"0.0\""));
}

#[test]
fn a_field_has_one_type_in_all_files_of_a_cover() {
    let files = cover("dsm/owner_crashes --max-states 20000");
    assert!(files.len() > 1);
    assert!(files.iter().all(|file| file.contains(r##""variables":{"#map""##)));
    assert!(files.iter().all(|file| !file.contains(r##""variables":{"#set""##)));
}
